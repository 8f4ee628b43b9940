"""Fills the working sets of one server, and measures the chosen rows in each."""
import functools
import itertools
import random
import tempfile

from bench import say
from speed import probes, rows, sqlite_alone
from speed.sample import UNTIL_DONE, drawn, medians, sample
from trips import TRACED, Trace, typical

TITLES = {
    "empty": "an empty registry", "one": "one schema", "10k": "10,000 subjects, in the cache",
    "100k": "100,000 subjects, default cache", "100k-off": "100,000 subjects, no cache of items", "busy": "one busy subject",
}
ROWS = {
    "empty": ["floor", "new-subject"],
    "one": ["floor", *rows.READS, "check-new"],
    "10k": ["floor", *rows.READS, "check-new", "list", "new-subject", "sqlite"],
    "100k": ["start", "floor", *rows.READS, "check-new", "new-subject", "sqlite"],
    "100k-off": ["floor", *rows.READS, "check-new", "new-subject"],
    "busy": ["transitive", *rows.NEW_VERSIONS],
}
SUBJECTS = {"empty": 0, "one": 1, "10k": 10_000, "100k": 100_000, "100k-off": 100_000, "busy": 0}
# A sample of writes is small, so that the working set stays near its size.
SAMPLE_VERSIONS, MOST_GROWTH = 64, 1.25
# A sample of these costly rows has --requests divided by this number.
FEWER = {"new-subject": 10, "list": 20, "transitive": 20}
# More writes a second than a held row can use.
HELD_RATE = 50_000


