"""Our changes to moto keep what the other tests rely on."""
import boto3
import pytest
from moto.server import ThreadedMotoServer


def client_with_table(endpoint, table):
    client = boto3.client("dynamodb", "us-east-1", endpoint_url=endpoint, aws_access_key_id="test", aws_secret_access_key="test")
    by_sort_key = {"IndexName": "by-s", "KeySchema": [{"AttributeName": "s", "KeyType": "HASH"}], "Projection": {"ProjectionType": "ALL"}}
    client.create_table(TableName=table, BillingMode="PAY_PER_REQUEST", GlobalSecondaryIndexes=[by_sort_key],
                        KeySchema=[{"AttributeName": "p", "KeyType": "HASH"}, {"AttributeName": "s", "KeyType": "RANGE"}],
                        AttributeDefinitions=[{"AttributeName": name, "AttributeType": "S"} for name in "ps"])
    return client


def pages_of_queries(endpoint):
    client = client_with_table(endpoint, "queried")
    values = [{"S": ""}, {"N": "0"}, {"B": b"\0\xff"}, {"BOOL": False}, {"NULL": True}, {"SS": ["a"]}, {"NS": ["1"]}, {"BS": [b"a"]},
              {"L": []}, {"L": [{"M": {}}, {"M": {"S": {"N": "1"}}}]}]
    for partition in "ba":
        for sort_key, value in zip("3709158264", values, strict=True):
            client.put_item(TableName="queried", Item={"p": {"S": partition}, "s": {"S": sort_key}, "v": value})
    queries = [("p", "a", {}), ("p", "absent", {}), ("p", "b", {"ScanIndexForward": False}), ("s", "7", {"IndexName": "by-s"})]
    return [page | {"ResponseMetadata": None} for name, value, more in queries for page in client.get_paginator("query").paginate(
        TableName="queried", Limit=3, KeyConditionExpression=f"{name} = :v", ExpressionAttributeValues={":v": {"S": value}}, **more)]


def test_queries_answer_as_in_plain_moto(dynamodb, request):
    plain = ThreadedMotoServer("127.0.0.1", 0, verbose=False)
    plain.start()
    request.addfinalizer(plain.stop)
    expected = pages_of_queries(f"http://127.0.0.1:{plain.get_host_and_port()[1]}")
    assert sum(page["Count"] for page in expected) == 22
    assert pages_of_queries(dynamodb) == expected


def test_a_cancelled_transaction_changes_nothing(dynamodb):
    client = client_with_table(dynamodb, "cancelled")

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
