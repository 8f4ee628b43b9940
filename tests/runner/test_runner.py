"""The runner, with stages of its own."""
import os
import re
import subprocess
import time
import tomllib

import pytest

import lint
import rust
import tools
from aliases import ALIASES
from checkout import has_git
from execute import Executor, Outcome, Verdict
from places import ROOT, SHARED
from record import Record, narrowing
from report import Report
from schedule import next_stage, run_all
from stage import Size, Stage, part_of, plan
from stages import STAGES

MEMBERS = tomllib.loads((ROOT / "Cargo.toml").read_text())["workspace"]["members"]
needs_git = pytest.mark.skipif(not has_git(), reason="left out: there is no Git checkout")
TABLE = [
    Stage("build", ["build"], compiles=True),
    Stage("lint", ["lint"], quick=True),
    Stage("proof", ["always"], sample=["part"], long=["whole"], needs=["build"], timed=True, core=True),
    Stage("large", long=["large"]),
]


@pytest.fixture
def run(tmp_path):
    def run(*steps, is_ci=False, limit=None):
        return Executor(tmp_path, limit, is_ci).run(Stage("one", steps), os.environ, os.environ)
    return run


@pytest.mark.parametrize(("size", "names", "steps"), [
    (Size.QUICK, [], "lint"),
    (Size.DEFAULT, [], "build always part"),
    (Size.REST, [], "build lint"),
    (Size.LONG, [], "build lint always whole large"),
    (Size.LONG_ONLY, [], "build whole large"),
    (Size.DEFAULT, ["proof"], "build always part"),
    (Size.LONG, ["proof"], "build always whole"),
    (Size.DEFAULT, ["large"], "large"),
])
def test_a_run_has_the_steps_of_its_size(size, names, steps):
    assert [step for stage in plan(TABLE, size, names) for step in stage.steps] == steps.split()


def test_only_the_long_run_judges_times():
    assert [any(stage.timed for stage in plan(TABLE, size, [])) for size in (Size.DEFAULT, Size.LONG)] == [False, True]


def test_a_compilation_runs_beside_other_stages_but_not_beside_another():
    first, second = Stage("first", compiles=True), Stage("second", compiles=True)
    one, two = Stage("one"), Stage("two")
    assert next_stage([one, first], [], [], 2) is first
    assert next_stage([second, one], [first], [], 2) is one
    assert next_stage([second, two], [first, one], [], 2) is None
    assert next_stage([second], [one, two], ["first"], 2) is second


def test_a_timed_stage_runs_alone():
    timed, other = Stage("timed", timed=True), Stage("other")
    assert next_stage([timed, other], [], [], 2) is other
    assert next_stage([timed], [other], [], 2) is None
    assert next_stage([timed], [], [], 2) is timed
    assert next_stage([other], [timed], [], 2) is None


def test_a_failure_stops_only_the_stages_that_need_it(tmp_path):
    executor = Executor(tmp_path, None, is_ci=False)
    stages = [Stage("bad", ["false"]), Stage("needs", ["true"], needs=["bad"]), Stage("later", ["true"])]
    outcomes = run_all(stages, 2, lambda stage: executor.run(stage, os.environ, os.environ), executor.stop)
    assert [outcome.verdict for outcome in outcomes.values()] == [Verdict.FAILED, Verdict.FAILED, Verdict.PASSED]
    assert not (tmp_path / "needs.log").exists()


def test_what_needs_a_stage_that_is_left_out_is_left_out_with_its_cure(tmp_path, capsys):
    executor = Executor(tmp_path, None, is_ci=False)
    stages = [Stage("tool", ["echo 'left out: the cure'; exit 77"]), Stage("first", ["true"], needs=["tool"]),
              Stage("second", ["true"], needs=["first"]), Stage("bad", ["false"]), Stage("both", ["true"], needs=["tool", "bad"])]
    Report(tmp_path).print_summary(run_all(stages, 2, lambda stage: executor.run(stage, os.environ, os.environ), executor.stop), [])
    summary = capsys.readouterr().out
    assert "== tool, first, second: left out\nleft out: the cure\n" in summary and summary.endswith("0 passed, 2 failed, 3 skipped\n")


