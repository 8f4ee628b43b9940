"""A changed parameter reaches callers. An API is deployed again, and a function published, only under a new logical id."""
import functools
import json
import re

from deploy.stack import (APIS, CERTIFICATE, KEYS, OWN_AUTHORIZER, POOL, SECRET, STREAM, TOPIC, TRUST_STORE, UI, VARIANTS, Refused, Stack, on,
                          same, transformed)

# Another value for each parameter without `AllowedValues`. A new parameter fails the tests until it is here.
OTHER = {
    "AllowedCidrs": "203.0.113.0/24", "VpcEndpointIds": "vpce-0c", "ThrottlingRate": 7, "ThrottlingBurst": 7, "StageName": "test",
    "BasePath": "/registry", "ExistingTable": "restored", "ReplicaRegion": "eu-west-1", "MemorySize": 1024, "IdRange": "5-9",
    "ReaderConcurrency": 3, "WriterConcurrency": 0, "AlarmTopicArn": TOPIC, "KmsDataKeys": "a:AAAA,b:BBBB",
    "KmsKeyArn": KEYS["KmsKeyArn"] + "2", "VpcId": "vpc-0b", "SubnetIds": "subnet-c,subnet-d", "AllowedCidr": "10.0.0.0/8",
    "CertificateArn": CERTIFICATE + "2", "AccessLogBucket": "logs", "TrustStoreArn": TRUST_STORE + "2", "CertificateRules": "DEFAULT",
    "UserPoolArn": POOL["UserPoolArn"] + "2", "UserPoolScopes": "registry/read", "AuthorizerArn": OWN_AUTHORIZER["AuthorizerArn"] + "2",
    "Grants": '{"*":["viewer"]}', "Issuers": "[]", "SecretArns": SECRET, "AccessCacheSeconds": 5, "AuditDays": 0, "AuditLogGroup": "audit",
    "KekKmsKeyArns": KEYS["KmsKeyArn"] + "3", "UiUrl": "https://a.example/ui", "UiDashboardUrl": "https://b.example/",
    "MaxStalenessSeconds": 5, "TableName": "restored", "MaxReadUnits": 900, "MaxWriteUnits": 50,
    "ExporterDestinations": "https://backup.example", "Settings": "REGISTRAR_OUTAGE_SECONDS=0",
    "ChangesDays": 7, "ChangesSource": "https://a.example", "EventBus": "orders", "WebhooksSecret": SECRET, "StreamArn": STREAM + "1",
}
# What a parameter needs beside it.
BESIDE = {"UserPoolArn": POOL, "UserPoolScopes": POOL, "AuthorizerArn": OWN_AUTHORIZER, "StageName": OWN_AUTHORIZER,
          "CertificateRules": {"TrustStoreArn": TRUST_STORE}, "TableName": {"ExistingTable": "", "TableName": "schemas"}}
BESIDE |= dict.fromkeys(("ChangesDays", "ExporterDestinations", "EventBus", "WebhooksSecret"), {"Changes": "true"})
BESIDE["StreamArn"] = {"Changes": "true", "ExistingTable": "schemas", "StreamArn": STREAM}


@functools.cache
def updates(variant):
    """Returns the stack before and after a change of each parameter, and of none."""
    first = Stack(variant, **KEYS, **UI)
    transformed.cache_clear()
    pairs = {"no parameter": (first, Stack(variant, **KEYS, **UI))}
    for name, declared in first.transformed["Parameters"].items():
        given = KEYS | UI | BESIDE.get(name, {})
        try:
            before = Stack(variant, **given) if name in BESIDE else first
            other = next(value for value in declared.get("AllowedValues") or [OTHER[name]] if str(value) != before.values[name])
            pairs[name] = before, Stack(variant, **given | {name: other})
        except Refused:
            is_of_feed = name == "Changes" or "Changes" in given
            assert (variant == "replica" and is_of_feed) or (variant, name) in {
                                       ("private", "AllowedCidrs"), ("replica", "ReplicaRegion"), ("replica", "AuditLogGroup"),
                                       ("replica", "MaxReadUnits"), ("replica", "MaxWriteUnits")}, name
    return pairs


def changing(variant, part):
    """Returns the parameters that change a part of the stack."""
    return {name for name, (before, after) in updates(variant).items() if part(after) != part(before)}


@on(*APIS)
def exactly_the_parameters_of_the_body_make_a_deployment(variant):
    in_body = changing(variant, lambda stack: stack.body)
    same(changing(variant, lambda stack: stack.one("Stage")["DeploymentId"]), in_body)
    assert {"Access", "UserPoolArn", "UserPoolScopes", "AuthorizerArn", "DefaultEndpoint", "Ui"} <= in_body


@on(*VARIANTS)
def exactly_the_parameters_of_a_function_publish_a_version(variant):
    """A version too many is an error, too: CloudFormation refuses to publish a function that has not changed."""
    for name in Stack(variant, **UI).all("Function"):
        published = changing(variant, lambda stack: stack.all("Alias").get(name + "Aliaslive", {}).get("FunctionVersion"))
        same(published, changing(variant, lambda stack: stack.all("Function").get(name, {}) | {"ReservedConcurrentExecutions": None}))


def version_ids(template):
    return {name for name, resource in template["Resources"].items() if resource["Type"] == "AWS::Lambda::Version"}


@on(*VARIANTS)
def a_default_gives_the_same_version_as_its_value(variant):
    """CloudFormation may hand the translator a parameter that was omitted, as a text, or leave the default to it."""
    name, given = VARIANTS[variant]
    same(version_ids(json.loads(transformed(name, **given))), version_ids(Stack(variant).transformed))


@on("default", "function-url")
def another_way_to_name_the_same_table_changes_the_function(variant):
    """It gives the version a new id, and Lambda refuses a version of a function that has not changed."""
    ways = {"default": [{}, {"ExistingTable": "own-table"}],
            "function-url": [{"ExistingTable": "own-table"}, {"ExistingTable": "", "TableName": "own-table"}]}
    before, after = (Stack(variant, **way).all("Function") for way in ways[variant])
    for name in before:
        assert json.dumps(before[name]).replace("<GlobalTable>", "own-table") != json.dumps(after[name]), name


@on(*VARIANTS)
def every_parameter_in_a_function_changes_it(variant):
    """A translator that puts the value of every parameter into the id of a version then publishes none in vain."""
    stack = Stack(variant, **UI)
    for name in stack.all("Function"):
        named = set(re.findall(r'(?:"Ref": "|\$\{)(\w+)', json.dumps(stack.transformed["Resources"][name]["Properties"])))
        changes = changing(variant, lambda stack: stack.all("Function").get(name, {}) | {"ReservedConcurrentExecutions": None})
        same(named & set(updates(variant)) - changes, set())


@on(*VARIANTS)
def old_versions_are_deleted(variant):
    stack = Stack(variant, **UI)
    same({stack.resources[name]["DeletionPolicy"] for name in stack.all("Version")}, {"Delete"})


@on(*VARIANTS)
def every_parameter_has_an_effect(variant):
    # `Rollout` needs alarms: monitoring.py.
    same(set(updates(variant)) - changing(variant, lambda stack: stack.resources), {"no parameter", "Rollout"})
