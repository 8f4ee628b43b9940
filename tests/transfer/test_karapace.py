"""A source that has only JSON Schemas, not all with sorted keys. Only other signs than the texts can show that it is Karapace."""
import json
from pathlib import Path

import pytest
from registries import Front, run, without
from test_real_dumps import reversed_keys
from test_topic_dump import FORMS, key

SORTED, UNSORTED = '{"title":"S","type":"object"}', '{"type":"object","title":"U"}'
TEXTS = {"sorted": (1, SORTED), "unsorted": (2, UNSORTED)}
# The members of a record's value, in the order of each product's recorded dumps.
KARAPACE = ("subject", "version", "id", "schema", "deleted", "references", "schemaType")
CONFLUENT = ("subject", "version", "id", "schemaType", "references", "schema", "deleted")
DOUBT = "if the source is Karapace"


def stored(order, subject, schema_id, text, **members):
    value = {"subject": subject, "version": 1, "id": schema_id, "schemaType": "JSON", "schema": text, "deleted": False, **members}
    return key("SCHEMA", subject, version=1), {name: value[name] for name in order if name in value}


def load(target, records, *words, form="console consumer"):
    lines = [FORMS[form](*(json.dumps(part, separators=(",", ":")) for part in one), offset) for offset, one in enumerate(records)]
    Path("dump").write_text("\n".join(lines) + "\n")
    return run("import", target, "--from-topic-dump", "dump", *words).notes


def found(target, subject, text):
    """The ids that a producer gets with the keys in both orders."""
    return [target.post(f"/subjects/{subject}", {"schemaType": "JSON", "schema": one}).json.get("id") for one in (text, reversed_keys(text))]


def finds_any_order(target):
    return all(found(target, subject, text) == [schema_id] * 2 for subject, (schema_id, text) in TEXTS.items())


@pytest.mark.parametrize("form", ["console consumer", "kcat -J"])
def test_the_records_of_a_topic_that_karapace_has_taken_over(target, form):
    load(target, [stored(CONFLUENT, "unsorted", 2, UNSORTED), stored(KARAPACE, "sorted", 1, SORTED)], form=form)
    assert finds_any_order(target)


@pytest.mark.parametrize("order, is_doubtful", [(CONFLUENT, False), (sorted(KARAPACE), True)])
def test_other_records_keep_their_texts_and_a_doubt_is_named(target, order, is_doubtful):
    notes = load(target, [stored(order, subject, *rest) for subject, rest in TEXTS.items()])
    assert (DOUBT in notes) == is_doubtful and found(target, "unsorted", UNSORTED) == [2, None]


def test_an_id_keeps_its_text_if_one_of_its_subjects_keeps_its_configuration(target):
    records = [stored(KARAPACE, subject, *rest) for subject, rest in {**TEXTS, "twin": TEXTS["unsorted"]}.items()]
    assert "unsorted does not get `normalize`" in load(target, records, "--keep-config", "twin")
    assert found(target, "twin", UNSORTED) == found(target, "unsorted", UNSORTED) == [2, None]
    assert found(target, "sorted", SORTED) == [1, 1]


@pytest.mark.parametrize("health", [(200, {"karapace_version": "6.2.0"}), (404, "Not Found"), (401, {}), (403, b"<html>"), (500, {}), None])
def test_the_health_check_names_karapace_or_the_doubt_is_named(source, target, health):
    for subject, (_, text) in TEXTS.items():
        source.register(subject, text, schemaType="JSON")

    def answer(call):
        if call.path == "/_health":
            if not health:
                raise ConnectionAbortedError
            return health
        if call.path.startswith(("/x/", "/contexts", "/schemas?")):
            return 404, "Not Found"
        status, body = call.forward()
        return status, without(body, "guid") if isinstance(body, dict) else body

    notes = run("import", target, "--from", Front(source, answer).url, env={"SOURCE_REGISTRAR_CLIENT_RETRIES": "0"}).notes
    assert finds_any_order(target) == (DOUBT not in notes) == ("karapace_version" in str(health))
    assert ("/_health does not tell" in notes) == (not health)
