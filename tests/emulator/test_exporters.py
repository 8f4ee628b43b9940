"""A registration through the deployed API reaches a second registrar by an exporter, under the template's own roles."""
import json

import pytest

from serve.http_client import Http
from serve.process import Serve
from serve.receiver import eventually

pytestmark = pytest.mark.long


def test_an_exporter_copies_and_follows_a_delete_and_usage_is_noted(cloud):
    with Serve("--listen", "127.0.0.1:0", "--in-memory") as second:
        stack = cloud.deploy(Changes="true", ExporterDestinations=second.url, Usage="true", StoreRefusals="true")
        api, destination = Http(stack.url), Http(second.url)

        def subjects():
            return destination.get("/subjects?deleted=true").json

        api.post("/subjects/before/versions", {"schema": '"int"'}, headers=stack.admin)
        exporter = {"name": "copy", "contextType": "NONE", "config": {"schema.registry.url": second.url}}
        assert api.post("/exporters", exporter, headers=stack.admin).json == {"name": "copy"}
        assert eventually(subjects, 180) == ["before"]
        registered = api.post("/subjects/orders/versions", {"schema": '"long"'}, headers=stack.admin).json
        for query in ("", "?permanent=true"):
            assert api.delete(f"/subjects/before{query}", headers=stack.admin).json == [1]
        eventually(lambda: subjects() == ["orders"], 180)
        assert destination.get("/subjects/orders/versions/1").json["id"] == registered["id"]
        status = api.get("/exporters/copy/status", headers=stack.admin).json
        assert (status["state"], status.get("trace")) == ("RUNNING", None)

    # The line of the read function reaches the write function by the log subscription.
    api.get(f"/schemas/ids/{registered['id']}", headers=stack.admin)
    assert api.post("/subjects/orders", {"schema": '"boolean"'}, headers=stack.admin).status == 404

    def kinds_of_use():
        [version] = api.get("/x/usage?subject=orders", headers=stack.admin).json["versions"]
        return sorted(user["kind"] for user in version["users"])

    eventually(lambda: kinds_of_use() == ["read", "write"])
    eventually(lambda: api.get("/x/refusals?subject=orders&stored=true", headers=stack.admin).json["refusals"])
    items = cloud.client("dynamodb").scan(TableName=stack.physical_id("GlobalTable"))["Items"]
    assert [json.loads(item["rq"]["S"])["schema"] for item in items if "rq" in item and "USE/R" in str(item)] == ['"boolean"']
