"""The repository follows its own rules."""
import pytest


@pytest.mark.reads_docs
@pytest.mark.needs("git-checkout")
def test_repository_rules(script):
    script("tidy/tidy.py", installs=True)
