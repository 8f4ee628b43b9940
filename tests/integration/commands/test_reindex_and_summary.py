"""What `verify --reindex` and `summary` print."""
from serve.http_client import Http
from serve.process import Serve


def test_reindex_writes_the_hints_of_a_time_without_search(registrar, tmp_path):
    with Serve("--listen", "127.0.0.1:0", "--data", str(tmp_path / "data"), env={"REGISTRAR_SEARCH": "false"}) as server:
        assert Http(server.url).post("/subjects/s/versions", {"schema": '"int"'}).status == 200

    def verify(*flags):
        done = registrar("verify", "--data", "data", *flags)
        assert done.returncode == 0, done.stderr
        return done.stdout + done.stderr

    assert "search hints: 1 missing, 0 stale; --reindex corrects them" in verify()
    assert "search hints: 1 written or removed" in verify("--reindex")
    assert "search hints" not in verify()


def test_summary_lists_the_versions_by_state(online):
    for version, (schema, state) in enumerate([('"int"', "deprecated"), ('"long"', "disabled")], 1):
        assert Http(online.url).post("/subjects/s/versions", {"schema": schema}).status == 200
        assert online("state", "s", "--version", version, "--set", state).returncode == 0
    rows = {" ".join(line.split()) for line in online("summary", "s").stdout.splitlines()}
    assert rows >= {"versions 1,2", "deprecatedVersions 1", "disabledVersions 2", "deletedVersions -"}