class Measurement:
    """The run of one server. Its figures are added to `results`."""

    def __init__(self, server, options, results):
        self.server, self.options, self.results = server, options, results
        self.names = rows.names(0 if server.is_ours else random.getrandbits(32))
        self.set, self.keys, self.busy = None, [], {}

    def run(self):
        for name in ROWS:
            chosen = [row for row in ROWS[name] if row in self.options.rows]
            if chosen and name in self.options.sets and (name != "100k-off" or self.server.label == "after"):
                self.enter(name)
                self.measure_set(chosen)

    def fresh(self, count):
        return list(itertools.islice(self.names, count))

    def shrunk(self, count):
        return -(-count // self.options.shrink)

    def note(self, kind, figures):
        self.results[kind].append({"server": self.server.label, "set": self.set, **figures})
        return self.results[kind][-1]

    def enter(self, name):
        """Fills a working set. Both sets of 100,000 subjects use one folder."""
        say("%s: %s" % (self.server.label, TITLES[name]))
        if (self.set, name) != ("100k", "100k-off") and self.server.is_ours:
            self.server.empty()
            self.keys = []
        self.set = name
        missing = self.shrunk(SUBJECTS[name]) - len(self.keys)
        if missing > 0:
            sample(self.server, rows.NEW_SUBJECT, self.fresh(missing), "printed", 64, on_answer=self.add_key)
        if name == "100k-off":
            self.server.env = {"REGISTRAR_CACHE_BYTES": "0", "REGISTRAR_RESPONSE_CACHE_BYTES": "0"}
            self.server.restart()

    def add_key(self, name, answer):
        self.keys.append("%s %d %s" % (name, answer["id"], answer.get("guid") or "none"))

    def measure_set(self, chosen):
        if "start" in chosen and self.server.is_ours:
            self.note("starts", probes.start(self.server, self.keys, self.options.repeats))
        if "sqlite" in chosen and self.server.is_ours:
            self.server.stop()
            for figures in sqlite_alone.measure(self.server.folder, self.keys, self.options):
                self.note("sqlite", figures)
            self.server.restart()
        if "by-guid" in chosen and self.keys[0].endswith("none"):
            say("by-guid is left out: the server answers registrations without a guid")
            chosen.remove("by-guid")
        # Writes come last, because they change the working set.
        writes = [row for row in chosen if row.startswith("new-")]
        self.measure_rows([row for row in chosen if row in rows.TITLES and row not in writes])
        self.measure_rows(writes)

    def measure_rows(self, chosen):
        cells = []
        for row in chosen:
            self.warm(row)
            cells += [self.note("rows", self.cell(row, connections)) for connections in self.options.connections]
        if self.server.is_ours and chosen:
            trips = {row: self.trips(row) for row in chosen}
            for cell in cells:
                cell.update(trips[cell["row"]])

    def load(self, row, count=None):
        """Prepares a sample; returns its request, keys and order. `count` replaces the row's usual number of requests."""
        if row in rows.NEW_VERSIONS:
            keys = self.fresh(count or SAMPLE_VERSIONS)
            return rows.new_version(self.busy_subject(row, len(keys))), keys, "once"
        count = count or -(-self.options.requests // FEWER.get(row, 1))
        if row == "floor":
            return rows.FLOOR, ["none"] * count, "once"
        if row == "transitive":
            return self.transitive, self.fresh(count), "once"
        if row == "new-subject":
            if self.set == "empty":
                self.server.empty()
            return rows.NEW_SUBJECT, self.fresh(count), "once"
        if row == "check-new":
            return rows.NEW_CHECK, rows.with_new_texts(drawn(self.keys, count), self.names), "once"
        return rows.LIST if row == "list" else rows.READS[row], drawn(self.keys, count), "once"

    def held_load(self, row):
        """Prepares a sample that lasts for --hold. A request that may be repeated is drawn for as long as that takes."""
        if self.is_repeated(row):
            return self.load(row, 1)[0], self.keys or ["none"], "random"
        return self.load(row, self.options.hold * HELD_RATE)

    @staticmethod
    def is_repeated(row):
        return row in ("floor", "list", *rows.READS)

    def cache_state(self, row):
        """Says what a sample finds in the response cache. `warm` means that each of its requests has been sent before."""
        return "off" if self.set == "100k-off" else "warm" if self.is_repeated(row) else "new text"

    def subject_with(self, versions):
        subject = "bench-busy-" + next(self.names)
        sample(self.server, rows.new_version(subject), self.fresh(versions), "once", 1)
        return subject

    def busy_subject(self, row, adding):
        """Returns a subject with the versions of a row. A subject that has grown too much is replaced."""
        wanted = self.shrunk(rows.NEW_VERSIONS[row])
        subject, versions = self.busy.get(row, (None, 0))
        if not wanted <= versions <= wanted * MOST_GROWTH:
            subject, versions = self.subject_with(wanted), wanted
        self.busy[row] = subject, versions + adding
        return subject

    @functools.cached_property
    def transitive(self):
        subject = self.subject_with(self.shrunk(100))
        level = {"compatibility": "BACKWARD_TRANSITIVE"}
        answer = self.server.client().put("/config/" + subject, level, headers=self.server.headers)
        if answer.status != 200:
            raise SystemExit("the level of %s was not set: %r" % (subject, answer))
        return rows.transitive_check(subject)

    def warm(self, row):
        if row in rows.READS and self.set != "100k-off":
            # A check is cached only when it comes again.
            for _ in range(2 if row == "check" else 1):
                sample(self.server, rows.READS[row], self.keys, "once", 16)
        elif row not in rows.NEW_VERSIONS:
            sample(self.server, *self.load(row), 16)

    def cell(self, row, connections):
        samples = [self.beside_floor(row, connections) for _ in range(self.options.repeats)]
        return {"row": row, "connections": connections, "cache": self.cache_state(row), **medians(samples),
                "cpu_us_samples": [each["cpu_us"] for each in samples]}

    def beside_floor(self, row, connections):
        """Takes a sample directly after a sample of the floor, so that a drift of the machine's speed cancels in the ratio."""
        hold = self.options.hold
        load = self.held_load(row) if hold else self.load(row)
        if self.set == "empty" and self.server.pid:
            # The first requests of a new process are slow, and would raise the floor.
            sample(self.server, *self.load("floor"), connections)
        floor = self.server.pid and sample(self.server, *self.load("floor"), connections)["cpu_us"]
        if hold:
            print("pid %s is under load for %d s" % (self.server.pid, hold), flush=True)
        figures = sample(self.server, *load, connections, hold or UNTIL_DONE)
        if row == "floor":
            floor = figures["cpu_us"]
        return {**figures, "floor_us": floor, "ratio": floor and figures["cpu_us"] / floor}

    def trips(self, row):
        """Returns round trips and calls of the first request after a start, and of the next request."""
        cold, warm = zip(*(self.traced_pair(row) for _ in range(3)))
        self.server.restart()
        return {"cold_trips": typical(cold), "warm_trips": typical(warm)}

    def traced_pair(self, row):
        request, keys, _ = self.load(row, 2)
        with tempfile.NamedTemporaryFile() as log:
            self.server.restart(TRACED, log)
            client, trace, found = self.server.client(), Trace(log.name), []
            for key in keys[:1] * 2 if self.is_repeated(row) else keys:
                request.send(client, key)
                found.append(trace.take())
            return found
