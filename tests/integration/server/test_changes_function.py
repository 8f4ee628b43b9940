"""The function that delivers changes, as a process beside the program under test."""
import json
from pathlib import Path
from types import SimpleNamespace

from serve.http_client import Http
from serve.process import binary
from serve.stub import Response
from stand_in import OPEN, Function


def test_changes_wait_for_a_missing_bus(serve, dynamodb, stub, tmp_path):
    wire = Http(serve("--table", "bus", "--create-table", "--endpoint", dynamodb, env={"REGISTRAR_CHANGES": "true"}).url)
    buses, subjects = [], []

    def event_bridge(request):
        body = json.loads(request.body)
        if request.headers["X-Amz-Target"] == "AWSEvents.DescribeEventBus":
            return Response({}) if body["Name"] in buses else Response({"__type": "ResourceNotFoundException"}, 400)
        subjects.extend(json.loads(entry["Detail"]).get("subject") for entry in body["Entries"] if entry["EventBusName"] in buses)
        return Response({"Entries": [{"EventId": "1"} for _ in body["Entries"]]})

    env = OPEN | {"REGISTRAR_EVENT_BUS": "orders", "REGISTRAR_EVENTS_ENDPOINT": stub(event_bridge).url, "AWS_EC2_METADATA_DISABLED": "true"}
    with (tmp_path / "log").open("w") as log:
        function = Function(Path(binary()).with_name("registrar-changes"), SimpleNamespace(url=dynamodb), "bus", env, log)
    try:
        function.send({})
        wire.post("/subjects/s/versions", {"schema": '"int"'})
        assert "event bus orders: DescribeEventBus: ResourceNotFoundException" in function.send({})["errorMessage"]
        buses.append("orders")
        assert function.send({}) == {"batchItemFailures": []} and subjects.count("s") == 1
    finally:
        function.process.kill()
    errors = [json.loads(line) for line in (tmp_path / "log").read_text().splitlines() if '"ERROR"' in line]
    assert errors and all("timestamp" in line for line in errors)
