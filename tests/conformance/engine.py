"""The store's tests and the conformance cases over another DynamoDB, by HTTP: `docs/internals/other-engines.md`.

An engine is a folder with a `server.py`, which prints its port, and an `exceptions.tsv`.

REGISTRAR_BIN names the program. Known differences are in `exceptions.tsv` (tests) or in the cases (`except`, key `table`), with
a reason. An exception that passes fails the run. REGISTRAR_CASES chooses cases by the beginnings of their ids, instead of the
engine's usual ones; `*` chooses all.
"""
import contextlib
import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# Two lists that run at the same time and take about as long: a single test keeps one server busy.
TESTS = [["concurrency"], ["guards", "refusals", "equal_contents", "lost_answers", "sensitive", "id_ranges", "whole_subject",
                           "wrappers"]]
# One for each processor in CI, because a Python process uses one.
SERVERS = 2
# Without the crates that are built in release only: the same build as in the stage `unit`.
RELEASED = ["registrar-races", "registrar-faults", "registrar-fuzzing"]
CARGO = ["cargo", "test", "--workspace", "--locked", "--no-fail-fast"] + ["--exclude=" + name for name in RELEASED]


@contextlib.contextmanager
def servers(folder):
    """Endpoints of fresh servers, which are stopped afterwards."""
    started = []
    try:
        for _ in range(SERVERS):
            started.append(subprocess.Popen([sys.executable, str(folder / "server.py")], stdout=subprocess.PIPE, text=True,
                                            stdin=subprocess.DEVNULL))
        yield ",".join("http://127.0.0.1:%d" % int(server.stdout.readline()) for server in started)
    finally:
        for server in started:
            server.kill()
            server.wait()


def cargo(targets, **variables):
    """Exit status and output; the output is also printed as it comes."""
    command = CARGO + [word for target in targets for word in ("--test", target)] + ["--", "--skip", "embedded::"]
    process = subprocess.Popen(command, cwd=ROOT, env={**os.environ, "RUST_BACKTRACE": "0", **variables}, stdin=subprocess.DEVNULL,
                               stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    lines = []
    for line in process.stdout:
        print(line, end="", flush=True)
        lines.append(line)
    return process.wait(), lines


def exceptions(folder):
    lines = (folder / "exceptions.tsv").read_text().splitlines()[1:]
    return dict(line.split("\t") for line in lines)


def results(lines):
    """The result of each test, by target and name."""
    target, found = None, {}
    for line in lines:
        if running := re.match(r" *Running tests/(\w+)", line):
            target = running[1]
        elif done := re.match(r"test (\S+) \.\.\. (\w+)", line):
            found["%s::%s" % (target, done[1])] = done[2] == "ok"
    return found


def store_tests(folder, endpoints):
    """How many tests are equal, how many are excepted, and what is wrong."""
    with ThreadPoolExecutor() as pool:
        outputs = pool.map(lambda targets: cargo(targets, REGISTRAR_TEST_ENDPOINTS=endpoints)[1], TESTS)
    found, excepted = {name: ok for lines in outputs for name, ok in results(lines).items()}, exceptions(folder)
    wrong = ["%s fails" % name for name, ok in found.items() if not ok and name not in excepted]
    wrong += ["%s passes, and was to fail: %s" % (name, excepted[name]) for name, ok in found.items() if ok and name in excepted]
    wrong += ["exceptions.tsv: there is no test %s" % name for name in excepted if name not in found]
    wrong += ["%s: no test was run" % target for targets in TESTS for target in targets if not any(name.startswith(target + "::") for name in found)]
    return sum(found.values()), len(excepted), wrong


def cases(endpoints, usual_cases):
    chosen = os.environ.get("REGISTRAR_CASES") or usual_cases
    status, lines = cargo(["second_opinion"], REGISTRAR_CASES_ENDPOINTS=endpoints, REGISTRAR_CASES="" if chosen == "*" else chosen)
    totals = re.search(r"cases run, (\d+) passed.*?(?:, (\d+) skipped|$)", "".join(lines), re.M)
    if status != 0 or not totals:
        return 0, 0, ["conformance cases fail"]
    return int(totals[1]), int(totals[2] or 0), []


def run(folder, usual_cases):
    """Returns the exit status of the run over the engine in a folder."""
    with servers(folder) as endpoints:
        tests, excepted_tests, wrong = store_tests(folder, endpoints)
    # Fresh servers, because a server keeps every table.
    with servers(folder) as endpoints:
        passed, excepted_cases, wrong_cases = cases(endpoints, usual_cases)
    for problem in wrong + wrong_cases:
        print("WRONG: " + problem)
    if wrong or wrong_cases:
        return 1
    print("proof: %d store tests and %d conformance cases equal on %s, %d explained" % (
        tests, passed, folder.name, excepted_tests + excepted_cases))
    return 0
