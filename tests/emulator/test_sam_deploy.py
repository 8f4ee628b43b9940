"""The life of a stack of template.yaml, by the real SAM CLI and under the template's own roles. The tests run in their order."""
import botocore.exceptions
import pytest

from emulator import clients
from serve.http_client import Http
from serve.process import Serve

SCHEMA = {"schema": '"int"'}


@pytest.fixture(scope="module")
def stack(cloud):
    return cloud.deploy(Codecs="true", Ui="true", StoreRefusals="true")


def versions(stack):
    listed = stack.cloud.client("lambda").list_versions_by_function(FunctionName=stack.outputs["ReadFunctionName"])["Versions"]
    return [each["Version"] for each in listed if each["Version"] != "$LATEST"]


def test_a_new_stack_answers_only_its_probes_and_prints_the_next_commands(stack):
    api = Http(stack.url)
    assert [api.get(path).status for path in ("/live", "/health", "/ready", "/", "/subjects", "/x/keys")] == [200] * 3 + [401] * 3
    assert api.post("/subjects/s/versions", SCHEMA).status == 401
    assert "registrar keys create" in stack.printed
    assert stack.outputs["DoctorCommand"] == f"registrar doctor {stack.url} --write"


def test_confluent_kafka_works_with_the_first_key_in_each_format(stack):
    clients.check_formats(stack.url, stack.key)


def test_names_and_compressed_responses_pass_the_gateway_unchanged(stack):
    clients.check_names(stack.url, stack.key)
    clients.check_gzip(stack.url, stack.admin)


def test_the_printed_doctor_command_passes(stack):
    checks = stack.doctor()
    others = {name: check["status"] for name, check in checks.items() if check["status"] != "ok"}
    assert others == dict.fromkeys(["TLS", "feed", "idle"], "left out"), checks


def test_the_codec_function_decodes_for_a_key(stack):
    api = Http(stack.url)
    schema_id = api.post("/subjects/numbers/versions", SCHEMA, headers=stack.admin).json["id"]
    message = api.post("/x/encode", {"id": schema_id, "value": 21}, headers=stack.admin).json["message"]
    assert api.post("/x/decode", {"message": message}, headers=stack.admin).json["value"] == 21
    assert api.post("/x/decode", {"message": message}).status == 401


def test_the_first_key_signs_in_to_the_web_ui(stack):
    assert Http(stack.url).post("/subjects/seen-in-the-ui/versions", SCHEMA, headers=stack.admin).status == 200
    assert stack.outputs["PagesUrl"] == stack.url + "/ui"
    assert "seen-in-the-ui" in clients.signed_in_page(stack.url, stack.key, "https")


def test_the_role_of_the_read_function_cannot_write(stack):
    """So the emulator enforces roles, and the other tests show that they suffice."""
    cloud = stack.cloud
    role = cloud.client("lambda").get_function_configuration(FunctionName=stack.outputs["ReadFunctionName"])["Role"]
    table, item = cloud.client("dynamodb", role), {"pk": {"S": "x"}, "sk": {"S": "x"}}
    assert "Item" not in table.get_item(TableName=stack.outputs["TableName"], Key=item)
    with pytest.raises(botocore.exceptions.ClientError, match="AccessDenied"):
        table.put_item(TableName=stack.outputs["TableName"], Item=item)


def test_a_changed_parameter_reaches_callers_and_the_old_version_is_deleted(stack):
    before = versions(stack)
    stack.update(AnonymousRead="true")
    assert Http(stack.url).get("/subjects").status == 200
    assert Http(stack.url).post("/subjects/s/versions", SCHEMA).status == 401
    assert len(versions(stack)) == 1 and versions(stack) != before


@pytest.mark.long
def test_a_narrower_fence_shuts_a_key_out(stack):
    stack.update(AllowedCidrs="203.0.113.0/24")
    assert Http(stack.url).get("/subjects", headers=stack.admin).status == 403
    stack.update(AllowedCidrs="127.0.0.0/8")
    assert Http(stack.url).get("/subjects", headers=stack.admin).status == 200


def test_deleting_the_stack_keeps_the_table(stack):
    assert Http(stack.url).post("/subjects/kept/versions", SCHEMA, headers=stack.admin).status == 200
    stack.delete()
    cloud, table = stack.cloud, stack.outputs["TableName"]
    assert stack.outputs["ReadFunctionName"] not in [each["FunctionName"] for each in cloud.client("lambda").list_functions()["Functions"]]
    with Serve("--listen", "127.0.0.1:0", "--table", table, env=cloud.env) as server:
        assert Http(server.url).get("/subjects/kept/versions", headers=stack.admin).json == [1]
    cloud.run("registrar", "verify", "--table", table)
