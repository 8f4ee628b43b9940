"""Advice that changes a setting of the registry or of a project, or that deletes something, and what it does to a topic with records."""
import re

import pytest

from clients.advice.applications import TOPIC, ClientError, PythonAvro
from clients.advice.rollout import CHANGES, ENCRYPT, FIELDS, LATEST, LOOK_UP, SAFE, SUBJECT, Project, avro, rule, tagged
from serve.http_client import Http
from serve.receiver import eventually
from support.schema_trees import record, write

pytestmark = pytest.mark.long
MONEY = record("firm.Money", cents="long")


def begin(project, files, settings=LOOK_UP):
    """Returns an application and its first record."""
    project.push(files)
    application = PythonAvro(project.folder)
    return application, application.write(project.url, settings)


def begin_encrypted(project):
    project.run("keks", "create", "main", "--kms-type", "local-kms", "--kms-key-id", "main")
    return begin(project, tagged(FIELDS) | rule(more=ENCRYPT), LATEST)


def begin_with_reference(project):
    """The application has the whole schema, as a generator makes it."""
    write(project.folder, avro(FIELDS, type=["string", MONEY]))
    application = PythonAvro(project.folder)
    assert "inline = true" in project.push(avro(FIELDS, type=["string", "firm.Money"]) | {"money.avsc": MONEY} | rule())
    return application, application.write(project.url, LOOK_UP)


def restart(project, application, settings=LOOK_UP, **options):
    return project.fate(project.produce(application, settings), application, **options)


def at_top(line):
    return {"registrar.toml": f"{line}\n{rule()['registrar.toml']}"}


def test_a_subject_with_its_own_level_misses_later_levels(project):
    project.push(avro(FIELDS) | rule())
    project.run("config", SUBJECT, "--level", "full", "--set", "normalize=true")
    project.run("config", "--level", "full_transitive")

    assert "TRANSITIVE" not in project.run("config", SUBJECT)
    assert project.roll_out(PythonAvro, LOOK_UP, avro(CHANGES["append"])) == SAFE


def test_producers_restart_during_a_freeze_and_evolve_after_it(project):
    old, _ = begin(project, avro(FIELDS) | rule())
    project.push(avro(CHANGES["reorder"]))
    project.run("mode", ":.__GLOBAL:", "--set", "READONLY")
    assert [restart(project, old, settings) for settings in (LOOK_UP, {})] == ["right", "right"]

    project.run("mode", ":.__GLOBAL:", "--reset")
    assert project.roll_out(PythonAvro, LOOK_UP, avro(CHANGES["append"])) == SAFE


def test_the_copy_for_a_renamed_topic_decrypts_old_records_without_the_old_subject(project, monkeypatch):
    application, first = begin_encrypted(project)
    project.run("import", "--from", project.url, "--only", SUBJECT, "--rename", f"{SUBJECT}=bills-value")
    project.run("delete", SUBJECT, "--permanent", "--yes")
    monkeypatch.setattr(TOPIC, "topic", "bills")

    assert (restart(project, application, LATEST, is_secret=True), project.fate(first, application)) == ("right", "right")


def test_undelete_restores_encryption_and_no_producer_can_end_it_meanwhile(project):
    application, _ = begin_encrypted(project)
    project.run("delete", SUBJECT)
    assert restart(project, application, LATEST) == "not found"
    project.run("undelete", SUBJECT)
    assert restart(project, application, LATEST, is_secret=True) == "right"

    project.run("delete", SUBJECT)
    with pytest.raises(ClientError, match="ENCRYPTION_ENDS"):
        application.write(project.url, {})
    project.run("undelete", SUBJECT)
    assert restart(project, application, LATEST, is_secret=True) == "right"


