"""What other registries send and registrar does not know reaches `--output json` and exports."""
import json
from urllib.parse import urlsplit

import pytest

from serve.stub import Response

METADATA = {"labels": {"team": "a"}, "properties": {"owner": "ann", "unset": None}}
RULES = {"laterRules": [{"disabled": False, "kind": "CONDITION", "mode": "WRITE", "name": "r", "priority": 3}]}
VERSION = {"x": [1], "ts": "today", "subject": "a", "version": 1, "id": 7, "schema": '"int"', "metadata": METADATA, "ruleSet": RULES}
ANSWERS = {"/subjects": ["a"], "/subjects/a/versions": [1], "/subjects/a/versions/1": VERSION, "/subjects/a": VERSION}


@pytest.fixture
def url(stub):
    def answer(request):
        found = ANSWERS.get(urlsplit(request.path).path)
        return Response(found) if found else Response({"error_code": 404}, 404)

    return stub(answer).url


@pytest.mark.parametrize("command", ["get a --version 1", "lookup a - --type avro"])
def test_json_output_has_every_member_in_its_order(registrar, url, command):
    done = registrar(*command.split(), "--url", url, "--output", "json", input='"int"')
    assert done.returncode == 0, done.stderr
    assert list(json.loads(done.stdout).items()) == list(VERSION.items())


def test_an_export_has_unknown_members_of_metadata_and_rules(registrar, url, tmp_path):
    done = registrar("export", "--folder", "out", "--url", url)
    assert done.returncode == 0, done.stderr
    assert json.loads((tmp_path / "out/a/subject.json").read_text())["versions"] == {"1": {"id": 7, "metadata": METADATA, "ruleSet": RULES}}
