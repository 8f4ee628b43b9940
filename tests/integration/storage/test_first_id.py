"""A registry that may replace another one gives no old id to a new schema."""
import time

import pytest

from support.registry import Registry
from support.schema_trees import said

START_OF_2026 = 1_767_225_600
RELEASE = 32_313_600
SHARED = ("--access", "anonymous")


def clock():
    return max(RELEASE, int(time.time()) - START_OF_2026)


def new_ids(server, *subjects, schema="int"):
    return [Registry(server.url).register(subject, schema)["id"] for subject in subjects]


@pytest.mark.parametrize("way", ["access", "kafkastore", "table"])
def test_a_new_registry_begins_at_the_clock_in_every_context(serve, request, way):
    before = clock()
    if way == "access":
        server = serve(*SHARED)
    elif way == "kafkastore":
        server = serve(env={"SCHEMA_REGISTRY_KAFKASTORE_TOPIC": "_schemas"})
    else:
        server = serve("--table", "first-id", "--create-table", "--endpoint", request.getfixturevalue("dynamodb"))

    registry = Registry(server.url)
    first, other = (registry.register(subject, "int")["id"] for subject in ("a", ":.team:a"))
    assert before <= first == other <= clock()
    assert registry.register("b", "long")["id"] == first + 1


@pytest.mark.parametrize(("flags", "env", "first"), [
    ((), {}, 1),
    (SHARED, {"REGISTRAR_EXACT_CONFLUENT": "true"}, 1),
    (SHARED, {"REGISTRAR_ID_RANGE": "1000-1999"}, 1000),
    (SHARED, {"REGISTRAR_ID_RANGE": "1000000000-1999999999"}, 1_000_000_000),
])
def test_where_the_clock_does_not_count(serve, tmp_path, flags, env, first):
    for number, schema in enumerate(["int", "long"]):
        server = serve("--data", tmp_path / "data", *flags, env=env)
        assert new_ids(server, schema, schema=schema) == [first + number]
        server.stop()


@pytest.mark.parametrize("earlier_flags", [(), SHARED])
def test_a_registry_with_ids_goes_on_counting(serve, registrar, tmp_path, earlier_flags):
    server = serve("--data", tmp_path / "data", *earlier_flags)
    [first] = new_ids(server, "a")
    server.stop()

    server = serve("--data", tmp_path / "data", *SHARED)
    assert new_ids(server, "b", schema="long") == [first + 1] and new_ids(server, ":.team:a") == [first]
    server.stop()
    said(registrar("verify", "--data", "data"))


def test_an_import_comes_after_the_floor_and_first_id_only_raises_it(serve, registrar):
    source = serve()
    new_ids(source, "a")
    for first_id in 5000, 950_000_000:
        least = max(first_id, clock())
        target = serve(*SHARED)
        said(registrar("import", "--from", source.url, "--url", target.url, "--first-id", first_id))
        assert new_ids(target, "a") == [1]
        assert all(least <= id <= max(first_id, clock()) for id in new_ids(target, "b", ":.team:b", schema="long"))


@pytest.mark.parametrize("words", [["import", "--from-folder", "out"], ["apply", "out", "--keep-ids"]])
def test_ids_continue_far_above_those_of_a_file(serve, registrar, words):
    source, target = serve(), serve()
    new_ids(source, "a", ":.team:a")
    new_ids(source, "b", schema="long")
    said(registrar("export", "--folder", "out", "--url", source.url))

    said(registrar(*words, "--url", target.url))
    assert new_ids(target, "c", ":.team:c", ":.later:c", schema="float") == [100_002] * 3


def test_a_file_that_joins_other_schemas_leaves_a_gap_in_its_own_contexts(serve, registrar):
    source, target = serve(), serve()
    new_ids(source, ":.team:a")
    new_ids(target, ":.own:a")
    said(registrar("export", "--bundle", "out.jsonl", "--url", source.url))

    said(registrar("import", "--from-bundle", "out.jsonl", "--url", target.url))
    assert new_ids(target, ":.team:b", ":.own:b", schema="long") == [100_001, 2]


@pytest.mark.parametrize("env", [{}, {"REGISTRAR_ID_RANGE": "1000000-2147483647"}])
def test_a_watch_is_refused_if_only_the_clock_separates_the_ids(serve, registrar, env):
    source, target = serve(*SHARED), serve(*SHARED, env=env)
    new_ids(source, "a")
    new_ids(target, ":.own:a")
    refusal = said(registrar("import", "--from", source.url, "--url", target.url, "--watch", 1), 2)
    assert "REGISTRAR_ID_RANGE=1000000000-" in refusal
