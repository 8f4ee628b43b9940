"""A registry with every feature in use: the requests that fill it, and those that read all of it back."""
import base64
import json
import random
from collections.abc import Iterator
from typing import Any
from urllib.parse import quote

Json = Any
Call = tuple[str, str, Json]

KEKS = "/dek-registry/v1/keks"
KMS_KEY = "arn:aws:kms:us-east-1:111122223333:key/made-up"
# Made up, like every secret of the fixtures.
METADATA_KEY = "first " + base64.b64encode(bytes(range(32))).decode() + "\n"
SETTINGS = {"REGISTRAR_AUDIT_DAYS": "36500", "REGISTRAR_CHANGES_DAYS": "36500", "REGISTRAR_PROTOBUF_EDITIONS": "true",
            "REGISTRAR_LOCAL_KMS_SECRET": "a made-up secret for the fixtures of releases"}


def avro(name: str, *fields: tuple[str, Json], **more: Json) -> dict[str, Json]:
    members = [{"name": field, "type": ["null", kind], "default": None} for field, kind in fields]
    return {"schema": json.dumps({"type": "record", "name": name, "namespace": "shop", "fields": members, **more})}


def protobuf(text: str, **more: Json) -> dict[str, Json]:
    return {"schemaType": "PROTOBUF", "schema": 'syntax = "proto3"; package shop; ' + text, **more}


def json_schema(schema: Json, **more: Json) -> dict[str, Json]:
    return {"schemaType": "JSON", "schema": json.dumps(schema), **more}


def reference(name: str, subject: str) -> list[Json]:
    return [{"name": name, "subject": subject, "version": 1}]


def register(subject: str, body: Json) -> Call:
    return "POST", f"/subjects/{quote(subject, safe=':')}/versions", body


def noise(size: int) -> str:
    return base64.b64encode(random.Random(size).randbytes(size)).decode()


RULE = {"name": "positive", "kind": "CONDITION", "type": "CEL", "mode": "WRITE", "expr": "message.total > 0", "params": {"a": "b"}}
MIGRATION = {"name": "up", "kind": "TRANSFORM", "type": "JSONATA", "mode": "UPGRADE", "expr": "$"}
METADATA = {"properties": {"owner": "Größe & Söhne", "token": "hidden"}, "sensitive": ["token"], "tags": {"shop.Order.email": ["PII"]}}
SELF_REFERENCE = {"$id": "http://x.test/main.json", "properties": {"a": {"$ref": "main.json#/definitions/X"}}, "definitions": {"X": {}}}
TAG = {"schemaEntity": {"entityPath": "shop.Tagged.email", "entityType": "sr_field"}, "tags": ["PII"]}


def association(resource: str, **members: Json) -> Call:
    return "POST", "/associations", {"resourceName": resource, "resourceNamespace": "c", "resourceId": resource, "associations": [members]}


# Its body does not fit into one item.
CHUNKED = register("chunked", avro("Chunked", doc=noise(410_000)))

