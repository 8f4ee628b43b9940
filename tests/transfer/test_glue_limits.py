"""An import from Glue gives usable schemas or none, and waits while Glue throttles."""
import threading
from collections.abc import Callable
from typing import Any

from registries import Front, Registry, run

from support.made_up import MADE_UP_AWS

ORDER = 'syntax = "proto3"; import "metadata/metadata.proto"; import "additionalTypes/decimal.proto"; message Order { %s }'
DECIMAL = 'syntax = "proto3"; package additionalTypes; message Decimal { int64 units = 1; }'
IMPORT = ("--from-glue", "shop", "--id-table", "ids.csv")


def glue(text: str, is_throttled: Callable[[str], bool] = lambda _: False) -> dict[str, str]:
    """Starts a Glue registry with one Protobuf schema, and returns the variables that lead to it."""
    def answer(call: Any) -> tuple[int, Any]:
        operation = call.headers["X-Amz-Target"].removeprefix("AWSGlue.")
        if is_throttled(operation):
            return 400, {"__type": "ThrottlingException", "message": "Rate exceeded"}
        return 200, {
            "ListSchemas": {"Schemas": [{"SchemaName": "orders"}]},
            "GetSchema": {"Compatibility": "BACKWARD", "DataFormat": "PROTOBUF"},
            "ListSchemaVersions": {"Schemas": [{"VersionNumber": 1, "Status": "AVAILABLE", "SchemaVersionId": "uuid"}]},
            "GetSchemaVersion": {"SchemaDefinition": text},
        }[operation]

    return MADE_UP_AWS | {"AWS_ENDPOINT_URL_GLUE": Front(None, answer).url}


def test_a_schema_that_needs_a_file_of_the_library_is_copied_once_the_target_has_that_file(target: Registry) -> None:
    env = glue(ORDER % "additionalTypes.Decimal total = 1;")
    refused = run("import", target, *IMPORT, env=env, status=3)
    (conflict,) = (finding for finding in refused.answer["differences"] if finding["kind"] == "reference")
    assert "registrar register additionalTypes/decimal.proto additionalTypes/decimal.proto" in conflict["message"]
    assert "clients can switch" not in refused.notes and target.versions() == {}

    target.register("additionalTypes/decimal.proto", DECIMAL, schemaType="PROTOBUF")
    assert "clients can switch, but" in run("import", target, *IMPORT, env=env).notes
    target.register("additionalTypes/decimal.proto", DECIMAL + " message Later {}", schemaType="PROTOBUF")
    assert run("import", target, *IMPORT, env=env).answer["written"] == 0

    references = target.versions()["orders", 1]["references"]
    assert [reference["subject"] for reference in references] == ["additionalTypes/decimal.proto"]
    target.register("orders", ORDER % "additionalTypes.Decimal total = 1; string note = 2;", schemaType="PROTOBUF", references=references)


def test_an_import_whose_types_are_unused_is_named(target: Registry) -> None:
    notes = run("import", target, *IMPORT, env=glue(ORDER % "")).notes
    assert "import metadata/metadata.proto" in notes and "import additionalTypes/decimal.proto" in notes and "clients can switch, but" in notes


def test_throttling_uses_up_no_retries_while_glue_has_answered_recently(target: Registry) -> None:
    # A call is retried six times after any other failure.
    refusals = threading.Semaphore(7)
    env = glue('syntax = "proto3";', lambda operation: operation == "GetSchemaVersion" and refusals.acquire(blocking=False))
    assert "is throttling requests" in run("import", target, *IMPORT, env=env).notes
