"""A source that has only JSON Schemas, not all with sorted keys. Only other signs than the texts can show that it is Karapace."""

import pytest
from karapace_copy import KARAPACE, SORTED, UNSORTED, found, load, stored
from registries import Front, run, without

TEXTS = {"sorted": (1, SORTED), "unsorted": (2, UNSORTED)}
CONFLUENT = ("subject", "version", "id", "schemaType", "references", "schema", "deleted")
DOUBT = "if the source is Karapace"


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
