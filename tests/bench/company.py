"""The calls of the table that pages make in a company's registry: `tests/run bench -k company`.

    python3 tests/bench/company.py [SUBJECTS ...]

Fills a registry of each size with `company/company.py` of the external test data. With 3,000 subjects, it fails if a request
makes more calls than its bound, or if `docs/reference/cost.md` has another table. REGISTRAR_WRITE_COST=1 writes that table.
With several sizes, it also prints each request's time as a multiple of that at the first size, and the server's memory.
"""
import os
import re
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

from bench import Bench
from runner.places import ROOT, SHARED

PAGE = ROOT / "docs/reference/cost.md"
TABLE = re.compile(r"(?<=<!-- tests/bench/company.py writes this table. -->\n)(\|.*\n)*")
BOUNDED_SIZE = 3000
TIMED_ROUNDS = 3
MONEY = "com.brightwick.common.Money"


class Request(NamedTuple):
    name: str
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
]


class Figures(NamedTuple):
    calls: list[int]
    seconds: list[float]
    megabytes: float


def fetch(bench: Bench, path: str) -> float:
    """Returns the seconds that a request takes."""
    began = time.perf_counter()
    response = bench.client().send("GET", path, None, {"Accept": None})
    if response.status != 200:
        sys.exit(f"{path}: {response}")
    return time.perf_counter() - began


def measure(subjects: int, folder: Path) -> Figures:
    bench = Bench(str(folder / "data"), str(folder / "log"))
    bench.start()
    try:
        loader = [sys.executable, str(SHARED / "company/company.py"), bench.url(), str(subjects)]
        subprocess.run(loader, check=True, stdout=subprocess.DEVNULL)

        bench.restart()
        seconds = [statistics.median(fetch(bench, request.path) for _ in range(TIMED_ROUNDS)) for request in REQUESTS]
        megabytes = bench.memory()[1]

        calls = []
        for request in REQUESTS:
            _, trace = bench.traced()
            fetch(bench, request.path)
            calls.append(trace.take()[1])
        return Figures(calls, seconds, megabytes)
    finally:
        bench.stop()


def check_bounds(calls: list[int]) -> None:
    over = [f"{request.name}: {made} calls, not {request.most_calls}" for request, made in zip(REQUESTS, calls, strict=True)
            if not 0 < made <= request.most_calls]
    if over:
        sys.exit("\n".join(over))

    rows = [f"| {request.name} | {made} |\n" for request, made in zip(REQUESTS, calls, strict=True)]
    page = TABLE.sub("| request | calls of the table |\n| --- | ---: |\n" + "".join(rows), PAGE.read_text(), count=1)
    if os.environ.get("REGISTRAR_WRITE_COST"):
        PAGE.write_text(page)
    elif page != PAGE.read_text():
        sys.exit("docs/reference/cost.md has other figures; REGISTRAR_WRITE_COST=1 tests/run bench writes these")


def main() -> None:
    first: Figures | None = None
    for subjects in [int(word) for word in sys.argv[1:]] or [BOUNDED_SIZE]:
        with tempfile.TemporaryDirectory() as folder:
            figures = measure(subjects, Path(folder))
        first = first or figures

        print(f"\n{subjects:,} subjects; the server's memory was at most {figures.megabytes:.0f} MB")
        for request, calls, seconds, first_seconds in zip(REQUESTS, figures.calls, figures.seconds, first.seconds, strict=True):
            print(f"{request.name:45} {calls:5} calls {seconds / first_seconds:5.1f} times as long", flush=True)
        if subjects == BOUNDED_SIZE:
            check_bounds(figures.calls)


if __name__ == "__main__":
    main()
