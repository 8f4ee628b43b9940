"""The commands catch an empty schema, an impossible topic, a misspelt logical type, and a level that cannot hold."""
import pytest

from support.registry import Registry
from support.schema_trees import closed, commit, record, said, write

FILES = {"a.avsc": record("A"), "a.proto": 'syntax = "proto3"; message A {}', "a.schema.json": closed()}
CHECKS = [["check", "--validate"], ["lint"], ["push", "--dry-run"]]


@pytest.mark.parametrize("file, empty", [*((file, " \n") for file in FILES), ("a.proto", "// Soon.\n/* Later. */"), ("a.avsc", "// Soon.")])
def test_an_empty_schema_is_refused(online, tmp_path, file, empty):
    commit(tmp_path, {file: FILES[file], "registrar.toml": f'[[subjects]]\nfiles = "{file}"\nsubject = "a"'})
    said(online("push"))
    write(tmp_path, {file: empty})

    assert "it is empty" in said(online("lookup", "a", file), 1)
    for command in ["register", "a", file], ["validate", "a", file], ["check", "--git=main"], ["check", file, "--subject=a"], ["push"]:
        assert "it is empty" in said(online(*command), 3)


@pytest.mark.parametrize("topic, is_possible", [("a.b_c-D1", True), ("{record}", True), (":.shop:a", True), ("a, b", False), ("ü", False),
                                                ("{stem}", False), ("..", False), ("a" * 250, False)])
def test_a_topic_that_kafka_cannot_have_gets_a_warning(online, tmp_path, topic, is_possible):
    write(tmp_path, {"my order.avsc": record("A"), "registrar.toml": f'[[subjects]]\nfiles = "*.avsc"\ntopics = ["{topic}"]'})
    for command in CHECKS:
        assert ("Kafka cannot have the topic" not in said(online(*command))) == is_possible


def test_a_logical_type_that_is_nearly_a_known_one_gets_a_warning(online, tmp_path):
    field = {"name": "at", "type": {"type": "long", "logicalType": "timestamp-milis"}, "default": 0}
    write(tmp_path, {"a.avsc": record("A") | {"fields": [field]}})
    for command in [*CHECKS, ["register", "a", "a.avsc"]]:
        assert said(online(*command)).count("did you mean timestamp-millis?") == 1


WRONG_DEFAULTS = {
    "avdl": """@namespace("desk") protocol Desk {
        record Owner { union { null, string } labels = null; }
        record Ticket { Owner owner;
            array<string> labels = null;
        } }""",
    "avsc": """{"type": "record", "name": "Ticket", "namespace": "desk", "fields": [
        {"name": "owner", "type": {"type": "record", "name": "Owner", "fields": [{"name": "labels", "type": ["null", "string"], "default": null}]}},
        {"name": "labels", "type": {"type": "array", "items": "string"},
         "default": null}]}""",
}


@pytest.mark.parametrize("extension", WRONG_DEFAULTS)
def test_a_wrong_default_is_shown_at_its_own_line(registrar, tmp_path, extension):
    write(tmp_path, {f"ticket.{extension}": WRONG_DEFAULTS[extension]})
    assert f"ticket.{extension}:4: " in said(registrar("lint", f"ticket.{extension}"), 3)


@pytest.mark.parametrize("extension", ["avdl", "avpr"])
def test_numbered_files_with_several_types_can_be_pushed_after_init(online, tmp_path, extension):
    for version, symbols in ("1.0.0", ["LOW"]), ("1.1.0", ["LOW", "HIGH"]):
        types = [{"type": "enum", "name": "Urgency", "symbols": symbols}, record("Ticket", urgency="Urgency")]
        idl = f"protocol Desk {{ enum Urgency {{ {', '.join(symbols)} }} record Ticket {{ Urgency urgency; }} }}"
        write(tmp_path, {f"{version}/ticket.{extension}": idl if extension == "avdl" else {"protocol": "Desk", "types": types}})
    said(online("init", "--versions"))

    said(online("push"))
    assert set(Registry(online.url).versions()) == {(name, version) for name in ("Ticket", "Urgency") for version in (1, 2)}


@pytest.mark.parametrize("level, is_violated", [("BACKWARD_TRANSITIVE", False), ("FULL", False), ("FULL_TRANSITIVE", True)])
def test_a_stricter_level_names_the_subjects_that_already_violate_it(online, tmp_path, level, is_violated):
    versions = [record("A", a="int"), record("A", a="long"), record("A", a="long") | {"doc": "Newest."}]
    for subject in "pushed", "configured":
        for schema in versions:
            Registry(online.url).register(subject, schema)
    write(tmp_path, {"a.avsc": versions[-1], "registrar.toml": f'level = "{level}"\n[[subjects]]\nfiles = "a.avsc"\nsubject = "pushed"'})

    assert (f"pushed already violates {level}" in said(online("push", "--dry-run"))) == is_violated
    assert (f"configured already violates {level}" in said(online("config", "configured", "--level", level))) == is_violated


@pytest.mark.parametrize("old, new, is_weaker", [("FULL", "BACKWARD", True), ("BACKWARD", "FORWARD", True),
                                                 ("FULL_TRANSITIVE", "FULL", True), ("BACKWARD", "FULL", False)])
def test_push_refuses_to_weaken_a_level(online, tmp_path, old, new, is_weaker):
    write(tmp_path, {"a.avsc": record("A"), "registrar.toml": f'level = "{old}"'})
    said(online("push"))
    write(tmp_path, {"registrar.toml": f'level = "{new}"'})
    assert (f"weakens the level of A from {old} to {new}" in said(online("push", "--quiet"), 3 * is_weaker)) == is_weaker


def test_a_break_of_a_shared_type_is_explained_before_its_importers(registrar, tmp_path):
    importers = {f"a{number}.avsc": record(f"A{number}", total="Money") for number in range(3)}
    commit(tmp_path, importers | {"money.avsc": record("Money", cents="long")})
    write(tmp_path, {"money.avsc": record("Money", cents="string")})

    report = said(registrar("check", "--git=main"), 3)
    assert report.startswith("money.avsc: incompatible") and report.index("from long to string") < report.index("a0.avsc: incompatible")


def test_a_version_of_another_compatibility_group_violates_no_level(online):
    registry = Registry(online.url)
    registry.do("PUT", "/config/a", {"compatibilityGroup": "major"})
    for major, kind in ("1", "int"), ("2", "string"):
        registry.register("a", record("A", a=kind), metadata={"properties": {"major": major}})
    assert "violates" not in said(online("config", "a", "--level", "FULL_TRANSITIVE"))
