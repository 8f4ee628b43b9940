"""`--table`, Glue and SigV4 with the profiles and endpoint settings of the AWS command line. Every endpoint is a server of this test."""
import hashlib
import json
import re
import time

import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec

from serve.stub import Response, forward
from support.schema_trees import write

ACCOUNT = "111122223333"
LATER = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 86_400))


@pytest.fixture
def aws(stub, dynamodb):
    """The portal of IAM Identity Center, and DynamoDB behind a front that notes the key and the region of each signature."""
    signatures = set()

    def answer(request):
        if request.method == "POST":
            signatures.add(re.search(r"Credential=(\w+)/\d+/([\w-]+)/dynamodb/", request.headers["Authorization"]).groups())
            return forward(dynamodb, request)
        is_known = request.path.startswith("/federation/credentials") and request.headers["x-amz-sso_bearer_token"] == "made-up"
        role = {"accessKeyId": "FROMSSO", "secretAccessKey": "test", "sessionToken": "test", "expiration": int(time.time() + 3600) * 1000}
        return Response({"roleCredentials": role}, 200 if is_known else 401)

    return stub(answer).url, signatures


@pytest.fixture
def first_key(registrar, serve, dynamodb, tmp_path, request):
    """Makes a key in a new table with only the given profile, and returns the finished command."""

    def run(profile, region="eu-west-1", flags=(), **env):
        table = re.sub(r"\W", "-", request.node.name)
        serve("--table", table, "--create-table", "--endpoint", dynamodb, "--region", region).stop()
        (tmp_path / ".aws").mkdir(exist_ok=True)
        (tmp_path / ".aws/config").write_text("[profile work]\n" + profile)
        unset = dict.fromkeys(["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_REGION"])
        chosen = {"AWS_PROFILE": "work", "AWS_CONFIG_FILE": str(tmp_path / ".aws/config")}
        done = registrar("keys", "create", "--table", table, "--principal", "admin", *flags, env=unset | chosen | env)
        assert done.returncode == 0 and done.stdout.startswith("rk_"), done
        return done

    return run


def cache(folder, name, token):
    folder.mkdir(parents=True)
    (folder / f"{name}.json").write_text(json.dumps(token))


def test_sso(aws, first_key, tmp_path):
    start = "https://example.invalid/start"
    token = {"startUrl": start, "region": "eu-west-1", "accessToken": "made-up", "expiresAt": LATER}
    cache(tmp_path / ".aws/sso/cache", hashlib.sha1(b"corp").hexdigest(), token)
    first_key(f"region = eu-west-1\nsso_session = corp\nsso_account_id = {ACCOUNT}\nsso_role_name = Admin\n"
              f"[sso-session corp]\nsso_start_url = {start}\nsso_region = eu-west-1\n",
              AWS_ENDPOINT_URL=aws[0], AWS_ENDPOINT_URL_SSO=aws[0])
    assert aws[1] == {("FROMSSO", "eu-west-1")}


def test_aws_login(aws, first_key, tmp_path):
    session = f"arn:aws:iam::{ACCOUNT}:user/admin"
    key = ec.generate_private_key(ec.SECP256R1()).private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.TraditionalOpenSSL, serialization.NoEncryption())
    credentials = {"accessKeyId": "FROMLOGIN", "secretAccessKey": "test", "sessionToken": "test", "accountId": ACCOUNT, "expiresAt": LATER}
    token = {"accessToken": credentials, "tokenType": "aws_sigv4", "refreshToken": "test", "idToken": "test", "clientId": "test",
             "dpopKey": key.decode()}
    cache(tmp_path / ".aws/login/cache", hashlib.sha256(session.encode()).hexdigest(), token)
    first_key(f"region = eu-west-1\nlogin_session = {session}\n", AWS_ENDPOINT_URL=aws[0])
    assert aws[1] == {("FROMLOGIN", "eu-west-1")}


def test_credential_process_and_the_endpoint_of_a_profile(aws, first_key, tmp_path):
    (tmp_path / "credentials.json").write_text(json.dumps({"Version": 1, "AccessKeyId": "FROMPROCESS", "SecretAccessKey": "test"}))
    done = first_key(f"region = eu-west-1\ncredential_process = cat {tmp_path}/credentials.json\nservices = local\n"
                     f"endpoint_url = http://127.0.0.1:1\n[services local]\ndynamodb =\n  endpoint_url = {aws[0]}\n")
    assert aws[1] == {("FROMPROCESS", "eu-west-1")} and "us-east-1" not in done.stderr


STATIC = "aws_access_key_id = STATIC\naws_secret_access_key = test\n"


def test_the_endpoint_of_the_service_wins_and_a_missing_region_warns(aws, first_key):
    done = first_key(STATIC, "us-east-1", AWS_ENDPOINT_URL="http://127.0.0.1:1", AWS_ENDPOINT_URL_DYNAMODB=aws[0])
    assert aws[1] == {("STATIC", "us-east-1")} and "no AWS region is set, so us-east-1 is used" in done.stderr


