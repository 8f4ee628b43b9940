"""What a release has stored opens whole, and is answered as that release answered it (`tests/released`)."""
import json

import pytest

from released import archive, contents
from released.archive import Recorder, shortened
from released.comparing import VARIES, VARIES_AFTER_IMPORT, differences

RELEASES = sorted(path.name.removesuffix(".tar.xz") for path in archive.FOLDER.glob("*.tar.xz"))
SINCE_0_3 = [release for release in RELEASES if release not in archive.BEFORE_0_3]
NUMBERS = {release: [int(part) for part in release.split(".")] if "." in release else [0] for release in RELEASES}
LATEST = max(RELEASES, key=NUMBERS.get)
# A table loads slowly, so only a long run has those of the other releases.
ONE_OF_EACH_LAYOUT = {"7d27e7c", "f71c3dc", "0.3.0", LATEST}
# Wrong responses of the releases before 0.13.0, with the right ones. Each has its line in the changelog.
CORRECTIONS = {
    "GET /contexts/.staging/schemas/ids/1?subject=orders": {"status": 200, "body": {"schema": '"long"'}},
    "GET /x/explain?action=deleteSubject&resource=orders-value&principal=key:ci": {"status": 200, "body": {
        "principal": "key:ci", "groups": ["key:shop"], "roles": ["developer=orders-*", "viewer"], "allowed": False,
        "reasons": ["The role developer=orders-* permits it.", "The policy table/policy0 forbids it."]}},
}


def assert_answers_as_recorded(url, record, varies=VARIES):
    registry, wrong = Recorder(url, record["key"]), []
    for exchange in record["exchanges"]:
        method, path, _ = exchange["request"]
        now = shortened(registry.ask(exchange["request"]))
        own = {"guid"} if varies is VARIES_AFTER_IMPORT and path.startswith("/associations") else set()
        wrong += differences(exchange["response"], now, varies | own, f"{method} {path} ")
    assert len(record["exchanges"]) > 150
    assert not wrong, "\n".join(wrong)
    return registry


def assert_goes_on(registry):
    """Old contents keep their ids, new ones get unused ids, and search and counts know the old data."""
    assert registry.must(contents.register("new", contents.avro("Address", ("city", "string"))))["id"] == registry.must(
        ("GET", "/subjects/address/versions/1", None))["id"]
    assert registry.must(contents.register("newer", contents.avro("Newer")))["id"] > 1000
    found = {version["subject"] for version in registry.must(("GET", "/search?q=email", None))}
    assert found == {"orders-value", "payments-value", "users-value", "tagged"}


@pytest.fixture
def open_data(serve, tmp_path):
    key_file = tmp_path / "keys"
    key_file.write_text(contents.METADATA_KEY)
    key_file.chmod(0o600)
    # The releases have answered with this default, under which the recorded key learns the highest id.
    settings = contents.SETTINGS | {"REGISTRAR_IDS_BY": "context"}
    return lambda *place, **env: serve("--key-file", key_file, *place, env=settings | env)


def unpacked(release, name, tmp_path):
    folder = archive.unpack(release, tmp_path / release)
    record = json.loads((folder / f"{name}.json").read_text())
    if NUMBERS[release] < [0, 13]:
        for exchange in record["exchanges"]:
            exchange["response"] = CORRECTIONS.get(" ".join(exchange["request"][:2]), exchange["response"])
    return folder, record


def test_each_release_has_its_archive():
    assert {*archive.BEFORE_0_14, "0.14.0"} <= set(RELEASES)


@pytest.mark.parametrize("release", RELEASES)
def test_folder(release, open_data, registrar, tmp_path):
    folder, record = unpacked(release, "folder", tmp_path)
    server = open_data("--data", folder / "folder")
    assert_goes_on(assert_answers_as_recorded(server.url, record))
    assert server.stop() == 0
    verified = registrar("verify", "--data", folder / "folder", "--key-file", tmp_path / "keys")
    assert verified.returncode == 0, verified


