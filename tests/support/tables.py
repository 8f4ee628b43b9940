"""The items of tables in a DynamoDB imitation, read and written past the registry."""
import uuid

import boto3


class Tables:
    def __init__(self, endpoint):
        self.endpoint = endpoint
        self.client = boto3.client("dynamodb", endpoint_url=endpoint, region_name="us-east-1", aws_access_key_id="x", aws_secret_access_key="x")

    def flags(self, name):
        return ["--table", name, "--endpoint", self.endpoint]

    def items(self, name):
        pages = self.client.get_paginator("scan").paginate(TableName=name)
        return {(item["pk"]["S"], item["sk"]["S"]): item for page in pages for item in page["Items"]}

    def new(self, items=None):
        """Returns the name of a new table with these items, as DynamoDB's own restore makes one."""
        name, keys = f"t-{uuid.uuid4().hex}", {"pk": "HASH", "sk": "RANGE"}
        self.client.create_table(TableName=name, BillingMode="PAY_PER_REQUEST",
                                 KeySchema=[{"AttributeName": key, "KeyType": kind} for key, kind in keys.items()],
                                 AttributeDefinitions=[{"AttributeName": key, "AttributeType": "S"} for key in keys])
        self.write(name, [{"PutRequest": {"Item": item}} for item in (items or {}).values()])
        return name

    def remove(self, name, keys):
        self.write(name, [{"DeleteRequest": {"Key": {"pk": {"S": pk}, "sk": {"S": sk}}}} for pk, sk in keys])

    def write(self, name, writes):
        for at in range(0, len(writes), 25):
            self.client.batch_write_item(RequestItems={name: writes[at:at + 25]})
