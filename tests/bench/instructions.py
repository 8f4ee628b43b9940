"""Counts the instructions of the hot paths with callgrind, and compares them with a baseline (`docs/reference/performance.md`).

Measures REGISTRAR_BIN, or the release build. The exit status is 1 if a path has grown beyond the tolerance, and 77 if the
baseline is of another architecture.
"""
import argparse
import itertools
import json
import platform
import re
import statistics
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
import avro_history
import service_api
from serve.http_client import Http
from serve.process import Serve, binary
from speed import rows

BASELINE = Path(__file__).with_suffix(".json")
READS = {"floor": rows.FLOOR, **{row: rows.READS[row] for row in ("by-id", "latest", "already-there", "check")}}
TITLES = rows.TITLES | {"check-imports": "check, 13 imports", "check-history": "check, 40 versions", "check-preset": "check under the preset",
                        "check-avro-history": "check, 40 Avro versions", "check-new": "new text, logical type",
                        "check-new-plain": "new text, plain types"}
BATCHES, SUBJECTS, READS_OF_SUBJECT = 3, 20, 5
TOLERANCE, TOLERANCE_OF_OTHER_COMPILER = 1.15, 1.3


class Counter:
    """Batches of requests to a server under callgrind.

    Callgrind writes its counts to a new file whenever the server calls `setsockopt`, which it does once for a connection, before it
    reads from it. So each batch has a connection and a file of its own, however the threads are scheduled. Unlike
    `callgrind_control`, this needs no right to trace a process, which containers often lack.
    """

    def __init__(self, url, folder):
        self.url, self.folder, self.clients, self.batches = url, folder, [], {}
        self.begin_batch()

    def begin_batch(self):
        """Returns the files that this has added. Earlier connections stay open, because their end would count in some batch."""
        before = set(self.folder.glob("counts.*"))
        self.clients.append(Http(self.url, timeout=120))
        self.send(rows.FLOOR, [""])
        return set(self.folder.glob("counts.*")) - before

    def send(self, request, keys):
        return [request.send(self.clients[-1], key) for key in keys]

    def count(self, row, request, batches):
        self.begin_batch()
        self.batches[row] = []
        for keys in batches:
            self.send(request, keys)
            files = self.begin_batch()
            if len(files) != 1:
                sys.exit("callgrind wrote %d files for a batch: the program must call setsockopt once for a connection" % len(files))
            self.batches[row].append((total(*files), len(keys)))

    def per_request(self, row):
        """Returns the median of the instructions of a request, without those that begin a batch."""
        beginning = statistics.median(count for count, _ in self.batches["nothing"])
        return round(statistics.median((count - beginning) / requests for count, requests in self.batches[row]))


def total(path):
    return int(re.search(rb"^totals: (\d+)", path.read_bytes()[-200:], re.M)[1])


def send_all(counter):
    names = rows.names()
    first, *later = (list(itertools.islice(names, SUBJECTS)) for _ in range(1 + BATCHES))
    keys = ["%s %d" % (name, answer.json["id"]) for name, answer in zip(first, counter.send(rows.NEW_SUBJECT, first))]
    counter.count("nothing", rows.FLOOR, [[]] * BATCHES)
    for row, request in READS.items():
        counter.send(request, keys)
        counter.count(row, request, [keys * READS_OF_SUBJECT] * BATCHES)
    counter.count("new-subject", rows.NEW_SUBJECT, later)
    check_new_texts(counter, first, names)
    check_avro_history(counter, names)
    check_service_api(counter, names)


def check_new_texts(counter, subjects, names):
    """Counts small checks whose response no cache has, with a logical type, which the `subjects` have, and without one."""
    plain = list(itertools.islice(names, SUBJECTS))
    counter.send(rows.NEW_PLAIN_SUBJECT, plain)
    for row, request, keys in ("check-new", rows.NEW_CHECK, subjects), ("check-new-plain", rows.NEW_PLAIN_CHECK, plain):
        counter.send(request, rows.with_new_texts(keys * 2, names))
        counter.count(row, request, [rows.with_new_texts(keys, names) for _ in range(BATCHES)])


