"""Installs what is needed, and runs the stages. tests/README.md is a map of the tests.

Without arguments it needs only Rust, a C compiler, Git and Python; CONTRIBUTING.md has the versions. --rest and --long also need Node 20 or
later with npm, Go, Java with Maven and micromamba. A stage that lacks a tool is left out. With CI=true the tool is installed, or the stage fails.

  REGISTRAR_SHARED         a folder with more test data (../shared); a note says what is left out without it
  REGISTRAR_BIN            the program under test, if it is not the one that the run builds
  REGISTRAR_STAGE_SECONDS  the time limit of a stage that does not compile; 1800, 7200 in a long run, or none if stages are named;
                           in a long run, `races` and `fault-injection` get three times as much

Logs are in target/test-logs, where `progress` repeats the start and the end of each stage. The exit status is 1 if a stage failed.
"""
from __future__ import annotations

import argparse
import os
import re
import signal
import sys
from dataclasses import replace

import environment
from aliases import ALIASES
from checkout import has_git
from execute import Executor, Outcome, Verdict
from listing import explain
from places import LOGS, PYTHON_LINK, ROOT, interpreters
from record import Record, narrowing
from report import Report
from schedule import run_all
from stage import Size, Stage, part_of, plan
from stages import STAGES, test_programs

# More stages at a time would only wait for the compiler.
MOST_SLOTS = 4


def part(text: str) -> tuple[int, int]:
    numbers = re.fullmatch(r"(\d+)/(\d+)", text)
    if not numbers or not 1 <= int(numbers[1]) <= int(numbers[2]):
        raise argparse.ArgumentTypeError(f"{text} is not a part such as 1/4")
    return int(numbers[1]), int(numbers[2])


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser("tests/run", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("stages", nargs="*", metavar="STAGE", help="run only these; what they need is built first")
    parser.add_argument("--list", action="store_true", help="show the runs, tools and commands of each stage, or in a pipe only its name")
    parser.add_argument("--part", type=part, metavar="N/M", help="with --long: run only the Nth of M parts")
    sizes = parser.add_mutually_exclusive_group()
    for flag, size, text in (
        ("--quick", Size.QUICK, "linters, unit tests and the conformance cases"),
        ("--rest", Size.REST, "what CI runs after the default run: linters, more clients, the commands, the browser and deployments"),
        ("--long", Size.LONG, "every stage at its full size, on the installed program; it goes on with those that have not passed on this tree"),
        ("--long-only", Size.LONG_ONLY, "only what --long adds"),
    ):
        sizes.add_argument(flag, dest="size", action="store_const", const=size, default=Size.DEFAULT, help=text)
    given = parser.parse_intermixed_args()
    given.stages = [ALIASES.get(name, name) for name in given.stages]
    names = [stage.name for stage in STAGES]
    if unknown := [name for name in given.stages if name not in names]:
        parser.error(f"no stage {unknown[0]}; there are: {' '.join(names)}")
    if given.part and (given.size is not Size.LONG or given.stages):
        parser.error("--part divides --long, and takes no names of stages")
    return given


def table(is_long: bool) -> list[Stage]:
    """The program under test is the one that the caller has named, in a long run the installed one, and else that of `programs`."""
    def needs(stage: Stage) -> list[str]:
        if "REGISTRAR_BIN" in os.environ and not stage.compiles:
            runs_rust = any(stage.name == other.name for other in test_programs())
            return [need for need in stage.needs if runs_rust or need not in ("programs", "cargo-install")]
        waits_for_release = is_long and "programs" in stage.needs and not stage.compiles
        return [*stage.needs, "cargo-install"] if waits_for_release else list(stage.needs)

    return [replace(stage, needs=needs(stage)) for stage in STAGES]


def left_out(size: Size) -> list[str]:
    """Says what a run of this size lacks, and how to run it."""
    default, rest, long = ({stage.name for stage in plan(STAGES, each, [])} for each in (Size.DEFAULT, Size.REST, Size.LONG))
    for_ci = f"`tests/run --rest` runs {len(rest - default)} more stages, which need more tools."
    for_long = f"`tests/run --long` adds {len(long - default - rest)} slow stages, and runs every sample at its full size. `--list` names them."
    return {Size.DEFAULT: [for_ci, for_long], Size.REST: [for_long]}.get(size, [])


def pending(record: Record | None, number: int = 1, parts: int = 1) -> list[str]:
    passed = record.passed() if record else set()
    return [name for name in part_of([stage.name for stage in STAGES], number, parts) if name not in passed]


def long_run_status(record: Record | None) -> list[str]:
    if not record:
        return ["This run is not recorded, because that needs a Git checkout."]
    notes = [f"This run is not recorded, because {name} is set." for name in narrowing(os.environ)[:1]]
    if names := pending(record):
        return [*notes, f"{len(names)} stages of --long have not passed on tree {record.tree}: {' '.join(names)}"]
    return [*notes, f"All {len(STAGES)} stages of --long have passed on tree {record.tree}; to run them again, remove {record.folder}"]


def link_python() -> None:
    """Without a suitable interpreter, this one runs the Rust stages, and the others say why they are left out."""
    try:
        interpreter = interpreters.find(interpreters.FOR_TESTS)
    except interpreters.NoPython:
        interpreter = os.path.realpath(sys.executable)

    # Another run may be using the link.
    new = PYTHON_LINK.with_name(f"python3.{os.getpid()}.new")
    new.parent.mkdir(parents=True, exist_ok=True)
    new.symlink_to(interpreter)
    new.replace(PYTHON_LINK)


def main() -> int:
    given = arguments()
    is_long = given.size in (Size.LONG, Size.LONG_ONLY)
    record = Record(ROOT, LOGS) if given.size is Size.LONG and has_git() else None
    is_whole_long_run = given.size is Size.LONG and not given.stages
    names = pending(record, *(given.part or ())) if is_whole_long_run else given.stages
    stages = [] if is_whole_long_run and not names else plan(table(is_long), given.size, names)
    if given.list:
        listed = [stage.name for stage in (STAGES if given.size is Size.DEFAULT and not given.stages else stages)]
        print(explain(STAGES, listed) if sys.stdout.isatty() else "\n".join(listed))
        return 0
    limit = float(os.environ.get("REGISTRAR_STAGE_SECONDS") or (0 if given.stages else 7200 if is_long else 1800)) or None
    executor = Executor(LOGS, limit, is_ci=os.environ.get("CI") == "true")
    link_python()
    LOGS.mkdir(parents=True, exist_ok=True)
    for stage in stages:
        (LOGS / f"{stage.name}.log").unlink(missing_ok=True)
    report = Report(LOGS)

    def run(stage: Stage) -> Outcome:
        report.print_start(stage)
        with environment.of_test(os.environ, stage.needs, is_long) as of_tests:
            outcome = executor.run(stage, of_tests, environment.of_installer(os.environ, stage.needs, is_long))
        report.print_end(stage, outcome)
        if record and not narrowing(os.environ):
            record.note(stage.name, outcome.verdict is Verdict.PASSED)
        return outcome

    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda received, _: sys.exit(128 + received))
    # One more than there are processors, because many stages mostly wait.
    outcomes = run_all(stages, min((os.cpu_count() or 1) + 1, MOST_SLOTS), run, executor.stop)
    notes = long_run_status(record) if given.size is Size.LONG else [] if given.stages else left_out(given.size)
    report.print_summary(outcomes, notes)
    return int(any(outcome.verdict is Verdict.FAILED for outcome in outcomes.values()))


if __name__ == "__main__":
    sys.exit(main())
