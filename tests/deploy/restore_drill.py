"""The restore of docs/operate/backup-restore.md with infra/restore.py, against moto: `tests/run aws -k restore_drill`.

moto ignores the point in time and copies the table as it is. So the changes that a restore loses are made after the copy.
"""
import json
import os
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
import boto3
from deploy.stack import Stack
from serve.checks import Checks
from serve.http_client import Http
from serve.paths import ROOT
from serve.process import Serve, binary


def script(*arguments):
    return subprocess.run([sys.executable, ROOT / "infra/restore.py", *arguments], capture_output=True, text=True, timeout=120)


def serve(endpoint, **parameters):
    """Starts `serve` with the environment that the template gives the write function."""
    variables = Stack("default", Access="anonymous", **parameters).all("Function")["WriteFunction"]["Environment"]["Variables"]
    return Serve("--listen", "127.0.0.1:0", "--endpoint", endpoint, env={name: value for name, value in variables.items() if value})


def register(client, subject, size):
    schema = json.dumps({"type": "fixed", "name": "F", "size": size})
    return client.post("/subjects/%s/versions" % subject, {"schema": schema}).json["id"]


def cache_epochs(dynamodb, table):
    return {item["ep"]["B"] for item in dynamodb.scan(TableName=table)["Items"] if item["pk"]["S"].startswith("EPO/")}


def drill(checks, endpoint):
    dynamodb, table = boto3.client("dynamodb"), Stack("default").one("GlobalTable")
    dynamodb.create_table(TableName="source", **{key: table[key] for key in ("BillingMode", "AttributeDefinitions", "KeySchema")})
    with serve(endpoint, ExistingTable="source") as server:
        client = Http(server.url)
        first = register(client, "orders", 1)
        before = client.get("/subjects/orders/versions/1").json
        printed = script("table", "source", "restored", "--time", "2026-12-01T09:30:00Z").stdout
        checks.equal(len(cache_epochs(dynamodb, "restored") - cache_epochs(dynamodb, "source")), 16, "no cache epoch repeats")
        lost = [register(client, ":.other:s%d" % size, size) for size in (2, 3, 4)]
        client.delete("/subjects/orders")
        client.delete("/subjects/orders?permanent=true")
        checks.equal(client.get("/schemas/ids/%d?subject=orders" % first).status, 404, "the accident removes a schema")
    printed += "IdRange=%d-2147483647" % (max(lost) + 1)
    with serve(endpoint, **dict(line.split("=") for line in printed.split())) as server:
        client = Http(server.url)
        checks.equal(client.get("/subjects/orders/versions/1").json, before, "the restored table has it")
        checks.equal(client.get("/subjects/:.other:s2/versions").status, 404, "later changes are lost")
        checks.equal(register(client, ":.other:new", 5), max(lost) + 1, "no lost id is given out again")
        for needs_recount in (True, False):
            stats, found = client.get("/stats").json, [row["subject"] for row in client.get("/search?q=record:F").json]
            checks.equal((stats["subjects"], stats["needsRecount"], found), (2, needs_recount, ["orders", ":.other:new"]),
                         "counts and search %s the rebuild" % ("before" if needs_recount else "after"))
            subprocess.run([binary(), "upgrade", "--table", "restored", "--endpoint", endpoint], check=True, capture_output=True, timeout=120)
    backups = dynamodb.describe_continuous_backups(TableName="restored")["ContinuousBackupsDescription"]
    checks.equal(backups["PointInTimeRecoveryDescription"]["PointInTimeRecoveryStatus"], "ENABLED", "it can be restored in turn")
    checks.true(dynamodb.describe_table(TableName="restored")["Table"]["DeletionProtectionEnabled"], "it cannot be deleted")
    checks.equal(dynamodb.describe_time_to_live(TableName="restored")["TimeToLiveDescription"],
                 {"TimeToLiveStatus": "ENABLED", "AttributeName": table["TimeToLiveSpecification"]["AttributeName"]}, "its audit expires")
    checks.equal(script("table", "source", "restored").returncode, 1, "a table that exists is refused as the target")
    checks.equal(script("protect", "restored").stdout, "ExistingTable=restored\n", "an interrupted restore can be finished")
    dynamodb.update_time_to_live(TableName="source", TimeToLiveSpecification={"AttributeName": "ts", "Enabled": True})
    checks.true("attribute ts" in script("protect", "source").stderr, "an expiry by another attribute is refused")


def main():
    checks = Checks()
    with subprocess.Popen([sys.executable, ROOT / "tests/conformance/moto/server.py"], stdout=subprocess.PIPE) as moto:
        try:
            endpoint = "http://127.0.0.1:%d" % int(moto.stdout.readline())
            os.environ.update(AWS_ENDPOINT_URL_DYNAMODB=endpoint, AWS_REGION="us-east-1", AWS_DEFAULT_REGION="us-east-1",
                              AWS_ACCESS_KEY_ID="test", AWS_SECRET_ACCESS_KEY="test")
            drill(checks, endpoint)
        finally:
            moto.kill()
    checks.finish("restore")


if __name__ == "__main__":
    main()
