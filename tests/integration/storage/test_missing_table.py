"""The commands that work on a table, in a new account, in the wrong region, and after a stack was deleted."""
import boto3
import pytest

from serve.http_client import Http
from serve.stub import Response, forward

NEW_KEY = ("keys", "create", "--principal", "admin")


def failing(dynamodb, operation, errors):
    def respond(request):
        return Response(errors.pop(), 400) if errors and request.headers["X-Amz-Target"].endswith(operation) else forward(dynamodb, request)

    return respond


@pytest.mark.parametrize(("exception", "times", "status"), [
    ("NotFoundException", 1, 0), ("DisabledException", 1, 1), pytest.param("NotFoundException", 1000, 1, marks=pytest.mark.long)])
def test_table_create_waits_only_for_a_new_kms_key(registrar, stub, dynamodb, exception, times, status):
    error = {"__type": "ValidationException", "message": f"KMS validation error: com.amazonaws.services.kms.model.{exception}: Key"}
    endpoint = stub(failing(dynamodb, "CreateTable", [error] * times)).url
    done = registrar("table", "create", "--table", f"{exception}{times}", "--endpoint", endpoint)
    assert done.returncode == status and (exception if status else "is created") in done.stderr, done
    assert "unexpected state" not in done.stderr


@pytest.mark.parametrize("command", [NEW_KEY, ["verify"], ["upgrade"], ["table", "role"], ["serve", "--listen", "127.0.0.1:0"]])
def test_a_missing_table_is_named_with_its_region(registrar, dynamodb, command):
    done = registrar(*command, "--table", "elsewhere", "--endpoint", dynamodb, env={"AWS_REGION": "eu-north-1"})
    assert done.returncode != 0 and "elsewhere" in done.stderr and "eu-north-1" in done.stderr, done


def test_the_first_key_of_an_empty_table_names_the_table_that_its_stack_has_left(registrar, serve, stub, dynamodb):
    kept, empty, new = (f"shop-GlobalTable-{suffix}" for suffix in ("KEPT", "EMPTY", "NEW"))
    of_other_stack = "shop-test-GlobalTable-KEPT"
    for table in (kept, empty, new, of_other_stack):
        api = Http(serve("--table", table, "--create-table", "--endpoint", dynamodb).url)
        if table.endswith("KEPT"):
            assert api.post("/subjects/:.team:orders/versions", {"schema": '"int"'}).status == 200
            # Consumers still read the schemas of a soft-deleted subject.
            assert api.delete("/subjects/:.team:orders").status == 200

    def notes(table, endpoint=dynamodb):
        done = registrar(*NEW_KEY, "--table", table, "--endpoint", endpoint)
        assert done.returncode == 0 and done.stdout.startswith("rk_"), done
        return done.stderr

    advice = notes(new)
    assert f"ExistingTable={kept}" in advice and empty not in advice and of_other_stack not in advice
    assert "ExistingTable" not in notes(kept)
    advice = notes(new, stub(failing(dynamodb, "ListTables", [{"__type": "AccessDeniedException"}])).url)
    assert "has no schemas" in advice and "AccessDenied" in advice


def test_a_table_that_serve_creates_is_protected(serve, dynamodb):
    serve("--table", "protected", "--create-table", "--endpoint", dynamodb, "--region", "us-east-1")
    client = boto3.client("dynamodb", endpoint_url=dynamodb, region_name="us-east-1", aws_access_key_id="test", aws_secret_access_key="test")
    table = {"TableName": "protected"}

    assert client.describe_table(**table)["Table"]["DeletionProtectionEnabled"]
    assert client.describe_time_to_live(**table)["TimeToLiveDescription"]["AttributeName"] == "expires"
    recovery = client.describe_continuous_backups(**table)["ContinuousBackupsDescription"]["PointInTimeRecoveryDescription"]
    assert recovery["PointInTimeRecoveryStatus"] == "ENABLED"
