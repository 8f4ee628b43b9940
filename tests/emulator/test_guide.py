"""The commands and examples of docs/operate/aws.md, by the real SAM CLI and AWS CLI. The emulator has no VPC network, ECS agent or MSK."""
import json
import re
import sys

import pytest

from emulator import clients
from emulator.cloud import REGION, SAM, Cloud
from serve.http_client import Http
from serve.paths import ROOT

pytestmark = pytest.mark.long
GUIDE = (ROOT / "docs/operate/aws.md").read_text()
PRODUCE = """
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.serialization import SerializationContext
print(AvroSerializer(registry, '"long"')(7, SerializationContext("orders", "value")).hex())
"""


def block(heading):
    return re.search(rf"## {heading}\n.*?^```\w+\n(.*?)^```", GUIDE, re.S | re.M)[1]


@pytest.fixture
def account(tmp_path):
    """An emulator for one test, because the guide's names are fixed."""
    cloud = Cloud(tmp_path)
    cloud.env["HOME"] = str(tmp_path)
    (tmp_path / "bin/aws").symlink_to((ROOT / "tests/.venv/awscli/bin/aws").resolve(strict=True))
    with cloud.started():
        yield cloud


def follow(account, deployment, own_values):
    """Runs the guide up to the stored key, keeps the variables that it exports, and returns the URL."""
    script = "".join(map(block, [deployment, "Create the first key", "Store a client's key"]))
    for shown, own in own_values.items():
        script = script.replace(shown, own)
    names = ["SCHEMA_REGISTRY_URL", "REGISTRAR_API_KEY_FILE"]
    *_, url, key_file = account.run("bash", "-euo", "pipefail", "-c", f"{SAM}{script}printenv {' '.join(names)}").splitlines()
    assert url.startswith(account.url + "/"), url
    account.env |= dict(zip(names, [url, key_file], strict=True))
    return url


def member(account, secret, name):
    return json.loads(account.client("secretsmanager").get_secret_value(SecretId=secret)["SecretString"])[name]


def user_info_on_ecs(account):
    arn = account.client("secretsmanager").describe_secret(SecretId="registrar-orders")["ARN"]
    container = json.loads(block("ECS and Fargate").replace("SECRET_ARN", arn))
    account.client("ecs").register_task_definition(family="orders", memory="512", containerDefinitions=[container])
    return ":".join(member(account, *secret["valueFrom"].rsplit(":", 3)[:2]) for secret in container["secrets"])


def user_info_on_msk_connect(account):
    provider = re.search(r"^config.providers=(\w+)", GUIDE, re.M)[1]
    setting = re.search(r"^value.converter.basic.auth.user.info=(.*)", GUIDE, re.M)[1]
    return re.sub(rf"\$\{{{provider}:(.*?):(.*?)\}}", lambda found: member(account, *found.groups()), setting)


def test_the_public_path_leads_to_a_producer_with_its_own_key(account):
    account.build("default")
    url = follow(account, "Public REST API", {"203.0.113.0/24": "127.0.0.0/8"})
    account.run(*re.search(r"`(registrar doctor.*?)`", GUIDE)[1].split())
    message = account.run(sys.executable, "-c", block("Lambda, EC2 and EKS") + PRODUCE).strip()
    admin_key = (account.folder / "admin.key").read_text().strip()
    stored = Http(url).get("/subjects/orders-value/versions/1", headers={"Authorization": f"Bearer {admin_key}"}).json
    assert message == f"00{stored['id']:08x}0e"
    assert "orders-value" in clients.signed_in_page(url, admin_key, "https")

    user_info = user_info_on_ecs(account)
    assert user_info == user_info_on_msk_connect(account)
    producer = {"Authorization": "Bearer rk_" + user_info.replace(":", "_")}
    for subject, status in [("bills-value", 403), ("orders-value", 409)]:
        assert Http(url).post(f"/subjects/{subject}/versions", {"schema": '"string"'}, headers=producer).status == status
    assert "key:orders" in account.run("registrar", "why", "orders-value")


def test_the_private_path_stores_a_key_and_refuses_outsiders(account):
    ec2 = account.client("ec2")
    vpc = ec2.create_vpc(CidrBlock="10.0.0.0/16")["Vpc"]["VpcId"]
    own = {"vpc-0abc": vpc, "sg-0abc": ec2.create_security_group(VpcId=vpc, GroupName="clients", Description="clients")["GroupId"]}
    subnets = [ec2.create_subnet(VpcId=vpc, CidrBlock=f"10.0.{number}.0/24", AvailabilityZone=REGION + zone)["Subnet"]["SubnetId"]
               for number, zone in enumerate("ab")]
    account.build("private")
    url = follow(account, "Private REST API", own | {"subnet-0a subnet-0b": " ".join(subnets)})
    (endpoint,) = ec2.describe_vpc_endpoints()["VpcEndpoints"]
    (api,) = account.client("apigateway").get_rest_apis()["items"]
    assert endpoint["VpcEndpointId"] in str(api["policy"])
    producer = {"Authorization": "Bearer rk_" + user_info_on_ecs(account).replace(":", "_")}
    refusal = Http(url).get("/subjects", headers=producer)
    assert refusal.status == 403 and b"execute-api:Invoke" in refusal.body
