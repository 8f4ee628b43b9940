"""In a tree of JSON Schemas with two files of one name, each `$ref` reaches its own file."""
import json
import posixpath

import pytest

from support.schema_trees import commit, said, write

DRAFTS = ["http://json-schema.org/draft-07/schema#", "https://json-schema.org/draft/2020-12/schema"]


def tree(draft, has_ids, top, folder):
    """The schema at `top` uses status.json, and a declaration in `folder` that uses another status.json."""
    def uses(user, **targets):
        refs = {name: {"$ref": posixpath.relpath(path, posixpath.dirname(user) or ".")} for name, path in targets.items()}
        return {"type": "object", "properties": refs}

    declaration = f"{folder}/declaration.json"
    files = {"status.json": {"enum": ["sent"]}, f"{folder}/status.json": {"enum": ["held", "cleared"]},
             declaration: uses(declaration, status=f"{folder}/status.json"), top: uses(top, status="status.json", customs=declaration)}
    return {path: {"$schema": draft, **({"$id": f"https://shop.invalid/{path}"} if has_ids else {}), **body} for path, body in files.items()}


@pytest.mark.parametrize("draft", DRAFTS)
@pytest.mark.parametrize("has_ids", [False, True])
@pytest.mark.parametrize("top, folder", [("shipment.json", "customs"), ("shipment.json", "toll"), ("customs/shipment.json", "customs")])
def test_each_ref_reaches_its_own_file(online, tmp_path, draft, has_ids, top, folder):
    files = tree(draft, has_ids, top, folder)
    project = tmp_path / "project"
    commit(project, files | {"registrar.toml": 'roots = ["."]'})
    is_one_name = top == "shipment.json"
    assert ("Confluent's clients may confuse" in said(online("push", project))) == is_one_name

    for outer, inner in ("sent", "held"), ("held", "held"), ("sent", "sent"):
        record = json.dumps({"status": outer, "customs": {"status": inner}})
        encoded = online("encode", "--subject", top, "--format", "hex", input=record)
        said(encoded, 0 if (outer, inner) == ("sent", "held") else 3)
        if not encoded.returncode:
            assert json.loads(said(online("decode", "--format", "hex", input=encoded.stdout))) == json.loads(record)

    said(online("pull", "*", "--to", "pulled"))
    for path, schema in files.items():
        assert json.loads((tmp_path / "pulled" / path).read_text()) == schema
    assert "changes: 0," in said(online("push", "pulled"))

    inner = f"{folder}/status.json"
    write(project, {inner: files[inner] | {"enum": ["cleared", "lost"]}})
    assert f"{top}: incompatible" in said(online("check", project, "--git=main"), 3)


def test_a_subject_that_is_pulled_to_two_paths_takes_equal_edits(online, tmp_path):
    files = tree(DRAFTS[0], False, "shipment.json", "customs")
    write(tmp_path / "project", {f"json/{path}": schema for path, schema in files.items()} | {"registrar.toml": """
roots = ["."]
[[subjects]]
files = "shipment.json"
topic = "shipments"
"""})
    said(online("push", "project"))
    said(online("pull", "*", "--to", "pulled"))
    wider = files["customs/status.json"] | {"enum": ["held", "cleared", "lost"]}

    write(tmp_path / "pulled", {"customs/status.json": wider})
    assert "if they are copies of one schema, make them equal" in said(online("push", "pulled"), 3)

    write(tmp_path / "pulled", {"json/customs/status.json": wider})
    said(online("push", "pulled"))
    assert json.loads(said(online("get", "json/customs/status.json"))) == wider
    assert "changes: 0," in said(online("push", "pulled"))
