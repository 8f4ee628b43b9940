"""Other people's parsers read the metrics and traces."""
import pytest


@pytest.mark.parametrize("path", ["metrics/scrape.py", "metrics/traces.py", "metrics/census.py"])
def test_script(script, path):
    script(path)


@pytest.mark.needs("python-ministack")
def test_the_metrics_of_the_functions(script):
    script("metrics/functions.py", python="ministack")
