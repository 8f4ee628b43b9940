"""The public libraries can be used outside this workspace."""
import pytest

from runner.places import TARGET

pytestmark = [pytest.mark.long, pytest.mark.timeout(0)]


def test_the_libraries_build_alone(command):
    """The rest of the workspace gives their dependencies more features than a user's build has."""
    libraries = ["--locked", "--quiet", "-p", "registrar-formats", "-p", "registrar-codecs"]
    command("cargo", "check", *libraries, installs=True)
    command("cargo", "doc", "--no-deps", *libraries, env={"RUSTDOCFLAGS": "-D warnings"}, installs=True)


@pytest.mark.parametrize("path", ["install/library_example.py", "install/serializers_example.py"])
def test_example(script, path):
    script(path, TARGET / "library-example", installs=True)
