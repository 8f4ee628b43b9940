"""No command, flag, variable, route, error code or template parameter of a release has disappeared."""
import re

import pytest

from released import surface
from serve.http_client import Http
from serve.paths import ROOT
from serve.process import binary


def assert_kept(names, *kinds):
    for kind in kinds:
        assert surface.released(kind), f"surface.txt has no {kind}"
    assert sorted(surface.released(*kinds) - set(names)) == []


def test_commands_and_flags():
    assert_kept(surface.commands(binary()), "command", "flag", "property")


def test_variables():
    assert_kept([*surface.variables(ROOT), *surface.commands(binary())], "variable")


def test_routes_their_parameters_and_error_codes(serve):
    assert_kept(surface.api(Http(serve().url).get("/openapi.json").body.decode()), "route", "query", "error")


def test_parameters_and_outputs_of_templates():
    assert_kept(surface.templates(ROOT), "parameter", "output")


def test_a_name_that_disappears_is_noticed():
    with pytest.raises(AssertionError, match="TableName"):
        assert_kept((name for name in surface.templates(ROOT) if not name.endswith(" TableName")), "parameter")


def test_the_version_names_the_commit_and_the_formats_that_are_written(serve, registrar, tmp_path):
    server = serve("--data", tmp_path / "data")
    served = Http(server.url).get("/v1/metadata/version").json
    folder_format = (tmp_path / "data/format").read_text().split()[1]
    commit = "" if served["commitId"] == "Unknown" else f"commit {served['commitId']}, "
    start = f"registrar {served['version']} ({commit}folder format {folder_format}, table layout "
    assert re.fullmatch(re.escape(start) + r"\d+\)\n", registrar("--version").stdout)
    assert registrar("-V").stdout == f"registrar {served['version']}\n"
