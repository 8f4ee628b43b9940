"""What an import could lose without a word, and what could keep it from ending."""
import json
from pathlib import Path

import pytest
from registries import STATE, Command, record, referrer, run
from test_odd_input import stored
from test_real_dumps import karapace, reversed_keys
from test_topic_dump import dump, key, schema

KEKS = "/dek-registry/v1/keks"
RULES = {"domainRules": [{"name": "e", "kind": "TRANSFORM", "type": "ENCRYPT", "mode": "WRITEREAD", "params": {"encrypt.kek.name": "k"}}]}
A, B = record("R", "a"), record("R", "a", "b")


def encrypt(registry, subject, **of_kek):
    registry.must("POST", KEKS, {"name": "k", "kmsType": "local-kms", "kmsKeyId": "id", **of_kek})
    registry.register(subject, A, ruleSet=RULES)
    registry.must("POST", f"{KEKS}/k/deks/{subject}", {} if of_kek else {"encryptedKeyMaterial": "YQ=="})


@pytest.fixture
def sharing(start):
    source = start(REGISTRAR_LOCAL_KMS_SECRET="only for this test")
    encrypt(source, "s", shared=True)
    return source


def test_a_refused_dek_of_the_subject_with_the_highest_id_lets_the_import_end(sharing, start):
    target = start(REGISTRAR_LOCAL_KMS_SECRET="another one than the source has")
    assert run("import", target, "--from", sharing.url, status=3).kinds("differences") == {("s", "dek")}
    assert target.mode("s") is None and not STATE.exists() and target.register("new", B) == 2


def test_a_shared_kek_that_the_target_cannot_use_is_reported(sharing, start):
    assert "the KEK k is shared" in run("import", start(), "--from", sharing.url).notes
    assert "is shared" not in run("import", start(REGISTRAR_LOCAL_KMS_SECRET="only for this test"), "--from", sharing.url).notes


@pytest.mark.parametrize("words", [("--only", "new"), ("--skip", "old")])
def test_the_kek_of_a_rule_is_copied_before_its_first_dek(source, target, words):
    encrypt(source, "old")
    source.register("new", B, ruleSet=RULES)
    run("export", source, "--bundle", "bundle")
    run("import", target, "--from-bundle", "bundle", *words)
    assert (target.must("GET", KEKS), target.must("GET", KEKS + "/k/deks")) == (["k"], [])


@pytest.mark.parametrize("words", [("--only", "user"), ("--rename", "holder=moved")])
def test_a_subject_finds_the_deks_that_another_holds(source, target, words):
    encrypt(source, "holder")
    source.register("user", B)
    source.configure("user", aliasForDeks="holder")
    run("import", target, "--from", source.url, *words)
    assert target.must("GET", KEKS + "/k/deks/user")["encryptedKeyMaterial"] == "YQ=="


def test_a_part_has_the_subject_of_its_alias_and_counts_what_it_inherited(source, target):
    source.register(":.c:real", A)
    source.register(":.c:other", B)
    source.configure(":.c:nickname", alias="real")
    source.configure(":.c:", normalize=True)
    ended = run("import", target, "--from", source.url, "--only", ":.c:nickname")
    assert target.must("GET", "/subjects/:.c:nickname/versions") == [1] and list(target.versions()) == [(":.c:real", 1)]
    assert ended.answer["notCopied"]["configurations that subjects inherit from `:.c:`"] == 1


def test_names_that_lead_nowhere_are_reported(source, target):
    for name in ("real", "old"):
        source.register(name, A)
    source.configure("nickname", alias="real")
    notes = run("import", target, "--from", source.url, "--skip", "real", "--rename", "odl*=new*", "--rename", "old=:.a:new",
                "--map-context", ".a=.b", "--map-context", ".c=.d").notes
    assert "`odl*` is to be renamed" in notes and "`.c` is to be mapped" in notes and "nickname is an alias of real" in notes
    assert notes.count("warning") == 3


def test_karapace_keeps_its_producers_through_a_folder(target):
    run("export", karapace("config-only"), "--folder", "folder")
    run("import", target, "--from-folder", "folder")
    text = reversed_keys(target.must("GET", "/schemas/ids/2")["schema"])
    assert target.must("POST", "/subjects/clicks-value", {"schemaType": "JSON", "schema": text})["id"] == 2