@pytest.mark.parametrize("release", [pytest.param(name, marks=[] if name in ONE_OF_EACH_LAYOUT else pytest.mark.long) for name in RELEASES])
def test_table(release, open_data, registrar, dynamodb, tmp_path):
    folder, record = unpacked(release, "table", tmp_path)
    place = ("--table", f"released-{release}", "--endpoint", dynamodb)
    archive.load_table(dynamodb, place[1], (folder / "table.jsonl").read_text())
    upgraded = registrar("upgrade", *place, env={"REGISTRAR_KEY_FILE": str(tmp_path / "keys")})
    assert upgraded.returncode == 0, upgraded
    assert_goes_on(assert_answers_as_recorded(open_data(*place).url, record))


@pytest.mark.parametrize("release", [release for release in RELEASES if release != "7d27e7c"])
def test_bundle(release, open_data, registrar, tmp_path):
    folder, record = unpacked(release, "bundle", tmp_path)
    url = open_data().url
    imported = registrar("import", "--from-bundle", folder / "bundle.jsonl", "--url", url)
    assert imported.returncode == 0, imported
    assert_answers_as_recorded(url, record, VARIES_AFTER_IMPORT)


@pytest.mark.parametrize("release", SINCE_0_3)
def test_usage(release, open_data, tmp_path):
    """Usage changes by reading, so it is not among the recorded responses."""
    folder, record = unpacked(release, "folder", tmp_path)
    registry = Recorder(open_data("--data", folder / "folder", REGISTRAR_USAGE="true").url, record["key"])
    (version,) = registry.must(("GET", "/x/usage?subject=address", None))["versions"]
    day = 24 * 60 * 60 * 1000
    # The older releases recorded no subject, and another subject has the same schema.
    shared = {"shared": True} if release in archive.BEFORE_0_14 else {}
    assert {"principal": "key:ann", "kind": "write", "lastDay": version["ts"] // day * day} | shared in version["users"]


@pytest.mark.parametrize("release", SINCE_0_3)
def test_complete_backup(release, open_data, registrar, tmp_path):
    folder, record = unpacked(release, "folder", tmp_path)
    made = registrar("keys", "create", "--data", "new", "--principal", "restorer", "--role", "administrator", "--output", "json")
    url = open_data("--data", tmp_path / "new").url
    imported = registrar("import", "--complete", "--from-bundle", folder / "complete.jsonl", "--url", url,
                         env={"REGISTRAR_API_KEY": json.loads(made.stdout)["key"]})
    assert imported.returncode == 0, imported
    # A backup lacks the first four, and the target has a key of its own.
    others = ("/x/audit", "/x/changes", "/x/webhooks", "/exporters", "/x/keys")
    record["exchanges"] = [one for one in record["exchanges"] if not one["request"][1].startswith(others)]
    assert_answers_as_recorded(url, record, VARIES | {"maxId"})


def test_drafts_of_0_3_are_listed_or_said_to_be_missing(open_data, registrar, dynamodb, tmp_path):
    def listed(url, record):
        done = registrar("drafts", "list", "--json", "--url", url, env={"REGISTRAR_API_KEY": record["key"]})
        return [draft["subject"] for draft in json.loads(done.stdout)], "registrar upgrade" in done.stderr

    folder, record = unpacked("0.3.0", "folder", tmp_path)
    verified = registrar("verify", "--data", folder / "folder", "--key-file", tmp_path / "keys")
    assert verified.returncode == 0 and "index of drafts: 2 subjects" in verified.stdout
    assert listed(open_data("--data", folder / "folder").url, record) == (["aging", "only-a-draft"], False)

    record = json.loads((folder / "table.json").read_text())
    place = ("--table", "released-drafts", "--endpoint", dynamodb)
    archive.load_table(dynamodb, place[1], (folder / "table.jsonl").read_text())
    url = open_data(*place).url
    assert listed(url, record) == ([], True)
    assert registrar("upgrade", *place).returncode == 0
    assert listed(url, record) == (["aging", "only-a-draft"], False)


def test_added_members_pass_and_nothing_else():
    old = {"a": [1, {"b": 2}], "ts": 1}
    assert list(differences(old, {"a": [1, {"b": 2, "c": 3}], "d": 4}, {"ts"})) == []
    for changed in ([1, {}], [1, {"b": 3}], [1], [1, {"b": 2}, 3], [True, {"b": 2}], None):
        assert list(differences(old, {"a": changed}, {"ts"}))