def check_avro_history(counter, names):
    """Counts transitive checks of a long Avro schema. They come before the preset, which would hold for them too."""
    avro_history.register(counter.clients[-1])
    counter.count("check-avro-history", avro_history, [[next(names)] for _ in range(BATCHES)])


def check_service_api(counter, names):
    """Counts checks of a large Protobuf file. Each has a text of its own, so that no cache has the answer."""
    def batches():
        return [[next(names)] for _ in range(BATCHES)]

    def change(method, path, body):
        answer = counter.clients[-1].send(method, path, body)
        if answer.status // 100 != 2:
            sys.exit("wrong answer to %s %s: %r" % (method, path, answer))

    check = service_api.Check("/compatibility/subjects/service/versions", service_api.register(counter.clients[-1]))
    counter.count("check-imports", check, batches())
    change("PUT", "/config/service", {"compatibility": "BACKWARD_TRANSITIVE"})
    counter.count("check-history", check, batches())
    change("PUT", "/config/service", {"compatibility": "BACKWARD"})
    change("POST", "/config/validation/rules", {"preset": "evolution-lint"})
    counter.count("check-preset", check, batches())


def measure():
    """Returns the instructions of one request for each path."""
    with tempfile.TemporaryDirectory() as work:
        command = ["valgrind", "--quiet", "--tool=callgrind", "--vgdb=no", "--dump-before=setsockopt",
                   "--callgrind-out-file=%s/counts" % work, binary()]
        # Idle workers look for work, so their number must not depend on the machine.
        env = {"TOKIO_WORKER_THREADS": "1", "RUST_LOG": "info"}
        with Serve("--listen", "127.0.0.1:0", "--data", work + "/data", command=command, env=env, log=sys.stderr) as server:
            counter = Counter(server.url, Path(work))
            send_all(counter)
            server.stop()
        return {row: counter.per_request(row) for row in counter.batches if row != "nothing"}


def compiler():
    """Returns the compiler that the program itself names; the installed one may be another."""
    found = re.search(rb"rustc version (\d+\.\d+\.\d+)", Path(binary()).read_bytes())
    return "rustc " + found[1].decode() if found else "an unknown compiler"


def compare(baseline):
    if baseline["architecture"] != platform.machine():
        print("left out: the baseline is of %s, this machine is %s" % (baseline["architecture"], platform.machine()))
        return 77
    limit = TOLERANCE
    if baseline["compiler"] != compiler():
        limit = TOLERANCE_OF_OTHER_COMPILER
        print("note: the baseline is of %s, the program of %s; the tolerance is wider" % (baseline["compiler"], compiler()))
    ratios = [print_ratio(row, count, baseline["instructions"][row], limit) for row, count in measure().items()]
    print("%d of %d paths need at most %.2f times the baseline" % (sum(ratio <= limit for ratio in ratios), len(ratios), limit))
    return int(max(ratios) > limit)


def print_ratio(row, count, recorded, limit):
    ratio = count / recorded
    remark = "  FAILED; if it is intended, use --record" if ratio > limit else "  faster; use --record" if ratio < 1 / limit else ""
    print("{:<24} {:>13,} instructions, baseline {:>13,}, ratio {:.3f}{}".format(TITLES[row], count, recorded, ratio, remark))
    return ratio


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--record", action="store_true", help="write the counts to %s" % BASELINE.name)
    if parser.parse_args().record:
        text = json.dumps({"architecture": platform.machine(), "compiler": compiler(), "instructions": measure()}, indent=2)
        BASELINE.write_text(text + "\n")
        print(text)
        return 0
    if not BASELINE.exists():
        return "there is no %s; write it with --record" % BASELINE.name
    return compare(json.loads(BASELINE.read_text()))


if __name__ == "__main__":
    sys.exit(main())