def test_the_flag_wins_over_all_settings(aws, first_key):
    first_key(STATIC + "region = eu-west-1\n", flags=["--endpoint", aws[0]], AWS_ENDPOINT_URL_DYNAMODB="http://127.0.0.1:1",
              AWS_USE_FIPS_ENDPOINT="true", AWS_USE_DUALSTACK_ENDPOINT="true")
    assert aws[1] == {("STATIC", "eu-west-1")}


ROLE = f"""role_arn = arn:aws:iam::{ACCOUNT}:role/reader\nsource_profile = base\n[profile base]\n{STATIC}"""
ASSUMED = f"""<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>ASSUMED</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
<SessionToken>t</SessionToken><Expiration>{LATER}</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>"""
ANSWERS = {"sts": ASSUMED, "glue": '{"Schemas": []}', "execute-api": "[]"}


@pytest.fixture
def services(stub):
    """STS, Glue and a registry behind a gateway at one address. Notes the key, the region and the service of each signature."""
    signatures = set()

    def answer(request):
        signature = re.search(r"Credential=(\w+)/\d+/([\w-]+)/([\w-]+)/", request.headers["Authorization"]).groups()
        signatures.add(signature)
        return Response(ANSWERS[signature[2]])

    return stub(answer).url, signatures


@pytest.mark.parametrize("region", [None, "eu-west-1"])
def test_the_role_for_a_table_is_assumed_with_or_without_a_region(region, aws, services, first_key):
    used = region or "us-east-1"
    done = first_key((f"region = {region}\n" if region else "") + ROLE, used, AWS_ENDPOINT_URL=services[0], AWS_ENDPOINT_URL_DYNAMODB=aws[0])
    assert (services[1], aws[1]) == ({("STATIC", used, "sts")}, {("ASSUMED", used)})
    assert done.stderr.count("no AWS region is set, so us-east-1 is used") == (region is None)


@pytest.mark.parametrize("region", [None, "eu-west-1"])
@pytest.mark.parametrize("service", ["glue", "execute-api"])
def test_glue_and_signed_requests_warn_only_without_a_region(service, region, services, registrar, serve, tmp_path):
    (tmp_path / "config").write_text("[default]\n" + ROLE)
    env = {"AWS_ACCESS_KEY_ID": None, "AWS_SECRET_ACCESS_KEY": None, "AWS_REGION": region, "AWS_DEFAULT_REGION": None,
           "AWS_CONFIG_FILE": str(tmp_path / "config"), "AWS_ENDPOINT_URL": services[0]}
    if service == "glue":
        done = registrar("import", "--from-glue", "old", "--id-table", "ids.csv", "--url", serve().url, env=env)
    else:
        done = registrar("subjects", "--url", services[0], env=env | {"REGISTRAR_SIGV4_SERVICE": service})
    used = region or "us-east-1"
    assert done.returncode == 0, done.stderr
    assert services[1] == {("STATIC", used, "sts"), ("ASSUMED", used, service)}
    assert done.stderr.count("no AWS region is set, so us-east-1 is used") == (region is None)


@pytest.mark.parametrize("command", ["keys list --table schemas", "subjects"])
def test_a_profile_with_mfa_is_told_how_to_go_on(command, stub, registrar, tmp_path):
    denial = "<ErrorResponse><Error><Code>AccessDenied</Code><Message>MFA is required</Message></Error></ErrorResponse>"
    url = stub(lambda _: Response(denial, 403)).url
    (tmp_path / "config").write_text(f"[default]\nmfa_serial = arn:aws:iam::{ACCOUNT}:mfa/admin\n" + ROLE)
    env = {"AWS_ACCESS_KEY_ID": None, "AWS_SECRET_ACCESS_KEY": None, "AWS_CONFIG_FILE": str(tmp_path / "config"), "AWS_ENDPOINT_URL": url}
    signed = {"SCHEMA_REGISTRY_URL": url, "REGISTRAR_SIGV4_SERVICE": "execute-api"} if command == "subjects" else {}
    done = registrar(*command.split(), env=env | signed)
    assert done.returncode != 0 and "aws configure export-credentials" in done.stderr and "AWS_CA_BUNDLE" in done.stderr, done
    assert "MFA is required" in done.stderr and "ErrorMetadata" not in done.stderr and "Error {" not in done.stderr, done.stderr


COMMANDS = {"table": ["keys", "create", "--table", "schemas", "--principal", "admin"],
            "glue": ["import", "--from-glue", "shop", "--id-table", "ids.csv", "--dry-run", "--url", "URL"]}
KEYS = "aws_access_key_id = {}\naws_secret_access_key = test\n"


