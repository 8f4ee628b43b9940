"""What `tests/run --list` shows on a terminal."""
from collections.abc import Sequence

from stage import Size, Stage, plan

RUNS = {"--quick": Size.QUICK, "default": Size.DEFAULT, "--rest": Size.REST, "--long": Size.LONG}
LEGEND = ("Beside each stage are the runs that have it. A long run takes the `long` commands in place of the `sample`.\n"
          "`tests/run STAGE` runs one stage, and `tests/run --long STAGE` runs it at full size. In a pipe, this list has only the names.")


def describe(stage: Stage, runs: Sequence[str]) -> str:
    rows = [
        ("note", stage.note),
        ("tools", ", ".join(stage.tools)),
        ("needs", ", ".join(stage.needs)),
        *(("always", step) for step in stage.steps),
        *(("sample", step) for step in stage.sample),
        *(("long", step) for step in stage.long),
    ]
    heading = f"{stage.name} ({', '.join(runs)})"
    return "\n".join([heading, *(f"  {label:<7} {text}" for label, text in rows if text)])


def explain(table: Sequence[Stage], names: Sequence[str]) -> str:
    """Returns a paragraph for each named stage. The legend comes last, where it stays on the screen."""
    members = {run: {stage.name for stage in plan(table, size, [])} for run, size in RUNS.items()}

    paragraphs = []
    for stage in table:
        if stage.name in names:
            runs = [run for run in RUNS if stage.name in members[run]]
            paragraphs.append(describe(stage, runs))
    return "\n\n".join([*paragraphs, LEGEND])
