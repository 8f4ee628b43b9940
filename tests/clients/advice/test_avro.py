"""The advice for Avro producers without rules, with Confluent's Python client and Java's generated classes."""
import json
import re
from functools import partial

import pytest

from clients.advice.applications import TOPIC_RECORD, PythonAvro
from clients.advice.rollout import CHANGES, FIELDS, LATEST, LOOK_UP, PYTHON_WITH_LATEST, SAFE, SUBJECT, avro, each_change, rule, settings_in
from support.schema_trees import record, write

UNION = avro(FIELDS) | {"sent.avsc": record("firm.Sent", parcel="long"), "all.avsc": ["firm.Sent", "firm.Paid"]} | rule("all.avsc")
# What a generated class writes under the id of the version after its own, and of the version before.
UNDER_NEWER_ID = {"append": "throws", "insert": "throws", "remove": "wrong values", "reorder": "wrong values"}
UNDER_OLDER_ID = {"append": "dropped", "insert": "wrong values", "remove": "throws", "reorder": "wrong values"}


@each_change
def test_the_settings_of_init_are_safe(project, build, change):
    settings = settings_in(project.init(avro(FIELDS)))
    project.push(rule())

    assert project.roll_out(build, settings, avro(CHANGES[change])) == SAFE


@each_change
@pytest.mark.parametrize("command", ["why", "lookup"])
def test_after_a_changed_doc_the_advice_is_safe(project, build, command, change):
    write(project.folder, avro(FIELDS, doc="Stale"))
    stale = PythonAvro(project.folder)
    project.push(avro(FIELDS) | rule())
    advice = project.why(stale, LOOK_UP) if command == "why" else project.attempt("lookup", SUBJECT, "-", "--type=avro", input=stale.text).stderr

    assert project.roll_out(build, LOOK_UP | settings_in(advice), avro(CHANGES[change])) == SAFE
    assert "from the pushed file" in advice


@pytest.mark.long
@each_change
def test_the_setting_for_java_strings_is_safe(project, java, change):
    build = partial(java, strings="String")
    project.push(avro(FIELDS) | rule())
    advice = project.why(build(project.folder), LOOK_UP)

    assert project.roll_out(build, LOOK_UP | settings_in(advice), avro(CHANGES[change])) == SAFE


@pytest.mark.long
@each_change
def test_java_strings_in_both_the_file_and_the_class_are_safe(project, java, change):
    def with_java_strings(names):
        return json.loads(json.dumps(avro(names)).replace('"string"', '{"type": "string", "avro.java.string": "String"}'))

    project.push(with_java_strings(FIELDS) | rule())

    assert project.roll_out(partial(java, strings="String"), LOOK_UP, with_java_strings(CHANGES[change])) == SAFE


@pytest.mark.long
@each_change
def test_auto_registration_as_for_kafka_streams_keeps_records_right(project, build, change):
    project.push(avro(FIELDS) | rule())

    assert project.roll_out(build, {}, avro(CHANGES[change])) == SAFE | {"early": "right"}


@each_change
def test_a_subject_for_each_event_is_safe(project, build, change):
    project.push(UNION)
    advice = project.why(build(project.folder), LOOK_UP)
    assert "TopicRecordNameStrategy" in advice
    project.push(rule("*.avsc", re.search(r"`(strategy = .*?)`", advice)[1]) | {"all.avsc": None})

    assert project.roll_out(build, LOOK_UP | TOPIC_RECORD, avro(CHANGES[change])) == SAFE


@each_change
def test_a_union_misplaces_the_values_of_a_generated_class_as_announced(project, java, change):
    project.push(UNION)
    advice = project.why(java(project.folder), LOOK_UP)
    fates = project.roll_out(java, settings_in(advice), avro(CHANGES[change]), reads_as_own=False)

    assert fates == SAFE | {"early": UNDER_OLDER_ID[change], "restarted": UNDER_NEWER_ID[change]}
    assert "wrong fields" in advice


@each_change
def test_with_a_union_python_drops_only_what_the_latest_version_lacks_as_announced(project, change):
    project.push(UNION)
    advice = project.why(PythonAvro(project.folder), LOOK_UP)
    fates = project.roll_out(PythonAvro, settings_in(advice), avro(CHANGES[change]), reads_as_own=False)

    assert fates == PYTHON_WITH_LATEST[change]
    assert "drop" in advice


@each_change
def test_the_latest_version_misplaces_the_values_of_a_restarted_class(project, java, change):
    project.push(avro(FIELDS) | rule())

    assert project.roll_out(java, LATEST, avro(CHANGES[change]))["restarted"] == UNDER_NEWER_ID[change]


@each_change
def test_a_fixed_id_misplaces_the_values_of_an_upgraded_class(project, java, change):
    project.push(avro(FIELDS) | rule())
    fates = project.roll_out(java, LOOK_UP | {"use.schema.id": "1"}, avro(CHANGES[change]))

    assert fates == SAFE | dict.fromkeys(["early", "upgraded"], UNDER_OLDER_ID[change])


def test_a_new_owner_strands_only_the_producers_of_earlier_schemas_as_announced(project, build):
    project.push(avro(FIELDS) | rule(more='metadata.properties.owner = "sales"'))
    old = build(project.folder)
    project.push(avro(CHANGES["reorder"]))
    new = build(project.folder)
    warning = project.push(rule(more='metadata.properties.owner = "accounts"'))

    assert [project.fate(project.produce(producer, LOOK_UP), producer, new) for producer in (old, new)] == ["not found", "right"]
    assert "40403" in warning
