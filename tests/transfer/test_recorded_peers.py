"""Imports and exports from the recorded responses of real registries."""
import json
from pathlib import Path

import peers
import pytest
from karapace_copy import KARAPACE, SORTED, UNSORTED, found, load, stored
from registries import Command, Registry, run

FOLDER = Path(__file__).resolve().with_name("recorded") / "peers"
NAMES = sorted(file.name.removesuffix(".json.gz") for file in FOLDER.iterdir())
RESERVATIONS = {"apicurio": "default group", "karapace": "permanently deleted"}


def recording_of(name, changed=None):
    """`changed` has other bodies for some routes."""
    recording = peers.Recording(FOLDER / f"{name}.json.gz")
    for route, body in (changed or {}).items():
        recording.answers[peers.request_key(recording.base_path + route)] = peers.Answer(200, {}, json.dumps(body).encode())
    return recording


def imported(recording, target, status=0):
    unrecorded = set()
    with peers.replay(recording, unrecorded) as url:
        done = run("import", target, "--from", url, *(f"--skip={name}" for name in recording.skipped), status=status)
    assert not unrecorded
    return done


def differences(recording, target, notes):
    count, faults = peers.compare(recording.read, target.url, recording, notes)
    assert count > 70
    return faults


@pytest.mark.parametrize("name", NAMES)
def test_clients_see_the_same_in_the_copy(target, name):
    recording = recording_of(name)
    done = imported(recording, target)
    assert imported(recording, target).answer["written"] == 0
    assert differences(recording, target, done.notes) == []

    compared = done.answer["counts"]["live subjects"]
    assert compared["equal"] == compared["source"] >= 12
    reservation = RESERVATIONS.get(name.partition("-")[0])
    last_line = done.notes.splitlines()[-1]
    assert reservation in last_line if reservation else ", but" not in last_line
    assert ("--also" in done.notes) != name.startswith("apicurio")


@pytest.mark.parametrize("name", [name for name in NAMES if not name.startswith("apicurio")])
def test_clients_see_the_same_in_a_copy_of_the_export(target, name):
    recording = recording_of(name)
    with peers.replay(recording, set()) as url:
        exported = run("export", Registry(url), "--bundle", "all.jsonl")
    run("import", target, "--from-bundle", "all.jsonl")
    assert differences(recording, target, exported.notes) == []


@pytest.mark.parametrize("name", ["confluent-8.1.1", "confluent-7.9.2-default-full", "axonops-1e0f16d"])
def test_clients_see_the_same_after_a_watch(start, name):
    recording, target = recording_of(name), start(REGISTRAR_ID_RANGE="1000-1999")
    # The real servers respond with 404 to registrar's own routes.
    for route in "/x/changes?after=now", "/v1/metadata/deployment":
        recording.answers[peers.request_key(route)] = peers.Answer(404, {}, b"{}")
    with peers.replay(recording, set()) as url, Command("import", target, "--from", url, "--watch", "600") as watch:
        watch.until(lambda: "following" in watch.notes)
        watch.process.terminate()
        # A recording cannot be frozen, so the watch pauses, and a plain import finishes.
        assert "the watch is paused" in watch.end(1).notes
        notes = run("import", target, "--from", url).notes
    assert differences(recording, target, notes) == []


def test_a_context_of_axonops_inherits_the_global_level_and_a_later_freeze(target):
    routes = ["/config/:.__GLOBAL:", *(f"{route}?defaultToGlobal=true" for route in ("/config/:.lab:", "/contexts/.lab/config", "/config/:.lab:trials-value"))]
    imported(recording_of("axonops-1e0f16d", dict.fromkeys(routes, {"compatibilityLevel": "FULL"})), target)
    assert target.must("GET", "/config/:.lab:trials-value?defaultToGlobal=true") == {"compatibilityLevel": "FULL"}
    assert target.mode(":.lab:") is None


def test_without_a_global_rule_the_subjects_of_apicurio_follow_a_later_level(target):
    plain = recording_of("apicurio-3.3.3")
    none = {"compatibilityLevel": "NONE"}
    unset = [f"/config/{name.replace('/', '%2F')}" for name in plain.read("/subjects")]
    routes = ["/config", "/config?defaultToGlobal=true", *(f"{route}?defaultToGlobal=true" for route in unset if plain.read(route) == none)]
    imported(recording_of("apicurio-3.3.3", dict.fromkeys(routes, none)), target)

    target.configure(":.:", compatibility="BACKWARD")
    assert target.post("/subjects/twin-value/versions", {"schema": '"int"'}).status == 409
    assert target.must("GET", "/config/orders-value") == {"compatibilityLevel": "FORWARD_TRANSITIVE"}


@pytest.mark.parametrize("flags", [[], ["--dry-run"]])
def test_apicurio_is_refused_as_a_target_before_any_write(source, flags):
    source.register("orders-value", '"int"')
    recording, unrecorded = recording_of("apicurio-3.3.3", {"/subjects?deleted=true": []}), set()
    with peers.replay(recording, unrecorded) as url:
        refused = run("import", Registry(url), "--from", source.url, *flags, status=1)
    assert "assigns its own ids" in refused.notes and all(request.startswith("GET") for request in unrecorded)


def test_a_karapace_that_is_starting_is_not_copied(target):
    health = {"karapace_version": "6.2.0", "status": {"schema_registry_ready": False}}
    assert "not ready" in imported(recording_of("karapace-6.2.0", {"/_health": health}), target, status=1).notes
    assert target.versions() == {}


@pytest.mark.parametrize("with_avro", [False, True])
def test_a_dump_of_confluent_with_karapaces_order_of_members_keeps_its_texts(target, with_avro):
    records = [stored(KARAPACE, "unsorted", 2, UNSORTED)]
    if with_avro:
        records += [stored(KARAPACE, "sorted", 1, SORTED), stored(KARAPACE[:-1], "avro", 3, '{"type":"record","name":"R","fields":[]}')]
    load(target, records)
    assert found(target, "unsorted", UNSORTED) == [2, None]
