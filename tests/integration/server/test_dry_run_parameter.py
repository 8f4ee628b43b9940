"""No write takes effect if it has `dryRun=true`."""
import json
import re

from serve.paths import ROOT
from support.registry import Registry

WITH_DRY_RUN = "/associations"
RULES = "/config/validation/rules"
ONLY_READING = r"/|/subjects/\{subject\}|/compatibility/.*|.*/(validate|encode|decode|infer|test)"


def writes():
    rows = [line.split("\t") for line in (ROOT / "tests/conformance/endpoints.tsv").read_text().splitlines()]
    routes = [(row[0], row[1]) for row in rows if row[0] in ("POST", "PUT", "DELETE") and row[3] == "yes"]
    routes.remove(("POST", RULES))
    return [(method, path) for method, path in routes if not path.startswith(WITH_DRY_RUN) and not (method == "POST" and re.fullmatch(ONLY_READING, path))]


def test_each_write_without_a_dry_run_refuses_the_parameter(serve, registrar, tmp_path):
    key = registrar("keys", "create", "--data", "data", "--principal", "ann", "--role", "administrator").stdout.strip()
    registry = Registry(serve("--data", tmp_path / "data").url, {"Authorization": "Bearer " + key})
    registry.register("1", "int")
    registry.do("DELETE", "/subjects/1")
    before = registry.versions()

    assert len(writes()) > 40
    for method, pattern in writes():
        for value in "true", "yes":
            path = re.sub(r"\{\w+\}", "1", pattern) + f"?permanent=true&dryRun={value}"
            status, body = registry.ask(method, path, None if method == "DELETE" else {})
            assert status == 400 and "has no dryRun" in json.dumps(body), (method, path, body)
    assert registry.versions() == before

    registry.do("DELETE", "/subjects/1?permanent=true&dryRun=false")
    assert registry.ask("GET", "/schemas/ids/1")[0] == 404


def test_the_dry_run_of_a_new_content_rule_stores_nothing(online):
    registry = Registry(online.url)
    before = registry.do("GET", RULES)
    for value in "true", "yes":
        registry.do("POST", f"{RULES}?dryRun={value}", {"preset": "owned"})
        assert registry.do("GET", RULES) == before

    registry.do("POST", f"{RULES}?dryRun=false", {"preset": "owned"})
    assert registry.do("GET", RULES) != before
