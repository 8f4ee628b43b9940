"""The calls of the table and the read units that pages and commands take in a company's registry: `tests/run bench -k company`.

    python3 tests/bench/company.py [SUBJECTS ...]

Fills a registry of each size with `company/company.py` of the external test data. With 3,000 subjects, it fails if a request
makes more calls than its bound, or if `docs/reference/cost.md` has another table. REGISTRAR_WRITE_COST=1 writes that table.
It also prints the CPU seconds of each answer in the server and the command together, its time as a multiple of that at the first
size, and the server's memory. On Linux only, the seconds include the server's.
"""
import math
import os
import re
import resource
import shlex
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

from bench import Bench
from runner.places import ROOT, SHARED
from serve.process import binary, clean_env

PAGE = ROOT / "docs/reference/cost.md"
TABLE = re.compile(r"(?<=<!-- tests/bench/company.py writes this table. -->\n)(\|.*\n)*")
ROW = re.compile(r"^\| (.+) \| ([\d,]+) \| ([\d,]+) \|$", re.MULTILINE)
BOUNDED_SIZE = 3000
TIMED_ROUNDS = 3
MONEY = "com.brightwick.common.Money"


class Request(NamedTuple):
    name: str
    # The path of a request, or the arguments of a command.
    path: str
    most_calls: int


REQUESTS = [
    Request("the first page of Subjects, with its groups", "/ui/subjects", 20),
    Request("a search of names", "/ui/subjects?q=orders.created.v1&typing=true", 20),
    Request("the same, and inside schemas", "/ui/subjects?q=orders.created.v1", 150),
    Request("all subjects, sorted by their last change", "/ui/subjects?sort=change", 150),
    Request("all subjects at the level NONE", "/ui/subjects?level=NONE", 150),
    Request("`GET /x/subjects`, with 2,000 subjects", "/x/subjects?subjectPrefix=:*:&limit=2000", 100),
    Request("the 800 importers of `Money`", f"/x/subjects/{MONEY}/importers", 80),
    Request("its tab References", f"/ui/subject?subject={MONEY}&view=references", 150),
    Request("`GET /x/subjects?owners=true`, with 500 subjects", "/x/subjects?subjectPrefix=:*:&owners=true", 50),
    *(Request(f"`{line}`", line, most_calls) for line, most_calls in [
        ("subjects --where '-owner:*'", 1500),
        ("search field:email -tag:PII --latest-only", 300),
        ("subjects --own any", 200),
        ("subjects --details", 200),
        (f"referrers {MONEY} --importers", 150),
        ("diff :.staging: :.:", 1000),
        ("audit --where owner:team-payments --from 0 --limit 10000", 700),
        ("pull --where owner:team-payments", 3000),
        ("config --level FULL_TRANSITIVE --dry-run", 2000),
        ("subjects --group-by owner", 200),
        ("subjects --where tag:PII", 2500),
        ("rules add --preset owned --dry-run", 2000),
        ("config --where owner:team-payments --owner team-money --dry-run", 2000),
    ]),
]


class Figures(NamedTuple):
    # For each request, its calls and its read units.
    costs: list[tuple[int, float]]
    seconds: list[float]
    cpu_seconds: list[float]
    megabytes: float


def fetch(bench: Bench, path: str) -> float:
    """Returns the seconds that a request or command takes."""
    began = time.perf_counter()
    if path.startswith("/"):
        response = bench.client().send("GET", path, None, {"Accept": None})
        if response.status != 200:
            sys.exit(f"{path}: {response}")
    else:
        with tempfile.TemporaryDirectory() as folder:
            line = [os.path.abspath(binary()), *shlex.split(path), "--url", bench.url()]
            done = subprocess.run(line, cwd=folder, env=clean_env({}), capture_output=True, text=True)
        if done.returncode != 0:
            sys.exit(f"{path}: {done.stderr}")
    return time.perf_counter() - began