def test_a_failed_step_is_shown_and_the_next_one_runs(run, tmp_path):
    outcome = run("echo the $((6 * 7)) cause; false | cat", f"touch {tmp_path}/ran")
    assert outcome.verdict is Verdict.FAILED and "the 42 cause" in outcome.reason and (tmp_path / "ran").exists()


@pytest.mark.parametrize(("step", "elsewhere", "in_ci"), [
    ("echo 'left out: there is no go'; exit 77", Verdict.LEFT_OUT, Verdict.FAILED),
    ("exit 77", Verdict.LEFT_OUT, Verdict.FAILED),
    ("echo 'left out: defaults, since port 8081 is taken here'", Verdict.PASSED, Verdict.FAILED),
    (f"echo 'left out: there is no {SHARED}/cases'; exit 77", Verdict.LEFT_OUT, Verdict.LEFT_OUT),
])
def test_ci_leaves_out_nothing_but_the_shared_data(run, step, elsewhere, in_ci):
    assert (run(step).verdict, run(step, is_ci=True).verdict) == (elsewhere, in_ci)


def test_a_stage_that_hangs_is_ended_with_its_processes(run, tmp_path):
    outcome = run(f"setsid sleep 600 & echo $! >{tmp_path}/pid; wait", f"touch {tmp_path}/ran", limit=2)
    assert outcome.verdict is Verdict.FAILED and "has not ended after 2 s" in outcome.reason and not (tmp_path / "ran").exists()
    state = ["ps", "-o", "stat=", "-p", (tmp_path / "pid").read_text().strip()]
    deadline = time.monotonic() + 60
    while subprocess.run(state, capture_output=True, text=True).stdout.strip()[:1] not in ("", "Z"):
        assert time.monotonic() < deadline
        time.sleep(0.1)


@pytest.mark.parametrize(("size", "seconds"), [(Size.DEFAULT, 1), (Size.LONG, 3)])
def test_a_simulation_gets_its_longer_limit_only_at_full_size(tmp_path, size, seconds):
    stage = Stage("one", ["sleep 600"], limit_factor=3).sized(size)
    outcome = Executor(tmp_path, 1, is_ci=False).run(stage, os.environ, os.environ)
    assert f"has not ended after {seconds} s" in outcome.reason and outcome.seconds >= seconds


def test_the_table_names_only_what_exists():
    earlier = []
    for stage in STAGES:
        assert stage.name not in earlier and set(stage.needs) <= set(earlier) and set(stage.tools) <= tools.TOOLS.keys(), stage.name
        earlier.append(stage.name)
        for path in re.findall(r"(?<![\w/])tests/[\w/.-]+", " ".join([*stage.steps, *stage.sample, *stage.long])):
            assert (ROOT / path).exists(), path


def test_each_alias_selects_its_stage():
    listed = subprocess.check_output([ROOT / "tests/run", "--list", *ALIASES], text=True).split()
    assert set(ALIASES.values()) <= set(listed)
    assert not ALIASES.keys() & {stage.name for stage in STAGES}


def test_a_pipe_gets_the_start_and_the_end_of_each_stage_and_a_summary(tmp_path, capsys):
    report = Report(tmp_path)
    report.print_start(Stage("one"))
    assert capsys.readouterr().out.split()[1:] == ["one", "started"]
    failure = Outcome(Verdict.FAILED, 3, 2, "the cause")
    report.print_end(Stage("one"), failure)
    assert "FAILED after 3 s" in capsys.readouterr().out
    report.print_summary({"one": failure, "two": Outcome(Verdict.PASSED)}, [])
    summary = capsys.readouterr().out
    assert "the cause" in summary and summary.endswith("These stages failed: one\n1 passed, 1 failed\n")