SINCE_THE_FIRST_RELEASE: list[Call] = [
    register("address", avro("Address", ("city", "string"))),
    register("orders-value", avro("Order", ("email", "string"))),
    register("orders-value", avro("Order", ("email", "string"), ("to", "Address")) | {
        "references": reference("shop.Address", "address"), "metadata": METADATA,
        "ruleSet": {"domainRules": [RULE], "migrationRules": [MIGRATION]}}),
    register("a/b#c ü", avro("Address", ("city", "string"))),
    register("money.proto", protobuf("message Money { int64 cents = 1; }")),
    register("payments-value", protobuf('import "money.proto"; message Payment { Money sum = 1; oneof by { string email = 2; } }',
                                        references=reference("money.proto", "money.proto"))),
    register("name.json", json_schema({"type": "string", "maxLength": 10})),
    register("users-value", json_schema({"properties": {"email": {"$ref": "name.json"}}}, references=reference("name.json", "name.json"))),
    register("compressed", avro("Compressed", doc="words " * 2_000)),
    register("beside-its-row", avro("Beside", doc=noise(5_000))),
    register("tagged", avro("Tagged", ("email", "string"))),
    ("POST", "/subjects/tagged/versions/1/tags", {"tagsToAdd": [TAG]}),
    *(register("thinned", avro("Thinned", (f"f{n}", "int"))) for n in range(4)),
    ("DELETE", "/subjects/thinned/versions/2", None),
    ("DELETE", "/subjects/thinned/versions/2?permanent=true", None),
    ("DELETE", "/subjects/thinned/versions/4", None),
    register("soft-deleted", avro("Soft")),
    ("DELETE", "/subjects/soft-deleted", None),
    register("gone", avro("Gone")),
    ("DELETE", "/subjects/gone", None),
    ("DELETE", "/subjects/gone?permanent=true", None),
    register(":.prod:orders-v2", {"schema": '"string"'}),
    register(":.staging:orders-v2", {"schema": '"long"'}),
    ("PUT", "/config/:.prod:orders", {"alias": "orders-v2"}),
    ("PUT", "/config/:.staging:orders", {"alias": "orders-v2"}),
    ("PUT", "/mode/imported", {"mode": "IMPORT"}),
    register("imported", avro("Imported") | {"id": 1000, "version": 7}),
    register("weak", avro("Weak")),
    association("clicks", subject="weak", associationType="key", lifecycle="WEAK"),
    association("views", associationType="value", lifecycle="STRONG", frozen=True, schema=avro("View")),
    ("PUT", "/config/no-versions", {"compatibility": "NONE", "normalize": True, "validateFields": True, "compatibilityGroup": "major",
                                    "defaultMetadata": METADATA, "overrideRuleSet": {"domainRules": [RULE]}}),
    ("PUT", "/config/:.staging:", {"compatibility": "FORWARD"}),
    ("PUT", "/config", {"compatibility": "FULL_TRANSITIVE"}),
    ("PUT", "/mode/address", {"mode": "READONLY"}),
    ("PUT", "/mode/:.prod:", {"mode": "READONLY"}),
]

# Texts that the first release stored, and the second one refused.
ONLY_IN_THE_FIRST_RELEASE = [register("self-reference", json_schema(SELF_REFERENCE))]

SINCE_THE_SECOND_RELEASE: list[Call] = [
    ("POST", "/contexts", {"name": ".empty", "description": "Nothing is in it."}),
    *(register("aging", avro("Aging", (f"f{n}", "int"))) for n in range(4)),
    ("POST", "/subjects/aging/versions/1/disable", None),
    ("POST", "/subjects/aging/versions/2/deprecate", None),
    ("DELETE", "/subjects/aging/versions/3", None),
    ("POST", "/subjects/aging/versions/3/undelete", None),
    ("POST", "/subjects/aging/drafts", avro("Aging", ("proposed", "string")) | {"metadata": METADATA}),
    ("POST", "/subjects/only-a-draft/drafts", protobuf("message Proposed {}")),
    ("POST", "/config/validation/rules", {"name": "no-secrets", "rule_type": "Regex", "config": {"pattern": "(?i)password"}}),
    ("POST", "/config/validation/rules", {"preset": "documented", "level": "WARN", "subjects": ["*-value"]}),
    ("POST", KEKS, {"name": "own", "kmsType": "aws-kms", "kmsKeyId": KMS_KEY, "kmsProps": {"a": "b"}, "doc": "Clients unwrap."}),
    *(("POST", KEKS + "/own/deks/orders-value", {"version": n, "encryptedKeyMaterial": noise(40 + n)}) for n in (1, 2)),
    ("DELETE", KEKS + "/own/deks/orders-value/versions/2", None),
    ("POST", KEKS, {"name": "shared", "kmsType": "local-kms", "kmsKeyId": "k", "shared": True}),
    ("POST", KEKS + "/shared/deks/users-value", {}),
    ("POST", KEKS, {"name": "retired", "kmsType": "aws-kms", "kmsKeyId": KMS_KEY}),
    ("DELETE", KEKS + "/retired", None),
]

