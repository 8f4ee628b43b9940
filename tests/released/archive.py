"""The archive of what one release has stored and answered. `make.py` writes it.

    folder/        a data folder, whose server was killed
    table.jsonl    the items of a DynamoDB table, with binary values in base64
    bundle.jsonl   an export, if the release could make one
    complete.jsonl an export of the folder with `--complete`, since 0.3.0
    NAME.json      for each of these: the API key that opens it, and each request with the response of the release
"""
import base64
import hashlib
import json
import tarfile
from pathlib import Path
from typing import Any

import boto3

from released.contents import Call, Json
from serve.http_client import MEDIA_TYPE
from support.registry import Registry

FOLDER = Path(__file__).parent
LONGEST_TEXT = 2_000
# These releases are named by their commits, and later ones by their versions.
BEFORE_0_3 = ("7d27e7c", "f71c3dc", "5cf9062")
BEFORE_0_6 = (*BEFORE_0_3, "0.3.0", "0.4.0", "65607f7b", "0.5.0")
BEFORE_0_14 = {*BEFORE_0_6, *(f"0.{minor}.0" for minor in range(6, 14))}


def unpack(release: str, to: Path) -> Path:
    with tarfile.open(FOLDER / f"{release}.tar.xz") as archive:
        archive.extractall(to, filter="data")
    return to


def shortened(value: Json) -> Json:
    """Replaces long texts by their hashes."""
    if isinstance(value, dict):
        return {name: shortened(member) for name, member in value.items()}
    if isinstance(value, list):
        return [shortened(entry) for entry in value]
    if isinstance(value, str) and len(value) > LONGEST_TEXT:
        return "sha256:" + hashlib.sha256(value.encode()).hexdigest()
    return value


class Recorder:
    """Sends recorded calls to a running registry, and returns the responses in their recorded form."""

    def __init__(self, url: str, key: str | None) -> None:
        self.registry = Registry(url, {"Accept": MEDIA_TYPE} | ({"Authorization": f"Bearer {key}"} if key else {}))

    def ask(self, call: Call) -> dict[str, Json]:
        status, body = self.registry.ask(*call)
        return {"status": status, "body": body}

    def must(self, call: Call) -> Json:
        answer = self.ask(call)
        assert answer["status"] < 300, f"{call[0]} {call[1]}: {answer}"
        return answer["body"]


def dynamodb_client(url: str) -> Any:
    return boto3.client("dynamodb", endpoint_url=url, region_name="us-east-1", aws_access_key_id="test", aws_secret_access_key="test")


def dump_table(url: str, table: str) -> str:
    pages = dynamodb_client(url).get_paginator("scan").paginate(TableName=table)
    items = (item for page in pages for item in page["Items"])
    return "".join(json.dumps(item, default=lambda binary: base64.b64encode(binary).decode()) + "\n" for item in items)


def load_table(url: str, table: str, dump: str) -> None:
    client, keys = dynamodb_client(url), {"pk": "HASH", "sk": "RANGE"}
    client.create_table(TableName=table, BillingMode="PAY_PER_REQUEST",
                        KeySchema=[{"AttributeName": name, "KeyType": kind} for name, kind in keys.items()],
                        AttributeDefinitions=[{"AttributeName": name, "AttributeType": "S"} for name in keys])
    for line in dump.splitlines():
        item = json.loads(line, object_hook=lambda value: {"B": base64.b64decode(value["B"])} if set(value) == {"B"} else value)
        client.put_item(TableName=table, Item=item)
