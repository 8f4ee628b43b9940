"""The program and the functions over ministack, a second imitation of DynamoDB."""
import pytest

from runner.environment import is_long

pytestmark = pytest.mark.needs("linux", "python-ministack")


@pytest.mark.parametrize("path", [
    *(f"conformance/ministack/{name}.py" for name in ("races", "large", "start", "kills")),
    "lambda/functions.py",
    pytest.param("conformance/ministack/access_matrix.py", marks=pytest.mark.long),
])
def test_script(script, path):
    script(path, python="ministack")


def test_the_cases_and_the_tests_of_the_store(script):
    script("conformance/ministack/run.py", *([] if is_long() else ["--sample"]), python="ministack")