def test_an_unreadable_json_schema_does_not_cost_the_others_their_producers(target):
    text = '{"title":"T","type":"object"}'
    dump([stored("fine", 1, text, schemaType="JSON"), stored("broken", 2, '{"a":', schemaType="JSON")])
    run("import", target, "--from-topic-dump", "dump", "--skip", "broken")
    assert target.must("POST", "/subjects/fine", {"schemaType": "JSON", "schema": reversed_keys(text)})["id"] == 1


def test_a_missing_reference_stops_only_its_subject(target):
    user = referrer("R", "purged")
    dump([schema("fine", 1, 1), stored("user", 2, user["schema"], references=user["references"], deleted=True)])
    assert ("user", "reference") in run("import", target, "--from-topic-dump", "dump", status=3).kinds("differences")
    assert list(target.versions()) == [("fine", 1)] and target.register("new", A) == 3


def test_the_notices_of_kcat_and_the_jvm_are_skipped_and_a_short_dump_is_counted(target):
    dump([schema("a", 1, 1)])
    notices = ["% Auto-selecting Consumer mode (use -P or -C to override)", "Picked up JAVA_TOOL_OPTIONS: -Xmx1g",
               "Warning: --property is deprecated and will be removed in a future version."]
    Path("dump").write_text("\n".join([*notices, Path("dump").read_text(), "Processed a total of 3 messages\n"]))
    ended = run("import", target, "--from-topic-dump", "dump")
    assert ended.answer["notCopied"] == {"records that the consumer has counted and the dump lacks": 2} and len(target.versions()) == 1


def test_a_dump_without_line_ends_is_refused(target):
    dump([schema("a", 1, 1), schema("b", 1, 2)], "kcat -J")
    Path("dump").write_text(" ".join(Path("dump").read_text().splitlines()))
    assert "more than one record" in run("import", target, "--from-topic-dump", "dump", status=1).notes


def test_a_dump_without_values_is_reported(target):
    dump([(key("SCHEMA", "a", version=1), None)], "rpk")
    assert "the dump leaves no version" in run("import", target, "--from-topic-dump", "dump").notes


@pytest.mark.parametrize("form", ["stray\n%s", "%sstray\n"])
def test_a_stray_line_of_a_bundle_is_quoted(source, form):
    run("export", source, "--bundle", "bundle")
    Path("bundle").write_text(form % Path("bundle").read_text())
    assert "found `stray`" in run("import", source, "--from-bundle", "bundle", status=1).notes


def test_an_undeleted_version_counts_as_copied(source):
    source.register("s", A)
    run("export", source, "--bundle", "bundle")
    source.must("DELETE", "/subjects/s")
    assert run("import", source, "--from-bundle", "bundle", "--only", "s").answer["written"] == 1


class TestWatch:
    @pytest.fixture
    def target(self, start):
        return start(REGISTRAR_ID_RANGE="1000-1999")

    @pytest.mark.parametrize("delete", ["", "?permanent=true"])
    def test_it_goes_on_when_an_associated_subject_is_deleted(self, source, target, delete):
        source.register("s", A)
        source.register("other", A)
        source.must("POST", "/associations", {"resourceName": "t", "resourceNamespace": "n", "resourceId": "t", "associations": [{"subject": "s"}]})
        with Command("import", target, "--from", source.url, "--watch", "600") as watch:
            watch.until(lambda: "following" in watch.notes)
            assert source.send("DELETE", "/associations/resources/t").status == 204
            for query in sorted({"", delete}):
                source.must("DELETE", "/subjects/s" + query)
            source.register("late", B)
            watch.process.terminate()
            assert ("s", "associations") in watch.end(3).kinds("differences")
        assert ("late", 1) in target.versions() and target.mode("other") is None

    def test_it_copies_the_versions_of_a_former_alias(self, source, target):
        source.register("real", A)
        source.configure("s", alias="real")
        with Command("import", target, "--from", source.url, "--watch", "1") as watch:
            watch.until(lambda: "following" in watch.notes)
            source.must("DELETE", "/config/s")
            source.register("s", json.dumps("int"))
            watch.until(lambda: ("s", 1) in target.versions() or "it is an alias" in watch.notes)
            watch.process.terminate()
            watch.end(0)
        assert target.versions() == source.versions()
