"""The functions run as `sam build` has packed them."""
import pytest

from runner.places import TARGET


@pytest.mark.needs("sam-build")
def test_the_packed_functions_run(script):
    script("lambda/watch.py")


@pytest.mark.long
@pytest.mark.timeout(0)
@pytest.mark.needs("arm64")
def test_the_write_function_runs_on_arm64(command, script):
    """It is built as a user builds it: optimized, with zig as the C compiler. It shares nothing with the other builds."""
    packed = TARGET / "sam-arm64"
    command("env", "-u", "CARGO_LAMBDA_GLOBAL", "sam", "build", "WriteFunction", "--build-dir", packed,
            env={"CARGO_TARGET_DIR": str(TARGET / "arm64")}, installs=True)
    script("lambda/arm64.py", packed / "WriteFunction/bootstrap")
