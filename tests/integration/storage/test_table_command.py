"""`registrar table` over moto. tests/emulator/test_cargo_lambda.py deploys a function with its table and role."""
import json

import boto3
import pytest

from deploy.stack import Stack
from deploy.table import WRITE


@pytest.fixture
def tables(dynamodb):
    return boto3.client("dynamodb", "us-east-1", endpoint_url=dynamodb, aws_access_key_id="test", aws_secret_access_key="test")


@pytest.fixture
def table(registrar, dynamodb):
    return lambda command, name, *more: registrar("table", command, "--table", name, "--endpoint", dynamodb, *more)


def plain_table(tables, name, keys=("pk", "sk")):
    tables.create_table(TableName=name, BillingMode="PAY_PER_REQUEST",
                        KeySchema=[{"AttributeName": key, "KeyType": kind} for key, kind in zip(keys, ("HASH", "RANGE"), strict=False)],
                        AttributeDefinitions=[{"AttributeName": key, "AttributeType": "S"} for key in keys])


def protections(tables, name):
    recovery = tables.describe_continuous_backups(TableName=name)["ContinuousBackupsDescription"]["PointInTimeRecoveryDescription"]
    return (tables.describe_time_to_live(TableName=name)["TimeToLiveDescription"].get("AttributeName"),
            recovery["PointInTimeRecoveryStatus"] == "ENABLED",
            tables.describe_table(TableName=name)["Table"].get("DeletionProtectionEnabled", False))


def test_a_new_table_is_that_of_the_template(table, tables, monkeypatch):
    # SAM's translator asks for a region.
    monkeypatch.setenv("AWS_DEFAULT_REGION", "us-east-1")
    done = table("create", "as-template")
    assert (done.returncode, done.stdout) == (0, "") and "is created" in done.stderr
    wanted, made = Stack("default").one("GlobalTable"), tables.describe_table(TableName="as-template")["Table"]
    assert protections(tables, "as-template") == (wanted["TimeToLiveSpecification"]["AttributeName"], True, True)
    assert [made["KeySchema"], made["AttributeDefinitions"]] == [wanted["KeySchema"], wanted["AttributeDefinitions"]]
    assert made["BillingModeSummary"]["BillingMode"] == wanted["BillingMode"]
    assert made["StreamSpecification"]["StreamViewType"] == wanted["StreamSpecification"]["StreamViewType"]
    assert made["SSEDescription"]["SSEType"] == wanted["SSESpecification"]["SSEType"]


def test_a_table_of_registrar_gets_the_protections_and_keeps_its_data(table, tables, registrar, dynamodb):
    plain_table(tables, "unprotected")
    assert registrar("keys", "create", "--table", "unprotected", "--endpoint", dynamodb, "--principal", "ann").returncode == 0
    items = tables.scan(TableName="unprotected")["Items"]
    for _ in range(2):
        done = table("create", "unprotected")
        assert done.returncode == 0 and "exists" in done.stderr
    assert (protections(tables, "unprotected"), tables.scan(TableName="unprotected")["Items"]) == (("expires", True, True), items)


def test_the_table_of_another_program_is_left_alone(table, tables):
    plain_table(tables, "other-keys", ["id"])
    plain_table(tables, "other-items")
    tables.put_item(TableName="other-items", Item={"pk": {"S": "order"}, "sk": {"S": "1"}, "expires": {"N": "1"}})
    plain_table(tables, "other-expiry")
    tables.update_time_to_live(TableName="other-expiry", TimeToLiveSpecification={"AttributeName": "ttl", "Enabled": True})
    for name, why in [("other-keys", "its keys are not"), ("other-items", "has not written"), ("other-expiry", "the attribute ttl")]:
        before, done = protections(tables, name), table("create", name)
        assert (done.returncode, protections(tables, name)) == (1, before) and why in done.stderr


def test_the_policy_has_the_actions_of_the_template_on_one_table_and_one_log(table):
    missing = table("role", "for-role")
    assert missing.returncode == 1 and "run `registrar table create --table for-role`" in missing.stderr
    assert table("create", "for-role").returncode == 0
    on_table, on_log = json.loads(table("role", "for-role", "--function", "schemas").stdout)["Statement"]
    assert set(on_table["Action"]) == {"dynamodb:" + action for action in WRITE}
    assert on_table["Resource"] == "arn:aws:dynamodb:us-east-1:123456789012:table/for-role"
    assert on_log["Resource"] == "arn:aws:logs:us-east-1:123456789012:log-group:/aws/lambda/schemas:*"
    assert table("role", "for-role", "--function", "*").returncode == 2
