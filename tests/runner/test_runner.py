"""`tests/run` in a small repository: what a run has, what it prints, and when it fails."""
import shutil
import subprocess
import sys
import time

import pytest

from runner.plugin.needs import NEEDS_ROOT

SIZES = """
    import pytest
    def test_usual(): pass
    @pytest.mark.long
    def test_large(): pass
"""


def one_command(repository, text, arguments=""):
    repository.write("tests/cli/test_scripts.py", f"def test_one(command): command('sh', '-c', {text!r}{arguments})")


@pytest.mark.parametrize(("words", "tests"), [
    ("", "rust cli"),
    ("--rest", "usual"),
    ("--long", "rust usual large cli"),
    ("clients", "usual"),
    ("--long clients", "usual large"),
    ("clients -k large", "large"),
    ("rust tests/cli", "rust cli"),
])
def test_a_run_has_the_tests_of_its_kind(repository, words, tests):
    repository.write("tests/rust/test_programs.py", "def test_rust(): pass")
    repository.write("tests/cli/test_scripts.py", "def test_cli(): pass")
    repository.write("tests/sso/test_sizes.py", SIZES)

    done = repository.run(*words.split())
    assert (done.returncode, list(repository.outcomes())) == (0, [f"test_{name}" for name in tests.split()]), done.stdout
    assert done.stdout.endswith(f"\n{len(tests.split())} passed, 0 failed\n")


def test_a_run_shows_its_progress_and_its_failures_and_names_what_it_leaves_out(repository):
    repository.write("tests/cli/test_scripts.py", """
        def test_bad(command): command("sh", "-c", "echo the $((6 * 7)) cause; false")
        def test_later(command): command("echo", "proof: 3 seeds")
        def test_without_tool(command): command("sh", "-c", "echo 'left out: the cure'; exit 77")
    """)

    done = repository.run(workers=2)
    assert done.returncode == 1 and done.stdout.endswith("\n1 passed, 1 failed, 1 skipped\n"), done.stdout
    for part in ("% cli/test_scripts.py::test_later: 1 passed, 0 failed", "the 42 cause", "the cure\n  in tests/cli/test_scripts.py (1)", "--rest"):
        assert part in done.stdout
    assert (repository.root / "target/test-logs/coverage").read_text() == "3 seeds\n"


@pytest.mark.parametrize(("file", "text", "failure"), [
    ("target/broken", "", "the build"),
    ("tests/cli/test_other.py", "import absent", "pytest"),
    ("tests/cli/test_scripts.py", "", "the selection"),
])
def test_a_failure_outside_the_tests_fails_the_run(repository, file, text, failure):
    one_command(repository, "true")
    repository.write(file, text)
    done = repository.run()
    assert done.returncode == 1 and f"Failed: {failure}" in done.stdout and done.stdout.endswith(" 1 failed\n"), done.stdout


@pytest.mark.parametrize(("summaries", "status", "count"), [
    ([(40, 0, 0), (0, 0, 0), (2, 0, 1)], 0, "42 passed, 0 failed, 1 skipped"),
    ([(40, 2, 0)], 101, "40 passed, 2 failed"),
    ([(40, 0, 0)], 101, "40 passed, 1 failed"),
    ([(0, 0, 0)], 0, "0 passed, 0 failed"),
    ([], 0, "1 passed, 0 failed"),
    ([], 101, "0 passed, 1 failed"),
])
def test_each_test_of_a_rust_program_is_counted(repository, summaries, status, count):
    lines = "".join(f"echo 'test result: ok. {one[0]} passed; {one[1]} failed; {one[2]} ignored; 0 measured'; " for one in summaries)
    one_command(repository, f"{lines}exit {status}", ", runs_rust_tests=True")
    done = repository.run(workers=1)
    assert done.returncode == int(status != 0) and done.stdout.endswith(f"\n{count}\n"), done.stdout


def test_a_test_that_ends_its_worker_fails(repository):
    repository.write("tests/cli/test_scripts.py", "import os\ndef test_crash(): os._exit(0)\ndef test_later(): pass")
    done = repository.run(workers=1)
    assert (done.returncode, repository.outcomes()) == (1, {"test_crash": "failed"})
    assert "crashed" in done.stdout and "Failed:" not in done.stdout and done.stdout.endswith("\n0 passed, 1 failed\n"), done.stdout


@pytest.mark.parametrize("word", ["races", "tests/absent", "cli"])
def test_an_unknown_name_gets_the_suites(repository, word):
    done = repository.run(word)
    assert done.returncode == 2 and "the suites are: rust lint" in done.stdout


