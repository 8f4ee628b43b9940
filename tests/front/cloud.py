"""The services behind the functions, played by moto: DynamoDB, Secrets Manager, CloudWatch Logs and Cognito."""
import itertools
import subprocess
import sys

import boto3
from serve.http_client import Http
from serve.paths import ROOT

REGION = "us-east-1"


class Cloud:
    """One moto process. Several deployments can share it."""

    def __enter__(self):
        self.process = subprocess.Popen([sys.executable, ROOT / "tests/conformance/moto/server.py"], stdout=subprocess.PIPE)
        self.url = "http://127.0.0.1:%d" % int(self.process.stdout.readline())
        self.numbers = itertools.count()
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.communicate()

    def client(self, service):
        return boto3.client(service, REGION, endpoint_url=self.url, aws_access_key_id="test", aws_secret_access_key="test")

    def new_table(self, described):
        """Creates a table with the keys of a template's table, and returns its name."""
        name, keys = "table-%d" % next(self.numbers), ("BillingMode", "AttributeDefinitions", "KeySchema")
        self.client("dynamodb").create_table(TableName=name, **{key: described[key] for key in keys})
        return name

    def new_secret(self, described):
        """Creates a secret with a value as a template's secret asks for, and returns its ARN."""
        secrets = self.client("secretsmanager")
        value = secrets.get_random_password(**described["GenerateSecretString"])["RandomPassword"]
        return secrets.create_secret(Name="generated-%d" % next(self.numbers), SecretString=value)["ARN"]

    def issuer(self, pool_arn):
        """Returns the `iss` of a user pool's tokens, and its JWKS."""
        pool = pool_arn.split("/")[-1]
        # moto finds the service of a request in this header.
        service = {"Authorization": "AWS4-HMAC-SHA256 Credential=test/20260101/%s/cognito-idp/aws4_request" % REGION}
        jwks = Http(self.url).get("/%s/.well-known/jwks.json" % pool, headers=service).json
        return "https://cognito-idp.%s.amazonaws.com/%s" % (REGION, pool), jwks


class UserPool:
    """A pool with one user in the groups `orders` and `staff`, who has signed in."""

    def __init__(self, cloud):
        cognito, password = cloud.client("cognito-idp"), "Only-for-m0to"
        pool = cognito.create_user_pool(PoolName="people")["UserPool"]
        within = {"UserPoolId": pool["Id"]}
        self.arn = pool["Arn"]
        self.client_id = cognito.create_user_pool_client(**within, ClientName="kafka")["UserPoolClient"]["ClientId"]
        user = cognito.admin_create_user(**within, Username="ada")["User"]
        (self.sub,) = (each["Value"] for each in user["Attributes"] if each["Name"] == "sub")
        cognito.admin_set_user_password(**within, Username="ada", Password=password, Permanent=True)
        for group in ("staff", "orders"):
            cognito.create_group(**within, GroupName=group)
            cognito.admin_add_user_to_group(**within, Username="ada", GroupName=group)
        tokens = cognito.admin_initiate_auth(**within, ClientId=self.client_id, AuthFlow="ADMIN_USER_PASSWORD_AUTH",
                                             AuthParameters={"USERNAME": "ada", "PASSWORD": password})["AuthenticationResult"]
        self.id_token, self.access_token = tokens["IdToken"], tokens["AccessToken"]
