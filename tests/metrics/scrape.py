"""The metrics of `serve`, as the parser of Prometheus' client reads them; the dashboards, alerts and pages that name them."""
import functools
import json
import re

import promql_parser
import yaml
from prometheus_client.openmetrics.parser import text_string_to_metric_families

from watched import MEMORY, TRAFFIC, Watched, checks
from serve.http_client import Http
from serve.paths import ROOT

# Prometheus makes the first. Only DynamoDB has units, so `functions.py` scrapes the second.
NOT_SCRAPED = {"up": set(), "registrar_table_units_total": {"kind"},
               # tests/integration/check/test_loss_warnings.py has the losses.
               "registrar_data_loss_warnings_total": {"outcome"},
               # tests/integration/server/test_other_spellings.py has the rules and state changes that these count.
               "registrar_content_rule_outcomes_total": {"outcome"}, "registrar_state_changes_total": {"state"}}


@functools.cache
def samples():
    with Watched(*MEMORY, env={"REGISTRAR_MAX_BODY_BYTES": "2000"}) as server:
        for *call, status in [*TRAFFIC, ("POST", "/subjects/a", "x" * 3000, 413)]:
            assert server.http.send(*call).status == status, call
        checks.equal(Http(server.metrics_url.removesuffix("/metrics")).get("/subjects").status, 404, "the address has no other route")
        checks.equal(server.logged("answered"), [], "requests are not logged by default")
        return [sample for family in text_string_to_metric_families(server.scrape()) for sample in family.samples]


def each_event_counts_once():
    for name, labels, value in [
        ("registrar_requests_total", {}, 16),
        ("registrar_requests_total", {"operation": "registerSchema", "status": "200"}, 7),
        ("registrar_requests_total", {"operation": "none"}, 2),
        ("registrar_request_duration_seconds_count", {"operation": "registerSchema"}, 9),
        ("registrar_verdicts_total", {"level": "BACKWARD", "verdict": "incompatible"}, 1),
        ("registrar_verdicts_total", {"level": "BACKWARD", "verdict": "compatible"}, 6),
        ("registrar_verdicts_total", {"level": "FULL", "verdict": "compatible"}, 1),
        ("registrar_registrations_total", {"type": "AVRO"}, 4),
        ("registrar_schema_size_bytes_sum", {"type": "AVRO"}, 22),
        ("registrar_subjects", {"state": "live"}, 3),
        ("registrar_versions", {"state": "live"}, 4),
        ("registrar_schemas", {"type": "AVRO"}, 2),
        ("kafka_schema_registry_registered_count", {}, 5),
        ("kafka_schema_registry_deleted_count", {}, 1),
        ("kafka_schema_registry_schemas_created", {"schema_type": "protobuf"}, 1),
        ("kafka_schema_registry_schemas_deleted", {"schema_type": "avro"}, 1),
        ("kafka_schema_registry_api_success_count", {}, 12),
        ("kafka_schema_registry_api_failure_count", {}, 4),
        ("kafka_schema_registry_master_slave_role", {}, 1),
        ("kafka_schema_registry_node_count", {}, 1),
    ]:
        found = sum(sample.value for sample in samples() if sample.name == name and labels.items() <= sample.labels.items())
        checks.equal(found, value, "%s %s" % (name, labels))


def selected(node, grouped=()):
    """Yields the metrics of an expression, each with the labels that it is filtered or grouped by."""
    if isinstance(node, promql_parser.VectorSelector):
        yield node.name, {*grouped, *(matcher.name for matcher in node.matchers.matchers)} - {"job"}
    if isinstance(node, promql_parser.AggregateExpr) and node.modifier:
        grouped = node.modifier.labels
    parts = [getattr(node, part) for part in ("expr", "lhs", "rhs", "vector_selector") if hasattr(node, part)]
    for part in parts + getattr(node, "args", []):
        yield from selected(part, grouped)


def rules():
    return yaml.safe_load((ROOT / "infra/prometheus/alerts.yml").read_text())["groups"][0]["rules"]


def each_metric_and_label_of_a_query_exists():
    known = NOT_SCRAPED | {sample.name: set(sample.labels) for sample in samples()}
    dashboard = json.loads((ROOT / "infra/grafana/registrar.json").read_text())
    queries = [query["expr"] for query in rules() + [target for panel in dashboard["panels"] for target in panel["targets"]]]
    for query in queries + re.findall(r"label_values\((\w+)", str(dashboard["templating"])):
        used = list(selected(promql_parser.parse(query.replace("$__rate_interval", "5m"))))
        checks.true(used and all(name in known and labels <= known[name] for name, labels in used), query)


def the_page_lists_exactly_the_metrics():
    names = {re.sub(r"^(registrar_.*)_(bucket|sum|count)$", r"\1", sample.name) for sample in samples()}
    pages = (ROOT / "docs/reference/metrics.md").read_text() + (ROOT / "docs/operate/monitoring.md").read_text()
    listed = re.findall(r"^\| `((?:registrar|kafka)_\w+)`", pages, re.M)
    checks.equal(set(listed) ^ (names | NOT_SCRAPED.keys() - {"up"}), set(), "the manual has each metric")


def each_alarm_has_a_run_book():
    alarms = {rule["alert"] for rule in rules()}
    for path in {ROOT / "template.yaml", *ROOT.glob("infra/*.yaml")}:
        resources = yaml.load(path.read_text(), yaml.BaseLoader)["Resources"]
        alarms |= {name for name, resource in resources.items() if resource["Type"] == "AWS::CloudWatch::Alarm"}
    books = re.findall(r"^### (\w+Alarm)$", (ROOT / "docs/operate/run-books.md").read_text(), re.M)
    checks.equal(set(books), alarms, "each of %d alarms has a run book" % len(alarms))


if __name__ == "__main__":
    checks.run(each_event_counts_once, each_metric_and_label_of_a_query_exists, the_page_lists_exactly_the_metrics, each_alarm_has_a_run_book)
    checks.finish("scrape")