EDITION = 'edition = "2023"; package shop; message Edited { repeated int32 sizes = 1 [features.repeated_field_encoding = EXPANDED]; }'
SINCE_0_3 = [register("edition", {"schemaType": "PROTOBUF", "schema": EDITION})]
SINCE_0_6: list[Call] = [("POST", "/config/validation/rules", {"preset": "evolution-lint", "subjects": ["payments-*"]})]
SINCE_0_14: list[Call] = [
    ("PUT", "/config/name.json", {"owner": "Größe & Töchter", "allowMisreadValues": True, "notInherited": ["normalize"]}),
    ("POST", "/subjects/aging/versions/4/deprecate", {"note": "Use orders-value."}),
]

ACCESS: list[Call] = [
    ("POST", "/x/keys", {"principal": "ci", "roles": ["developer=orders-*"], "groups": ["shop"], "attributes": {"team": "shop"}}),
    ("PUT", "/x/policy", {"grants": {"group:key:shop": ["viewer"]},
                          "cedar": 'forbid (principal, action == Action::"deleteSubject", resource);'}),
]

LISTS = [
    "/subjects", "/subjects?deleted=true&subjectPrefix=:*:", "/schemas?deleted=true&subjectPrefix=:*:", "/contexts", "/config", "/mode",
    *(f"/config/{scope}" for scope in ("no-versions", ":.staging:", ":.prod:orders")),
    *(f"/mode/{scope}" for scope in ("address", "imported", ":.prod:")),
    "/associations/resources/clicks", "/associations/resources/views", "/associations/subjects/weak",
    "/contexts/.staging/schemas/ids/1?subject=orders", "/subjects/:.prod:orders/versions/latest", "/subjects/gone/versions?deleted=true",
    "/subjects/orders-value/metadata?key=token&value=hidden", "/schemas/ids/1?fetchMaxId=true",
]
LISTS_OF_THE_SECOND_RELEASE = [
    "/contexts/.empty", "/subjects/aging", "/subjects/aging/drafts", "/subjects/aging/drafts/1", "/subjects/only-a-draft/drafts",
    *(f"/subjects/aging/versions/{n}/state" for n in range(1, 5)), "/config/validation/rules", "/search?q=email", "/stats",
    KEKS + "?deleted=true", KEKS + "/own", KEKS + "/retired?deleted=true", KEKS + "/own/deks/orders-value/versions?deleted=true",
    KEKS + "/own/deks/orders-value/versions/1", KEKS + "/shared/deks/users-value",
]
LISTS_SINCE_0_14 = ["/config/name.json", "/config/name.json?defaultToGlobal=true"]
LISTS_OF_ACCESS = ["/x/keys", "/x/policy", "/x/audit?limit=1000", "/x/explain?action=deleteSubject&resource=orders-value&principal=key:ci"]
LISTS_OF_DELIVERIES = ["/x/changes?limit=1000", "/x/webhooks/failing/dead-letters", "/exporters", "/exporters/copy",
                       "/exporters/copy/config", "/exporters/copy/status"]


def reads_of(version: Json) -> Iterator[Call]:
    """What producers and consumers ask about one entry of `GET /schemas`."""
    subject = quote(version["subject"], safe=":")
    path = f"/subjects/{subject}/versions/{version['version']}"
    by_id = f"/schemas/ids/{version['id']}"
    for target in (path + "?deleted=true", path + "/referencedby", f"{by_id}?subject={subject}", f"/schemas/guids/{version['guid']}",
                   f"{by_id}/versions?subject={subject}&deleted=true", f"/subjects/{subject}/versions"):
        yield "GET", target, None
    if len(version["schema"]) < 100_000:
        body = {name: version[name] for name in ("schema", "schemaType", "references", "metadata", "ruleSet") if name in version}
        yield "POST", f"/subjects/{subject}?deleted=true", body
        yield "POST", f"/compatibility/subjects/{subject}/versions", body