@pytest.fixture(params=COMMANDS)
def with_files(request, registrar, serve, stub, tmp_path):
    """Runs a command on a machine with a role, and returns its stderr and the keys with which it has signed."""
    role = {"AccessKeyId": "ROLE", "SecretAccessKey": "test", "Token": "test", "Expiration": LATER}
    aws = stub(lambda asked: Response(role) if asked.method == "GET" else Response({"__type": "AccessDeniedException"}, 400))
    words = [serve().url if word == "URL" else word for word in COMMANDS[request.param]]

    def run(config="", credentials="", **env):
        write(tmp_path, {".aws/config": config, ".aws/credentials": credentials})
        aws.requests.clear()
        machine = {"AWS_ENDPOINT_URL": aws.url, "AWS_CONTAINER_CREDENTIALS_FULL_URI": f"{aws.url}/role",
                   "AWS_CONFIG_FILE": str(tmp_path / ".aws/config"), "AWS_SHARED_CREDENTIALS_FILE": str(tmp_path / ".aws/credentials")}
        done = registrar(*words, env=dict.fromkeys(["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"]) | machine | env)
        signed = [asked.headers["Authorization"] for asked in aws.requests if asked.method == "POST"]
        return done.stderr, {re.search(r"Credential=(\w+)", header)[1] for header in signed}

    return run


def test_a_missing_profile_does_not_fall_back_on_the_machine_s_role(with_files):
    credentials = "[staging]\n" + KEYS.format("STAGING")
    assert with_files(credentials=credentials)[1] == {"ROLE"}
    assert with_files(credentials=credentials, AWS_PROFILE="staging")[1] == {"STAGING"}
    message, signers = with_files(credentials=credentials, AWS_PROFILE="stagin")
    assert "the AWS profile stagin does not exist; the profiles are: staging" in message and not signers


BOTH = "[default]\n" + KEYS.format("DEFAULT") + "[staging]\n" + KEYS.format("STAGING")


def assuming(section, source):
    return f"[{section}]\nrole_arn = arn:aws:iam::{ACCOUNT}:role/a\nsource_profile = {source}\n"


def test_either_variable_chooses_the_profile(with_files):
    for variables in {"AWS_DEFAULT_PROFILE": "staging"}, {"AWS_DEFAULT_PROFILE": "staging", "AWS_PROFILE": "staging"}:
        message, signers = with_files(credentials=BOTH, **variables)
        assert "warning" not in message and signers == {"STAGING"}


@pytest.mark.parametrize(("config", "variables", "cause"), [
    ("", {"AWS_PROFILE": ""}, "AWS_PROFILE is set but empty"),
    ("", {"AWS_DEFAULT_PROFILE": ""}, "AWS_DEFAULT_PROFILE is set but empty"),
    ("", {"AWS_DEFAULT_PROFILE": "stagin"}, "the AWS profile stagin does not exist"),
    ("", {"AWS_PROFILE": "default", "AWS_DEFAULT_PROFILE": "staging"}, "unset one of them"),
    (assuming("default", "compnay"), {}, "compnay, which is the source_profile of default, does not exist"),
    (assuming("profile a", "b") + assuming("profile b", "compnay"), {"AWS_PROFILE": "a"}, "compnay, which is the source_profile of b,"),
    (assuming("profile a", "b") + "[profile b]\nregion = eu-west-1\n", {"AWS_PROFILE": "a"}, "b, which is the source_profile of a, has no"),
])
def test_an_unclear_account_is_refused(with_files, config, variables, cause):
    message, signers = with_files(config, BOTH, **variables)
    assert cause in message and not signers


def test_keys_in_the_environment_come_first_and_the_role_last(with_files):
    keys = {"AWS_ACCESS_KEY_ID": "VARIABLE", "AWS_SECRET_ACCESS_KEY": "test"}
    assert with_files(assuming("default", "compnay"), AWS_PROFILE="", **keys)[1] == {"VARIABLE"}
    assert with_files("[profile bare]\nregion = eu-west-1\n", BOTH, AWS_PROFILE="bare")[1] == {"ROLE"}


def test_a_command_says_where_the_aws_cli_would_choose_other_credentials(with_files):
    process = json.dumps({"Version": 1, "AccessKeyId": "PROCESS", "SecretAccessKey": "test"})
    message, signers = with_files(f"[default]\ncredential_process = echo '{process}'\n", BOTH)
    assert "has both keys and credential_process" in message and signers == {"PROCESS"}


@pytest.mark.parametrize(("settings", "command"), [
    (f"login_session = arn:aws:iam::{ACCOUNT}:user/admin\n", "aws login"),
    (f"sso_start_url = https://example.invalid\nsso_region = eu-west-1\nsso_account_id = {ACCOUNT}\nsso_role_name = A\n", "aws sso login")])
@pytest.mark.parametrize("profile", ["work", "role"])
def test_an_ended_sign_in_names_the_command_that_renews_it(with_files, settings, command, profile):
    config = f"[profile role]\nrole_arn = arn:aws:iam::{ACCOUNT}:role/a\nsource_profile = work\n[profile work]\n{settings}"
    message, signers = with_files(config, AWS_PROFILE=profile)
    assert f"`{command} --profile work`" in message and "mfa_serial" not in message and not signers
