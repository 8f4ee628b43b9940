"""Imports and exports destroy nothing unasked: Glue's id table, the files of other subjects, and an independent registry."""
import csv
import uuid
from pathlib import Path

import pytest
from registries import Front, record, referrer, run

TABLE = Path("ids.csv")
UUIDS = {name: uuid.uuid5(uuid.NAMESPACE_OID, name) for name in ("orders", "returns", "2024")}
FORMS = {
    "semicolons": lambda text: text.replace(",", ";"),
    "tabs without quotes or apostrophes": lambda text: text.replace(",", "\t").replace('"', "").replace("'", ""),
    "capital headings": lambda text: text.replace("uuid,id,subject,version", "UUID, Id, Subject, Version"),
    "empty rows and columns": lambda text: text.replace("\n", ",,\r\n,,,,,\r\n"),
    "a title": lambda text: "\ufeffOur ids\n\n" + text,
    "other order": lambda text: "".join(",".join(reversed(line.split(","))) + "\n" for line in text.splitlines()),
    "no versions": lambda text: "".join(line.rpartition(",")[0] + "\n" for line in text.splitlines()),
}
REFUSED = {
    '"status" would be lost': lambda text: text.replace("\n", ",status\n"),
    "number 5 would be lost": lambda text: text.removesuffix("\n") + ",a note\n",
    "lacks the headings": lambda text: text.partition("\n")[2],
    "line 5 has": lambda text: text + "x,1.000,s,1\n",
    "an earlier line": lambda text: text + f"{UUIDS['returns']},9,returns,1\n",
}


@pytest.fixture
def from_glue(target):
    """Imports from a Glue that has these schemas."""
    def imported(names, status=0):
        def glue(call):
            name = call.body.get("SchemaId", {}).get("SchemaName")
            return 200, {
                "ListSchemas": {"Schemas": [{"SchemaName": one} for one in names]},
                "GetSchema": {"Compatibility": "FULL", "DataFormat": "AVRO"},
                "ListSchemaVersions": {"Schemas": [{"VersionNumber": 1, "Status": "AVAILABLE", "SchemaVersionId": str(UUIDS.get(name))}]},
                "GetSchemaVersion": {"SchemaDefinition": '"int"'},
            }[call.headers["X-Amz-Target"].removeprefix("AWSGlue.")]

        env = {"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_REGION": "eu-west-1", "AWS_EC2_METADATA_DISABLED": "true",
               "AWS_ENDPOINT_URL_GLUE": Front(None, glue).url}
        return run("import", target, "--from-glue", "shop", "--id-table", str(TABLE), env=env, status=status)

    imported(UUIDS)
    return imported


def rows():
    return sorted(csv.reader(TABLE.read_text().splitlines()))


@pytest.mark.parametrize("form", FORMS)
def test_a_saved_id_table_decodes_and_keeps_its_rows(from_glue, target, form):
    before = rows()
    Path("frame").write_text(f"0300{UUIDS['returns'].hex}54\n")
    decoded = run("decode", target, "frame", "--id-table", str(TABLE)).answer

    TABLE.write_text(FORMS[form](TABLE.read_text()))
    assert run("decode", target, "frame", "--id-table", str(TABLE)).answer == decoded and "42" in str(decoded)
    from_glue(["orders"])
    assert rows() == before


def test_a_subject_with_an_apostrophe_decodes(from_glue, target):
    Path("frame").write_text(f"0300{UUIDS['2024'].hex}54\n")
    assert "42" in str(run("decode", target, "frame", "--id-table", str(TABLE)).answer)


@pytest.mark.parametrize("reason", REFUSED)
def test_an_id_table_that_would_lose_something_stops_the_import(from_glue, target, reason):
    edited, before = REFUSED[reason](TABLE.read_text()), target.versions()
    TABLE.write_text(edited)
    assert reason in from_glue(["orders", "new"], status=1).notes
    assert (TABLE.read_text(), target.versions()) == (edited, before)


def test_a_replacing_export_touches_nothing_outside_the_selection(source):
    source.register("base", record("R"))
    source.register("orders", **referrer("R", "base"))
    source.register("other", '"int"')
    source.configure("base", compatibility="NONE")
    run("export", source, "--folder", "f")
    assert "f/" not in run("export", source, "--folder", "f", "--replace").notes

    for path in "f/other/v2.avsc", "f/base/v1.avsc", "f/orders/v1.avsc", "f/orders/v2.avsc":
        Path(path).write_text('"long"')
    outside = {path: path.read_text() for path in Path("f").glob("*/*") if path.parent.name != "orders"}
    notes = run("export", source, "--folder", "f", "--replace", "--only", "orders").notes
    assert {path: path.read_text() for path in outside} == outside and "null" in Path("f/orders/v1.avsc").read_text()
    assert "does not have them: f/orders/v2.avsc\n" in notes and "other content: f/base/v1.avsc\n" in notes

    source.register("base", record("R", "a"))
    source.register("orders", **referrer("R", "base", 2))
    assert "add: --only base" in run("export", source, "--folder", "f", "--replace", "--only", "orders", status=1).notes
    assert {path: path.read_text() for path in outside} == outside and not Path("f/orders/v2.avsc").exists()
    run("export", source, "--folder", "f", "--replace", "--only", "orders", "--only", "base")


def test_a_repeated_export_of_a_selection_adds_the_versions_that_it_refers_to(source, target):
    for version, fields in enumerate(("", "a"), 1):
        source.register("base", record("R", *fields))
        source.register("orders", **referrer("R", "base", version))
        run("export", source, "--folder", "f", "--replace", "--only", "orders")
    run("import", target, "--from-folder", "f")
    assert target.versions() == source.versions()


@pytest.mark.parametrize("own_subject", ["orders", "own"])
def test_independent_registries_are_first_advised_to_map_a_context(source, target, own_subject):
    for registry, subject in (source, "orders"), (target, own_subject):
        registry.register("key", '"string"')
        registry.register(subject, record("R", "of_source" if registry is source else "of_target"))
    before = target.versions()

    notes = run("import", target, "--from", source.url, status=3).notes
    assert notes.index("--map-context") < notes.index("--permanent")
    run("import", target, "--from", source.url, "--map-context", ".=.old")
    assert before.items() < target.versions().items()