def used_cpu_seconds(bench: Bench) -> float:
    """Returns the CPU seconds of the server and of the commands that have ended."""
    commands = resource.getrusage(resource.RUSAGE_CHILDREN)
    assert bench.server
    stat = Path(f"/proc/{bench.server.process.pid}/stat")
    ticks = stat.read_text().rpartition(")")[2].split()[11:13] if stat.exists() else []
    return commands.ru_utime + commands.ru_stime + sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")


def measure(subjects: int, folder: Path) -> Figures:
    bench = Bench(str(folder / "data"), str(folder / "log"))
    bench.start()
    try:
        loader = [sys.executable, str(SHARED / "company/company.py"), bench.url(), str(subjects)]
        subprocess.run(loader, check=True, stdout=subprocess.DEVNULL)

        bench.restart()
        seconds, cpu_seconds = [], []
        for request in REQUESTS:
            before = used_cpu_seconds(bench)
            times = [fetch(bench, request.path)]
            # Later rounds may be answered from the cache.
            cpu_seconds.append(used_cpu_seconds(bench) - before)
            seconds.append(statistics.median(times + [fetch(bench, request.path) for _ in range(TIMED_ROUNDS - 1)]))
        megabytes = bench.memory()[1]

        costs = []
        for request in REQUESTS:
            _, trace = bench.traced()
            fetch(bench, request.path)
            costs.append(trace.take_cost())
        return Figures(costs, seconds, cpu_seconds, megabytes)
    finally:
        bench.stop()


def rounded(number: float) -> str:
    """Returns a figure with two significant digits, since the sizes of items vary a little between runs."""
    return f"{float(f'{number:.2g}'):,.0f}"


def is_documented(costs: list[tuple[int, float]]) -> bool:
    """Returns whether the page has these figures within a tenth. Concurrent requests share a cache, so the calls vary between runs."""
    rows = ROW.findall(PAGE.read_text().partition("company.py writes this table")[2].partition("\n\n")[0])
    if [name for name, *_ in rows] != [request.name for request in REQUESTS]:
        return False

    shown = [float(figure.replace(",", "")) for _, *figures in rows for figure in figures]
    measured = [figure for cost in costs for figure in cost]
    return all(math.isclose(*pair, rel_tol=0.1) for pair in zip(shown, measured, strict=True))


def check_bounds(costs: list[tuple[int, float]]) -> None:
    over = [f"{request.name}: {made} calls, not {request.most_calls}" for request, (made, _) in zip(REQUESTS, costs, strict=True)
            if not 0 < made <= request.most_calls]
    if over:
        sys.exit("\n".join(over))

    rows = [f"| {request.name} | {rounded(made)} | {rounded(units)} |\n" for request, (made, units) in zip(REQUESTS, costs, strict=True)]
    head = "| request or command | calls of the table | read units |\n| --- | ---: | ---: |\n"
    if os.environ.get("REGISTRAR_WRITE_COST"):
        PAGE.write_text(TABLE.sub(head + "".join(rows), PAGE.read_text(), count=1))
    elif not is_documented(costs):
        sys.exit("docs/reference/cost.md has other figures; REGISTRAR_WRITE_COST=1 tests/run bench writes these")


def main() -> None:
    first: Figures | None = None
    for subjects in [int(word) for word in sys.argv[1:]] or [BOUNDED_SIZE]:
        with tempfile.TemporaryDirectory() as folder:
            figures = measure(subjects, Path(folder))
        first = first or figures

        print(f"\n{subjects:,} subjects; the server's memory was at most {figures.megabytes:.0f} MB")
        rows = zip(REQUESTS, figures.costs, figures.cpu_seconds, figures.seconds, first.seconds, strict=True)
        for request, (calls, units), cpu_seconds, seconds, first_seconds in rows:
            print(f"{request.name:62} {calls:5} calls {units:7.0f} units {cpu_seconds:5.2f} CPU s {seconds / first_seconds:5.1f} times as long", flush=True)
        if subjects == BOUNDED_SIZE:
            check_bounds(figures.costs)


if __name__ == "__main__":
    main()
