"""`tests/run --list` explains the stages to people, and gives scripts their names."""
import io
import subprocess

from listing import LEGEND, explain
from places import ROOT
from serve.terminal import terminal
from stage import Stage
from stages import STAGES

LIST = [ROOT / "tests/run", "--list"]


def test_a_stage_is_shown_with_its_runs_tools_and_commands():
    table = [
        Stage("build", ["make"]),
        Stage("races", sample=["race 1"], long=["race 99"], tools=["go", "curl"], needs=["build"], core=True),
        Stage("slow", long=["wait"], note="It waits."),
        Stage("unnamed", ["true"]),
    ]

    assert explain(table, ["build", "races", "slow"]).split("\n\n") == [
        "build (default, --rest, --long)\n  always  make",
        "races (default, --long)\n  tools   go, curl\n  needs   build\n  sample  race 1\n  long    race 99",
        "slow (--long)\n  note    It waits.\n  long    wait",
        LEGEND,
    ]


def test_a_terminal_learns_what_a_stage_leaves_out():
    log = io.BytesIO()
    with terminal(log) as screen:
        subprocess.check_call(LIST, stdout=screen)

    paragraphs = {paragraph.split()[0]: paragraph for paragraph in log.getvalue().decode().split("\n\n")}
    assert "only the files test_[a-d]" in paragraphs["integration"]
    assert "unpublished data" in paragraphs["bug-reports"]


def test_a_pipe_gets_only_the_names():
    assert subprocess.check_output(LIST, text=True).splitlines() == [stage.name for stage in STAGES]
