"""Confluent's Python client and the community's work unchanged."""
import pytest

NAMES = ["confluent", "community", "protobuf", "json_schema", "rules", "messages", "encryption"]


@pytest.mark.parametrize("path", [f"clients/python/{name}.py" for name in NAMES])
def test_script(script, path):
    script(path)


def test_the_snippet_of_the_manual(script):
    script("clients/snippets.py", "python")
