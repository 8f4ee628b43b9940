"""Counts and search over DynamoDB: exact after a kill, and after an earlier release as soon as `registrar upgrade` has run."""
import json

import pytest

from released import archive, contents
from serve.derived import wrong_counts, wrong_search
from serve.http_client import Http


def test_a_killed_server_loses_no_count(serve, dynamodb):
    place = ("--table", "killed", "--endpoint", dynamodb, "--create-table")
    server = serve(*place)
    for number in range(5):
        schema = json.dumps({"type": "record", "name": f"R{number}", "fields": []})
        assert Http(server.url).post(f"/subjects/s{number}/versions", {"schema": schema}).status == 200
    server.kill()
    wire = Http(serve(*place).url)
    assert (wire.get("/stats").json["subjects"], wrong_counts(wire), wrong_search(wire)) == (5, [], [])


@pytest.mark.parametrize("was_upgraded", [False, pytest.param(True, marks=pytest.mark.long)])
def test_a_table_of_the_last_release_says_so_until_it_is_rebuilt(was_upgraded, serve, registrar, dynamodb, tmp_path):
    items = [json.loads(line) for line in (archive.unpack("f71c3dc", tmp_path) / "table.jsonl").read_text().splitlines()]
    if was_upgraded:
        # That release gives a table of layout 1 neither hints nor counts.
        items = [{name: value for name, value in item.items() if name not in ("cs", "ty")}
                 for item in items if "/T/" not in item["pk"]["S"] and not item["pk"]["S"].startswith("CNT/")]
    place = ("--table", f"last-release-{was_upgraded}", "--endpoint", dynamodb)
    archive.load_table(dynamodb, place[1], "\n".join(map(json.dumps, items)))
    key_file = tmp_path / "keys"
    key_file.write_text(contents.METADATA_KEY)
    key_file.chmod(0o600)
    wire = Http(serve(*place, "--key-file", key_file, "--access", "anonymous").url)
    assert (wire.get("/stats").json["needsRecount"], wrong_search(wire)) == (True, [])
    upgraded = registrar("upgrade", *place)
    assert upgraded.returncode == 0, upgraded
    assert (wrong_counts(wire), wrong_search(wire)) == ([], [])
    verified = registrar("verify", *place, "--key-file", key_file, "--output", "json")
    assert json.loads(verified.stdout)["searchHints"]["missing"] == 0
