"""The store's tests and the conformance cases over another DynamoDB, by HTTP: `docs/internals/verification.md`.

An engine is a folder with a `server.py`, which prints its port, and an `exceptions.tsv`.

REGISTRAR_BIN names the program. Known differences are in `exceptions.tsv` (tests) or in the cases (`except`, key `table`), with
a reason. An exception that passes fails the run. REGISTRAR_CASES chooses cases by the beginnings of their ids, instead of the
engine's usual ones; `*` chooses all. With the argument `--sample` only a few tests and cases run. `tests/run` compiles the test programs.
"""
import contextlib
import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# The modules of the registry's tests, in two lists that run at the same time and take about as long: a single test keeps one server busy.
TESTS = [["concurrency"], ["guards", "refusals", "equal_contents", "lost_answers", "sensitive", "id_ranges", "whole_subject"]]
SAMPLE_TESTS, SAMPLE_CASES = [["refusals", "whole_subject"], ["lost_answers"]], "dl-,rf-"
# One for each processor in CI, because a Python process uses one.
SERVERS = 2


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


def program(*words, **variables):
    """Exit status and output of a test program; the output is also printed as it comes."""
    command = [sys.executable, "-m", "runner.rust", "run", *words]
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


def second_opinion(endpoints, **variables):
    return program("registrar-conformance/second_opinion", REGISTRAR_CASES_ENDPOINTS=endpoints, **variables)


def results(endpoints, name, filters):
    """The result of each test, by module and name."""
    lines = program(name, "--skip", "embedded::", *filters, REGISTRAR_TEST_ENDPOINTS=endpoints)[1]
    found = {done[1].removeprefix("operations::"): done[2] == "ok" for line in lines if (done := re.match(r"test (\S+) \.\.\. (\w+)", line))}
    return found if any(line.startswith("test result: ") for line in lines) else {**found, name: False}


def store_tests(folder, endpoints, lists):
    """How many tests are equal, how many are excepted, and what is wrong."""
    runs = [("registrar-registry/it", ["operations::" + module + "::" for module in modules]) for modules in lists]
    with ThreadPoolExecutor(SERVERS) as pool:
        outputs = pool.map(lambda run: results(endpoints, *run), [*runs, ("registrar-harness/it", ["wrappers::"])])
    found, excepted = {name: ok for output in outputs for name, ok in output.items()}, exceptions(folder)
    wrong = ["%s fails" % name for name, ok in found.items() if not ok and name not in excepted]
    wrong += ["%s passes, and was to fail: %s" % (name, excepted[name]) for name, ok in found.items() if ok and name in excepted]
    wrong += ["exceptions.tsv: there is no test %s" % name for name in excepted if name not in found]
    modules = [module for modules in lists for module in modules] + ["wrappers"]
    wrong += ["%s: no test was run" % module for module in modules if not any(name.startswith(module + "::") for name in found)]
    return sum(found.values()), len(excepted), wrong


def cases(endpoints, usual_cases):
    chosen = os.environ.get("REGISTRAR_CASES") or usual_cases
    status, lines = second_opinion(endpoints, REGISTRAR_CASES="" if chosen == "*" else chosen)
    totals = re.search(r"cases run, (\d+) passed.*?(?:, (\d+) skipped|$)", "".join(lines), re.M)
    if status != 0 or not totals:
        return 0, 0, ["conformance cases fail"]
    return int(totals[1]), int(totals[2] or 0), []


def run(folder, usual_cases):
    """Returns the exit status of the run over the engine in a folder."""
    is_sample = sys.argv[1:] == ["--sample"]
    with servers(folder) as endpoints:
        tests, excepted_tests, wrong = store_tests(folder, endpoints, SAMPLE_TESTS if is_sample else TESTS)
    # Fresh servers, because a server keeps every table.
    with servers(folder) as endpoints:
        passed, excepted_cases, wrong_cases = cases(endpoints, SAMPLE_CASES if is_sample else usual_cases)
    for problem in wrong + wrong_cases:
        print("WRONG: " + problem)
    if wrong or wrong_cases:
        return 1
    print("proof: %d store tests and %d conformance cases equal on %s, %d explained" % (
        tests, passed, folder.name, excepted_tests + excepted_cases))
    return 0
