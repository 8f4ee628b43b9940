"""The server's responses to the cases of public bug reports, and to requests that are generated from its OpenAPI document."""
import pytest

from runner.places import SHARED


@pytest.mark.skipif(not (SHARED / "cases").is_dir(), reason=f"left out: there is no {SHARED}/cases")
def test_bug_reports(script):
    script("conformance/shared_cases.py")


@pytest.mark.long
def test_openapi(script):
    script("conformance/openapi.py")
