"""Prints how the CPU time and memory of every command and page grow with the registry. REGISTRAR_BIN names the program.

    PYTHONPATH=tests tests/.venv/bin/python tests/bench/scaling.py [--shrink N] [company] [history]

It measures companies of 500 and 5,000 subjects, and histories of 100 and 1,000 versions. The last column says how much faster a row's
CPU time grows than its job: 1 is in step, and 10 is quadratic for a job that grows tenfold. A failed command ends the run, a time never.
"""
import argparse
import contextlib
import re
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

from growth import rows
from growth.servers import Cost, Site

from runner.places import ROOT

KINDS = {"company": (rows.COMPANY, 500, "subjects"), "history": (rows.HISTORY, 100, "versions")}
# A shorter time counts as this one, because it is mostly noise.
LEAST_SECONDS = 0.02
WORST = 5
HEADER = f"{'':72} {'CPU seconds':>15} {'command MB':>11} {'server MB':>11} {'job':>4} {'excess':>6}"


class Result(NamedTuple):
    kind: str
    row: rows.Row
    small: Cost
    large: Cost

    def excess(self) -> float:
        return max(self.large.seconds, LEAST_SECONDS) / max(self.small.seconds, LEAST_SECONDS) / self.row.job

    def line(self, prefix: str = "") -> str:
        small, large = self.small, self.large
        return (f"{prefix + self.row.name:72.72} {small.seconds:7.3f} {large.seconds:7.3f} {small.command_megabytes:5.0f} {large.command_megabytes:5.0f} "
                f"{small.server_megabytes:5.0f} {large.server_megabytes:5.0f} {self.row.job:4} {self.excess():6.2f}")


def check_completeness() -> None:
    """Fails if a command of the reference, or a page of the web UI, has no row."""
    commands = set(re.findall(r"^Usage: registrar ([a-z]+)", (ROOT / "docs/reference/cli.md").read_text(), re.M))
    variants = (ROOT / "shared/pages/src/address.rs").read_text().partition("enum PageName {")[2].partition("}")[0]
    pages = {"/ui/" + re.sub(r"(?<=.)([A-Z])", r"-\1", name).lower() for name in re.findall(r"^ +(\w+),$", variants, re.M)}
    measured = {re.split("[ ,?]", row.name)[0] for row in rows.COMPANY}
    if missing := (commands | pages) - measured - rows.LEFT_OUT:
        sys.exit(f"tests/bench/growth/rows.py has no row for {', '.join(sorted(missing))}")


def measure(kind: str, shrink: int) -> list[Result]:
    kind_rows, size, unit = KINDS[kind]
    size //= shrink
    print(f"\n{size:,} and {10 * size:,} {unit}\n{HEADER}")

    results = []
    with contextlib.ExitStack() as running:
        sites = [Site(Path(running.enter_context(tempfile.TemporaryDirectory())), size * factor, running) for factor in (1, 10)]
        for row in kind_rows:
            results.append(Result(kind, row, *(site.measure(row.work) for site in sites)))
            print(results[-1].line(), flush=True)
    return results


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("kinds", nargs="*", metavar="KIND", help="company or history; default both")
    parser.add_argument("--shrink", type=int, default=1, metavar="N", help="divide the sizes by N, for a trial")
    options = parser.parse_args()
    if unknown := set(options.kinds) - set(KINDS):
        parser.error(f"{', '.join(unknown)}: choose from {', '.join(KINDS)}")

    check_completeness()
    results = [result for kind in options.kinds or KINDS for result in measure(kind, options.shrink)]
    print(f"\nThe {WORST} rows that outgrow their jobs most\n{HEADER}")
    for result in sorted(results, key=Result.excess, reverse=True)[:WORST]:
        print(result.line(f"{result.kind}: "))


if __name__ == "__main__":
    main()
