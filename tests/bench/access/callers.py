"""Servers with their callers, and samples that are compared in pairs."""
import itertools
import statistics
from typing import NamedTuple

from serve.access.workplace import ANY, registrar
from serve.process import Serve
from speed import rows
from speed.report import shown
from speed.sample import drawn, sample

CONNECTIONS = 64
SUBJECTS = 1000
REQUESTS = 5000
# The limit is never reached, and its counter still runs.
UNREACHED_LIMIT = {"REGISTRAR_REQUESTS_PER_SECOND": "1000000"}


class Caller(NamedTuple):
    """A server as the load generator needs it, with the headers of one principal."""
    address: str
    pid: int
    headers: dict
    prefix: str = ""

    def sending(self, headers):
        return self._replace(headers=self.headers | headers)


def start(cleanup, folder, *flags, env=None, program=None):
    """Starts `serve`, and returns a caller without credentials."""
    server = cleanup.enter_context(Serve(*ANY, "--data", folder, *flags, env=UNREACHED_LIMIT | (env or {}), command=program and [program]))
    return Caller(server.address, server.process.pid, {"Host": "localhost"})


def new_key(folder, *roles):
    made = registrar("keys", "create", "--data", folder, "--principal", "bench", *("--role=" + role for role in roles))
    if made.returncode:
        raise SystemExit(made.stderr)
    return made.stdout.strip()


def fill(caller, count=SUBJECTS, request=rows.NEW_SUBJECT):
    """Registers subjects, and returns the name and the schema id of each, as the load generator takes them."""
    found = []
    sample(caller, request, list(itertools.islice(rows.names(), count)), "printed", CONNECTIONS,
           on_answer=lambda name, answer: found.append("%s %d" % (name, answer["id"])))
    return found


def reading(caller, subjects, row="latest"):
    """Returns a function that takes a sample, in µs for a request."""
    return lambda: sample(caller, rows.READS[row], drawn(subjects, REQUESTS), "once", CONNECTIONS)["cpu_us"]


class Comparison(NamedTuple):
    cost: float
    base: float
    ratio: float

    def cells(self):
        return map(shown, self)


def compare(take, take_base, repeats):
    """Takes samples in pairs, since the speed of a shared machine changes within seconds. A first pair only warms the caches."""
    pairs = [(take(), take_base()) for _ in range(repeats + 1)][1:]
    return Comparison(*map(statistics.median, zip(*pairs)), statistics.median(cost / base for cost, base in pairs))
