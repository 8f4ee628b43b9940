"""The function URL and the load balancer, by the real SAM CLI, over a table of `registrar table create`."""
import pytest

from emulator import clients
from emulator.cloud import REGION
from serve.http_client import Http

pytestmark = pytest.mark.long


def test_the_function_url_serves_the_first_key_and_nobody_else(cloud):
    cloud.run("registrar", "table", "create", "--table", "behind-url")
    stack = cloud.deploy("function-url", ExistingTable="behind-url")
    assert [Http(stack.url).get(path).status for path in ("/ready", "/subjects")] == [200, 401]
    clients.check_formats(stack.url, stack.key)
    clients.check_names(stack.url, stack.key)
    clients.check_gzip(stack.url, stack.admin)


def test_the_load_balancer_serves_each_format(cloud):
    cloud.run("registrar", "table", "create", "--table", "behind-balancer")
    ec2 = cloud.client("ec2")
    vpc = ec2.create_vpc(CidrBlock="10.0.0.0/16")["Vpc"]["VpcId"]
    subnets = [ec2.create_subnet(VpcId=vpc, CidrBlock=f"10.0.{number}.0/24", AvailabilityZone=REGION + zone)["Subnet"]["SubnetId"]
               for number, zone in enumerate("ab")]
    # The emulator has no TLS, and the template allows plain HTTP only without keys.
    stack = cloud.deploy("load-balancer", ExistingTable="behind-balancer", VpcId=vpc, SubnetIds=",".join(subnets), Access="anonymous")
    # The emulator ignores the property `Targets`.
    for name in ("Read", "Write"):
        alias = {"Id": stack.physical_id(name + "FunctionAliaslive")}
        cloud.client("elbv2").register_targets(TargetGroupArn=stack.physical_id(name + "Targets"), Targets=[alias])
    clients.check_formats(stack.url, None)
    clients.check_names(stack.url, None)