@pytest.mark.parametrize(("is_ci", "expected"), [
    (False, "skipped skipped passed skipped skipped skipped"),
    (True, "failed failed failed failed skipped skipped"),
])
def test_ci_leaves_out_nothing_but_the_shared_data_and_what_needs_root(repository, is_ci, expected):
    shutil.rmtree(repository.root / ".git")
    repository.write("tests/cli/test_scripts.py", f"""
        import os, pytest
        def test_tool(command): command("sh", "-c", "echo 'left out: there is no go'; exit 77")
        def test_status(command): command("sh", "-c", "exit 77")
        def test_part(command): command("echo", "left out: defaults, since port 8081 is taken here")
        @pytest.mark.needs("git-checkout")
        def test_git(): pass
        def test_data(): pytest.skip("left out: there is no " + os.environ["REGISTRAR_SHARED"])
        def test_root(): pytest.skip({NEEDS_ROOT!r})
    """)

    done = repository.run(**({"CI": "true"} if is_ci else {}))
    assert (done.returncode, " ".join(repository.outcomes().values())) == (int(is_ci), expected)
    assert "port 8081" in done.stdout and "no Git checkout" in done.stdout


def has_ended(pid_file):
    state = ["ps", "-o", "stat=", "-p", pid_file.read_text().strip()]
    deadline = time.monotonic() + 60
    while subprocess.run(state, capture_output=True, text=True).stdout.strip()[:1] not in ("", "Z"):
        if time.monotonic() > deadline:
            return False
        time.sleep(0.1)
    return True


def test_a_test_that_hangs_is_ended_with_its_processes(repository, tmp_path):
    """The command itself sends the time limit's signal, because a short limit could pass before it has started."""
    until_pytest_waits = "until ps -o stat= -p $PPID | grep -q '[SI]'; do sleep 0.1; done"
    one_command(repository, f"setsid sleep 600 & echo $! >{tmp_path}/pid; {until_pytest_waits}; kill -ALRM $PPID; wait")
    done = repository.run(workers=1)
    assert done.returncode == 1 and "Timeout" in done.stdout and has_ended(tmp_path / "pid")


def test_a_run_that_is_stopped_ends_its_processes(repository, tmp_path):
    one_command(repository, f"setsid sleep 600 & echo $! >{tmp_path}/new; mv {tmp_path}/new {tmp_path}/pid; wait")
    with subprocess.Popen([repository.root / "tests/run", "-n1"], env=repository.env(), stdout=subprocess.DEVNULL) as run:
        while not (tmp_path / "pid").exists():
            assert run.poll() is None
            time.sleep(0.1)
        run.terminate()
    assert has_ended(tmp_path / "pid")


def test_a_command_is_judged_although_another_run_has_removed_its_log(repository):
    one_command(repository, "rm target/test-logs/*.log; echo the $((6 * 7)) cause; false")
    assert "the 42 cause" in repository.run().stdout


def test_a_named_program_is_tested_without_a_build(repository):
    one_command(repository, f'[ "$REGISTRAR_BIN" = {repository.root}/mine ]')
    assert repository.run("tests/cli", REGISTRAR_BIN="mine").returncode == 0
    assert repository.cargo_commands() == []


@pytest.mark.parametrize("workers", ["-n0", "-n1"])
def test_plain_pytest_isolates_a_test_but_not_an_installer(repository, workers):
    repository.write("tests/cli/test_scripts.py", """
        import os
        AT_IMPORT = os.environ.get("SCHEMA_REGISTRY_URL")
        def test_one(command):
            shown = ["sh", "-c", "echo $SCHEMA_REGISTRY_URL $HTTPS_PROXY $REGISTRAR_BIN"]
            program = os.path.abspath("target/programs/registrar")
            assert (AT_IMPORT, command(*shown), command(*shown, installs=True)) == (None, f"{program}\\n", f"proxy {program}\\n")
    """)
    env = repository.env(SCHEMA_REGISTRY_URL="real", HTTPS_PROXY="proxy")
    done = subprocess.run([sys.executable, "-m", "pytest", workers, "tests/cli"], cwd=repository.root, env=env, capture_output=True, text=True)
    assert done.returncode == 0 and "1 passed" in done.stdout, done.stdout


@pytest.mark.parametrize(("variables", "option"), [({}, "--config"), ({"REGISTRAR_OPTIMIZE": "0"}, "--locked")])
def test_the_build_is_optimized_unless_the_switch_is_off(repository, variables, option):
    one_command(repository, "true")
    assert repository.run(**variables).returncode == 0
    assert repository.cargo_commands() == ["build", option]
