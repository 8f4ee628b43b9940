"""An import from moto's Glue. moto lacks the two calls that list, so they are written here, over its data."""
import csv
import json
from pathlib import Path

import boto3
from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from moto import mock_aws
from moto.glue.models import glue_backends
from registries import Front, record, run, without

REGION = "eu-west-1"


def is_signed(call):
    headers = {name: call.headers[name] for name in ("content-type", "host", "x-amz-date", "x-amz-target")}
    request, signer = AWSRequest("POST", call.server.url + "/", headers, call.bytes), SigV4Auth(Credentials("id", "secret"), "glue", REGION)
    request.context["timestamp"] = headers["x-amz-date"]
    return call.headers["Authorization"].endswith(signer.signature(signer.string_to_sign(request, signer.canonical_request(request)), request))


def answer(glue, call):
    """Throttles the first call, and has pages of one entry."""
    if not is_signed(call) or len(call.server.writes) == 1:
        return 400, {"__type": "ThrottlingException" if is_signed(call) else "InvalidSignatureException"}
    operation = call.headers["X-Amz-Target"].removeprefix("AWSGlue.")
    if get := {"GetSchema": glue.get_schema, "GetSchemaVersion": glue.get_schema_version}.get(operation):
        return 200, without(get(**call.body), "ResponseMetadata")
    registry = glue_backends["123456789012"][REGION].registries[(call.body.get("RegistryId") or call.body["SchemaId"])["RegistryName"]]
    found = registry.schemas if operation == "ListSchemas" else registry.schemas[call.body["SchemaId"]["SchemaName"]].schema_versions
    index = int(call.body.get("NextToken", 0))
    return 200, {"Schemas": [list(found.values())[index].as_dict()], "NextToken": str(index + 1) if index + 1 < len(found) else None}


@mock_aws
def test_each_uuid_gets_an_id_that_stays(target):
    glue, texts = boto3.client("glue", region_name=REGION), {}
    glue.create_registry(RegistryName="shop")
    env = {"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_REGION": REGION,
           "AWS_ENDPOINT_URL_GLUE": Front(None, lambda call: answer(glue, call)).url}

    def create(name, data_format, level, text):
        made = glue.create_schema(RegistryId={"RegistryName": "shop"}, SchemaName=name, DataFormat=data_format, Compatibility=level,
                                  SchemaDefinition=text)
        texts[made["SchemaVersionId"]] = text

    def imported():
        run("import", target, "--from-glue", "shop", "--id-table", "ids.csv", env=env)
        ids = {row["uuid"]: int(row["id"]) for row in csv.DictReader(Path("ids.csv").read_text().splitlines())}
        assert {uuid: target.must("GET", "/schemas/ids/%d" % one)["schema"] for uuid, one in ids.items()} == texts
        return ids

    target.register("own", '"int"')
    create("orders", "AVRO", "FULL_ALL", record("R", "a"))
    create("same", "AVRO", "NONE", record("R", "a"))
    create("proto", "PROTOBUF", "DISABLED", 'syntax = "proto3";\n\nmessage M {\n  int32 a = 1;\n}\n')
    second = glue.register_schema_version(SchemaId={"RegistryName": "shop", "SchemaName": "orders"},
                                          SchemaDefinition=json.dumps(json.loads(record("R", "a", "b")), indent=2))
    texts[second["SchemaVersionId"]] = record("R", "a", "b")
    first = imported()
    assert sorted(first.values()) == [2, 2, 3, 4]
    assert (target.must("GET", "/config/orders"), target.mode("proto")) == ({"compatibilityLevel": "FULL_TRANSITIVE"}, "READONLY")
    create("a-later-one", "JSON", "BACKWARD", '{"type":"object"}')
    assert first.items() < imported().items()


@mock_aws
def test_a_suffix_gives_the_names_of_confluent_and_a_checkpoint_is_reported(target):
    glue = boto3.client("glue", region_name=REGION)
    glue.create_registry(RegistryName="shop")
    glue.create_schema(RegistryId={"RegistryName": "shop"}, SchemaName="orders", DataFormat="AVRO", Compatibility="FULL_ALL",
                       SchemaDefinition=record("R", "a"))
    glue_backends["123456789012"][REGION].registries["shop"].schemas["orders"].schema_checkpoint = 2
    env = {"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_REGION": REGION,
           "AWS_ENDPOINT_URL_GLUE": Front(None, lambda call: answer(glue, call)).url}
    done = run("import", target, "--from-glue", "shop", "--glue-suffix", "-value", "--id-table", "ids.csv", env=env)
    assert target.must("GET", "/subjects") == ["orders-value"]
    assert target.must("GET", "/config/orders-value") == {"compatibilityLevel": "FULL_TRANSITIVE"}
    assert [row["subject"] for row in csv.DictReader(Path("ids.csv").read_text().splitlines())] == ["orders-value"]
    assert "orders-value: Glue compares new versions only with those from 2 on" in json.dumps(done.answer) + done.notes


def test_the_id_table_keeps_the_rows_of_schemas_that_a_later_import_does_not_see(target):
    names = ["orders", "left out", "deleted in Glue", "purged"]

    def glue(call):
        name = call.body.get("SchemaId", {}).get("SchemaName")
        return 200, {
            "ListSchemas": {"Schemas": [{"SchemaName": one} for one in names]},
            "GetSchema": {"Compatibility": "FULL", "DataFormat": "AVRO", "Description": "ours" if name == "orders" else ""},
            "ListSchemaVersions": {"Schemas": [{"VersionNumber": 1, "Status": "AVAILABLE", "SchemaVersionId": f"uuid of {name}"}]},
            "GetSchemaVersion": {"SchemaDefinition": '"int"'},
        }[call.headers["X-Amz-Target"].removeprefix("AWSGlue.")]

    def rows():
        return {row["subject"]: row for row in csv.DictReader(Path("ids.csv").read_text().splitlines())}

    env = {"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_REGION": REGION, "AWS_EC2_METADATA_DISABLED": "true",
           "AWS_ENDPOINT_URL_GLUE": Front(None, glue).url}
    run("import", target, "--from-glue", "shop", "--id-table", "ids.csv", env=env)
    first = rows()
    del names[2:]
    target.purge("/subjects/purged")
    ended = run("import", target, "--from-glue", "shop", "--id-table", "ids.csv", "--only", "orders", env=env)
    assert len(first) == 4 and rows() == without(first, "purged") and "1 rows leave the id table" in ended.notes
    assert ended.answer["notCopied"] == {"descriptions": 1}