@needs_git
def test_the_map_names_each_folder_and_stage():
    page = (ROOT / "tests/README.md").read_text()
    paths = subprocess.check_output(["git", "ls-files"], cwd=ROOT / "tests", text=True).splitlines()
    names = {path.split("/")[0] + "/" for path in paths if "/" in path} | {stage.name for stage in STAGES}
    assert [name for name in names if f"`{name}`" not in page] == []


def test_the_default_run_has_each_simulation_and_needs_only_rust_git_and_python():
    stages = plan(STAGES, Size.DEFAULT, [])
    steps = " ".join(step for stage in stages for step in stage.steps)
    assert [package for package in rust.SIMULATIONS if f" {package}/it " not in steps] == []
    assert all(tool.startswith(("python", "git", "rustfmt", "linux")) for stage in stages for tool in stage.tools)


def test_ci_has_each_stage_that_is_not_only_long():
    in_ci = {stage.name for size in (Size.DEFAULT, Size.REST) for stage in plan(STAGES, size, [])}
    assert in_ci == {stage.name for stage in STAGES if stage.steps or stage.sample}


def test_cargo_run_at_the_root_has_one_default_program():
    # With a second default in any member, Cargo refuses the README's first command.
    packages = [tomllib.loads((ROOT / member / "Cargo.toml").read_text())["package"] for member in MEMBERS]
    assert [package["default-run"] for package in packages if "default-run" in package] == ["registrar"]


@pytest.mark.parametrize("parts", [1, 2, 7, 200])
def test_the_parts_have_each_stage_once(parts):
    names = [stage.name for stage in STAGES]
    assert sorted(name for number in range(1, parts + 1) for name in part_of(names, number, parts)) == sorted(names)


def test_a_stage_has_passed_only_on_the_tree_that_it_saw(tmp_path):
    root, logs = tmp_path / "root", tmp_path / "logs"
    subprocess.run(["git", "init", "--quiet", root], check=True)
    (root / "code").write_text("first")
    record = Record(root, logs)
    for stage, has_passed in [("good", True), ("flaky", True), ("flaky", False), ("bad", False)]:
        record.note(stage, has_passed)
    (root / "code").write_text("second")
    record.note("during a change", True)
    assert Record(root, logs).passed() == set()
    (root / "code").write_text("first")
    assert Record(root, logs).passed() == {"good"}
    assert narrowing({"REGISTRAR_CASES": "rg-", "REGISTRAR_SHARED": "x", "CI": "true"}) == ["REGISTRAR_CASES"]


def test_each_exempt_file_exists():
    lines = (ROOT / "tests/lint/exempt.txt").read_text().splitlines()
    assert [name for name in lines if not name.startswith("#") and not (ROOT / name).is_file()] == []


@needs_git
def test_new_files_are_linted_and_old_ones_are_not():
    assert "tests/runner/lint.py" in lint.files("python") and "tests/tidy/tidy.py" not in lint.files("python")
    assert "tests/run" in lint.files("shell") and "infra/release/program.sh" not in lint.files("shell")
    assert "tests/lint/eslint.config.mjs" in lint.files("javascript")
    assert lint.is_test("tests/integration/conftest.py") and not lint.is_test("infra/new.py") and not lint.is_test("tests/runner/lint.py")


def test_a_download_with_another_checksum_is_refused(tmp_path):
    folder, pins = tmp_path / "jars", tmp_path / "jars.sha256"
    folder.mkdir()
    (folder / "a.jar").write_text("first")
    pins.write_bytes(subprocess.check_output(["sha256sum", "a.jar"], cwd=folder))
    tools.check_sums(folder, pins)
    (folder / "a.jar").write_text("second")
    with pytest.raises(tools.Unpinned, match=r"a\.jar"):
        tools.check_sums(folder, pins)


def test_a_stage_is_judged_although_another_run_has_removed_its_log(run, tmp_path):
    outcome = run("echo first", f"rm {tmp_path}/one.log; echo second; false")
    assert outcome.verdict is Verdict.FAILED
    assert "second" in outcome.reason and "first" not in outcome.reason
