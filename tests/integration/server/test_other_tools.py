"""What other people's programs rely on when a version is disabled, and when `serve` replaces Confluent's image."""
import pytest

from serve.http_client import Http


def test_disabling_warns_and_our_own_commands_still_see_the_version(online, serve, registrar):
    http = Http(online.url)
    http.post("/subjects/part/versions", {"schema": '{"type":"fixed","name":"Part","size":1}'})
    whole = {"schema": '["null","Part"]', "references": [{"name": "Part", "subject": "part", "version": 1}]}
    assert http.post("/subjects/whole/versions", whole).json["id"] == 2
    assert online("state", "whole@1", "--set", "deprecated").stderr == ""
    warning = online("state", "whole@1", "--set", "disabled").stderr
    assert "Spring Cloud Stream" in warning and "--set deprecated" in warning
    assert http.get("/schemas/ids/2/versions").json == []
    assert "whole" in online("locate", "--id", 2).stdout
    assert online("verify").returncode == 0
    copy = serve().url
    assert registrar("import", "--from", online.url, "--url", copy).returncode == 0
    assert Http(copy).get("/subjects/whole/versions/1/state").json["state"] == "DISABLED"


@pytest.mark.parametrize(("variable", "is_printed"), [("HOST_NAME", True), ("KAFKASTORE_BOOTSTRAP_SERVERS", True), ("URL", False)])
def test_confluents_ready_line_follows_ours_if_a_setting_of_its_server_is_given(serve, variable, is_printed):
    server = serve(env={f"SCHEMA_REGISTRY_{variable}": "unused"})
    assert server.stop() == 0
    assert server.rest_of_stdout() == ("Server started, listening for requests...\n" if is_printed else "")
