"""A key reads by id only what it may read by name, and an administrator learns which grant it lacks."""
import json

import pytest

from support.registry import Registry
from support.schema_trees import said


@pytest.fixture
def start(serve, registrar, tmp_path):
    """Returns a function that starts a registry with a hidden schema, and returns the clients of two keys and the schema."""

    def run(**env):
        keys = [registrar("keys", "create", "--data", "data", "--principal", name, "--role", role).stdout.strip()
                for name, role in (("admin", "administrator"), ("orders", "developer=orders-*"))]
        url = serve("--data", tmp_path / "data", env=env).url
        admin, team = (Registry(url, {"Authorization": f"Bearer {key}"}) for key in keys)
        admin.env = {"SCHEMA_REGISTRY_URL": url, "REGISTRAR_API_KEY": keys[0]}
        return admin, team, admin.register("salary-value", "long")

    return run


def test_a_schema_of_a_hidden_subject_is_not_found(start):
    admin, team, hidden = start()
    for path in f"ids/{hidden['id']}", f"ids/{hidden['id']}/schema", f"ids/{hidden['id']}/versions", f"guids/{hidden['guid']}":
        assert [client.ask("GET", f"/schemas/{path}")[0] for client in (admin, team)] == [200, 404], path

    assert team.register("orders-value", "long")["id"] == hidden["id"]
    assert team.get(f"/schemas/ids/{hidden['id']}")["subject"] == "orders-value"


def test_the_value_context_opens_all_ids_of_a_context(start):
    _, team, hidden = start(REGISTRAR_IDS_BY="context")
    assert team.get(f"/schemas/ids/{hidden['id']}")["schema"] == '"long"'


def test_a_policy_that_permits_reading_by_id_suffices(start):
    admin, team, hidden = start()
    policy = 'permit (principal == Principal::"key:orders", action == Action::"readById", resource);'
    for cedar, status in (policy, 200), ("", 404):
        admin.do("PUT", "/x/policy", {"cedar": cedar})
        for path in f"ids/{hidden['id']}", f"guids/{hidden['guid']}":
            response = team.send("GET", f"/schemas/{path}")
            assert response.status == status and b"salary" not in response.body


@pytest.mark.parametrize("path", ["ids/{id}?subject=orders-value", "guids/{guid}"])
def test_an_administrator_sees_the_hidden_id_and_the_missing_grant(start, registrar, path):
    admin, team, hidden = start()
    assert team.ask("GET", "/schemas/" + path.format(**hidden))[0] == 404

    for subject in ["salary-value"] + ["orders-value"] * ("subject" in path):
        report = said(registrar("why", subject, env=admin.env))
        assert "fetch by key:orders" in report and f"id {hidden['id']} is hidden" in report and "viewer=salary-value" in report
    assert "salary" not in json.dumps(team.get("/x/refusals?subject=orders-value"))
