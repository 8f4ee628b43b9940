"""The table of a stack, the rights on it, and the update of a stack of an earlier release."""
import json
from pathlib import Path

from deploy.stack import KEYS, VARIANTS, Stack, on, refuses, same

READ = {"GetItem", "BatchGetItem", "Query", "Scan"}
# TransactWriteItems needs what its parts need.
WRITE = READ | {"PutItem", "UpdateItem", "DeleteItem", "ConditionCheckItem"}


def statements(stack, function):
    return [s for policy in stack.behind(function["Role"])["Policies"] for s in policy["PolicyDocument"]["Statement"]]


def uses(stack, table, replica=False):
    """Asserts that every function has this table, the rights that it needs on it, and no others."""
    for name, function in stack.all("Function").items():
        variables = function["Environment"]["Variables"]
        same((variables["REGISTRAR_TABLE"], variables.get("REGISTRAR_REPLICA")), (table, "true" if replica else None))
        needed = READ if replica or name == "ReadFunction" else WRITE
        same({(s["Effect"], action, s["Resource"]) for s in statements(stack, function) for action in s["Action"]},
             {("Allow", "dynamodb:" + action, "arn:aws:dynamodb:us-east-1:111122223333:table/" + table) for action in needed})


@on("default", "private")
def the_own_table_is_global_protected_and_retained(variant):
    stack = Stack(variant)
    table, resource = stack.one("GlobalTable"), stack.resources["GlobalTable"]
    same((resource["DeletionPolicy"], resource["UpdateReplacePolicy"]), ("Retain", "Retain"))
    same((table["BillingMode"], table["SSESpecification"]["SSEEnabled"]), ("PAY_PER_REQUEST", True))
    same(table["StreamSpecification"], {"StreamViewType": "NEW_AND_OLD_IMAGES"})
    same(table["TimeToLiveSpecification"], {"AttributeName": "expires", "Enabled": True})
    assert "GlobalSecondaryIndexes" not in table
    replica = {"Region": "us-east-1", "DeletionProtectionEnabled": True,
               "PointInTimeRecoverySpecification": {"PointInTimeRecoveryEnabled": True}}
    same(table["Replicas"], [replica])
    same(Stack(variant, ReplicaRegion="eu-west-1").one("GlobalTable")["Replicas"], [replica, replica | {"Region": "eu-west-1"}])
    uses(stack, "<GlobalTable>")


@on(*VARIANTS)
def an_existing_table_is_used_and_none_is_created(variant):
    stack = Stack(variant, ExistingTable="restored", Replica="false")
    same(list(stack.all("Table") | stack.all("GlobalTable")), [])
    uses(stack, "restored")


@on("default")
def an_existing_table_gets_no_second_region(variant):
    assert refuses(variant, ExistingTable="restored", ReplicaRegion="eu-west-1")


@on("default")
def the_throughput_of_the_own_table_can_be_capped(variant):
    assert "OnDemandThroughput" not in str(Stack(variant).one("GlobalTable"))
    table = Stack(variant, MaxReadUnits=900, MaxWriteUnits=50, ReplicaRegion="eu-west-1").one("GlobalTable")
    same([replica["ReadOnDemandThroughputSettings"] for replica in table["Replicas"]], [{"MaxReadRequestUnits": "900"}] * 2)
    same(table["WriteOnDemandThroughputSettings"], {"MaxWriteRequestUnits": "50"})
    assert refuses(variant, MaxReadUnits=0) and refuses(variant, MaxWriteUnits=50, ExistingTable="restored")


@on(*VARIANTS)
def a_replica_knows_that_it_is_one_and_has_no_right_to_write(variant):
    uses(Stack(variant, ExistingTable="schemas", Replica="true"), "schemas", replica=True)


@on(*VARIANTS)
def data_keys_add_only_the_right_to_decrypt_them(variant):
    plain, stack = Stack(variant), Stack(variant, **KEYS)
    for function in stack.all("Function").values():
        same([s for s in statements(stack, function) if s not in statements(plain, function)],
             [{"Sid": "DecryptDataKeys", "Effect": "Allow", "Action": "kms:Decrypt", "Resource": KEYS["KmsKeyArn"],
               "Condition": {"StringEquals": {"kms:EncryptionContext:registrar": "metadata"}}}])
    assert refuses(variant, KmsDataKeys="a:AAAA")


@on("default")
def the_update_of_a_stack_of_the_first_release_keeps_table_and_url(variant):
    old = json.loads(Path(__file__).with_name("stack-0.1.0.json").read_text())
    # `sam deploy` keeps the values that the stack has.
    new = Stack(variant, **old["parameters"], ExistingTable="registrar-Table-1")
    removed = {(r["Type"], r.get("DeletionPolicy")) for name, r in old["resources"].items() if name not in new.resources}
    same(removed, {("AWS::DynamoDB::Table", "Retain"), ("AWS::ApiGateway::Deployment", None)})
    for name in old["resources"].keys() & new.resources.keys():
        same(new.resources[name]["Type"], old["resources"][name]["Type"])
    same(new.all("GlobalTable"), {})
    same((new.outputs["Url"], new.outputs["TableName"]), (old["url"], "registrar-Table-1"))
    uses(new, "registrar-Table-1")
    same({key: Stack(variant).one("GlobalTable")[key] for key in old["keys"]}, old["keys"])


@on("default")
def the_update_of_a_stack_of_the_second_release_keeps_its_resources(variant):
    old = json.loads(Path(__file__).with_name("stack-0.2.0.json").read_text())
    new = Stack(variant, **old["parameters"])
    same({name: new.resources.get(name, {}).get("Type") for name in old["types"]}, old["types"])
    # CloudFormation replaces a REST API for no property, and a table for its name or keys.
    same(new.one("GlobalTable"), old["table"])
    same({name: new.outputs.get(name) for name in old["outputs"]}, old["outputs"])