def test_a_new_compatibility_group_strands_old_producers_as_announced(project):
    old, first = begin(project, avro(FIELDS) | rule(more='metadata.properties.major = "1"'))
    project.run("config", SUBJECT, "--set", "compatibilityGroup=major")
    warning = project.push(avro([*FIELDS, "bank"]) | rule(more='metadata.properties.major = "2"'))

    assert (restart(project, old), project.fate(first, old, PythonAvro(project.folder))) == ("not found", "unreadable")
    assert "40403" in warning


def test_after_inlining_a_producer_gets_the_whole_version_and_old_records_stay(project):
    application, first = begin_with_reference(project)
    project.push(rule(more="inline = true"))
    second = application.write(project.url, LOOK_UP)

    assert not Http(project.url).get(f"/schemas/ids/{int.from_bytes(second[1:5])}").json.get("references")
    assert [project.fate(one, application) for one in (first, second)] == ["right", "right"]


def test_an_accept_entry_can_go_once_its_version_is_pushed(project):
    old, _ = begin(project, avro(FIELDS) | rule())
    write(project.folder, avro([*FIELDS, "bank"]))
    entry = re.search(r"\{file.*reason = ", project.run("push", status=3))[0]
    project.push(at_top(f'accept = [{entry} "nobody reads old records"}}]'))
    project.push(rule())

    assert project.roll_out(PythonAvro, LOOK_UP, avro([*FIELDS, "bank", "note"])) == SAFE
    assert restart(project, old) == "right"


def test_deleting_a_referrer_stops_its_producers_and_then_its_consumers(project):
    application, first = begin_with_reference(project)
    project.run("delete", SUBJECT)
    project.run("delete", "firm.Money")
    assert (restart(project, application), project.fate(first, application)) == ("not found", "right")

    project.run("delete", "firm.Money", "--permanent", "--yes", status=1)
    project.run("delete", SUBJECT, "--permanent", "--yes")
    assert project.fate(first, application) == "unreadable"


@pytest.mark.parametrize(("is_copied", "fate"), [(True, "right"), (False, "wrong values")])
def test_a_topic_can_move_into_a_context_only_with_its_ids(project, is_copied, fate):
    application, first = begin(project, avro(FIELDS) | rule())
    project.push(avro(CHANGES["reorder"]))
    write(project.folder, at_top('context = "billing"'))
    refusal = project.run("push", status=3)
    assert "TOPIC_MOVED" in refusal

    if is_copied:
        write(project.folder, rule())
        project.run("import", "--from", project.url, "--only", "payments-*", "--map-context", ".=.billing")
        project.push(at_top('context = "billing"'))
    else:
        project.run("push", "--accept", re.search(r"--accept (\w+)", refusal)[1])
    project.url += "/contexts/.billing"

    assert project.fate(first, application) == fate


def test_a_standby_decrypts_old_records_if_keys_are_copied_only_later(tmp_path, serve, registrar):
    standby = Project(tmp_path, serve().url, registrar)
    source = Project(tmp_path, serve(env={"REGISTRAR_EXPORTER_DESTINATIONS": standby.url}).url, registrar)
    application, first = begin_encrypted(source)
    write(tmp_path, {"settings": "registrar.copy.deks=false"})
    (tmp_path / "settings").chmod(0o600)
    source.run("exporters", "create", "standby", "--to", standby.url, "--context-type", "NONE", "--config-file", "settings")
    eventually(lambda: SUBJECT in standby.run("subjects"))
    assert standby.fate(first, application) == "unreadable"

    write(tmp_path, {"settings": "registrar.copy.deks=true"})
    for words in (["pause"], ["update", "--config-file", "settings"], ["resume"]):
        source.run("exporters", *words, "standby")
    eventually(lambda: Http(standby.url).get(f"/dek-registry/v1/keks/main/deks/{SUBJECT}").status == 200)
    source.run("exporters", "pause", "standby")
    standby.run("mode", SUBJECT, "--reset")
    standby.push(tagged(CHANGES["reorder"]))

    assert (restart(standby, application, LATEST, is_secret=True), standby.fate(first, application)) == ("right", "right")
