"""Our changes to moto keep what the other tests rely on."""
import boto3
import pytest


def test_a_cancelled_transaction_changes_nothing(dynamodb):
    client = boto3.client("dynamodb", "us-east-1", endpoint_url=dynamodb, aws_access_key_id="test", aws_secret_access_key="test")
    client.create_table(TableName="cancelled", BillingMode="PAY_PER_REQUEST",
                        KeySchema=[{"AttributeName": "p", "KeyType": "HASH"}, {"AttributeName": "s", "KeyType": "RANGE"}],
                        AttributeDefinitions=[{"AttributeName": name, "AttributeType": "S"} for name in "ps"])

    def key(name):
        return {"p": {"S": name}, "s": {"S": "s"}}

    before = [key(name) | {"n": {"N": "1"}} for name in "abc"]
    for item in before:
        client.put_item(TableName="cancelled", Item=item)
    add = {"UpdateExpression": "ADD n :n", "ExpressionAttributeValues": {":n": {"N": "1"}}}
    actions = [("Update", {"Key": key("a"), **add}), ("Put", {"Item": key("b")}), ("Delete", {"Key": key("c")}),
               ("Update", {"Key": key("d"), **add}), ("Put", {"Item": key("e"), "ConditionExpression": "attribute_exists(p)"})]
    with pytest.raises(client.exceptions.TransactionCanceledException):
        client.transact_write_items(TransactItems=[{kind: action | {"TableName": "cancelled"}} for kind, action in actions])
    assert client.scan(TableName="cancelled")["Items"] == before
