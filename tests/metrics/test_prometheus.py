"""The real Prometheus scrapes `serve`, evaluates our alerts and answers the queries of our dashboard."""
import contextlib
import json
import re
import subprocess
from urllib.parse import urlencode, urlsplit

import pytest

from metrics.watched import MEMORY, TRAFFIC, Watched
from serve.http_client import Http
from serve.paths import ROOT
from serve.ports import reserved_address
from serve.receiver import eventually

pytestmark = [pytest.mark.long, pytest.mark.needs("prometheus")]

ALERTS = ROOT / "infra/prometheus/alerts.yml"
# For each alert, series in promtool's notation that raise it, with a sample every minute.
FAULTS = {
    "DownAlarm": {'up{job="registrar"}': "0x10"},
    "ServerErrorAlarm": {'registrar_requests_total{status="200"}': "0+98x10", 'registrar_requests_total{status="503"}': "0+2x10"},
    "LatencyAlarm": {f'registrar_request_duration_seconds_bucket{{le="{le}"}}': f"0+{count}x10"
                     for le, count in (("5", 90), ("10", 100), ("+Inf", 100))},
    "TableOutageAlarm": {"registrar_table_unavailable_total": "0+1x10"},
    "DeadlineAlarm": {"registrar_deadlines_total": "0+1x10"},
    "ConflictAlarm": {"registrar_conflicts_total": "0+700x10"},
    "RetryAlarm": {"registrar_retries_total": "0+700x10"},
}


@pytest.fixture
def server():
    with Watched(*MEMORY) as watched:
        for *call, status in TRAFFIC:
            assert watched.http.send(*call).status == status
        yield watched


@pytest.fixture
def prometheus(server, tmp_path):
    """A function that calls its API, once it has scraped the server twice."""
    address, job = reserved_address(), {"job_name": "registrar", "static_configs": [{"targets": [urlsplit(server.metrics_url).netloc]}]}
    config = {"global": {"scrape_interval": "2s", "evaluation_interval": "1s"}, "rule_files": [str(ALERTS)], "scrape_configs": [job]}
    (tmp_path / "prometheus.yml").write_text(json.dumps(config))

    def is_ready():
        with contextlib.suppress(ConnectionError):
            return Http(f"http://{address}").get("/-/ready").status == 200

    def call(path, **query):
        answer = Http(f"http://{address}").get(f"/api/v1/{path}?{urlencode(query)}")
        assert answer.status == 200, answer
        return answer.json["data"]

    # Debian's defaults are the configuration and the data of the system's own service.
    command = ["prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data", f"--web.listen-address={address}"]
    with subprocess.Popen(command, cwd=tmp_path) as process:
        try:
            eventually(is_ready)
            eventually(lambda: call("query", query="sum_over_time(up[5m]) >= 2")["result"])
            yield call
        finally:
            process.kill()


def test_each_query_of_the_dashboard_has_data(prometheus):
    dashboard = json.loads((ROOT / "infra/grafana/registrar.json").read_text())
    for target in (target for panel in dashboard["panels"] for target in panel["targets"]):
        query = target["expr"].replace("$job", "registrar").replace("$__rate_interval", "5m")
        # Only DynamoDB has units.
        if "registrar_table_units_total" in query:
            assert prometheus("query", query=query)["result"] == []
        else:
            eventually(lambda query=query: prometheus("query", query=query)["result"])


def test_the_alerts_are_quiet_until_the_server_stops(server, prometheus):
    def states():
        return {rule["name"]: (rule["health"], rule["state"]) for rule in prometheus("rules")["groups"][0]["rules"]}

    quiet = dict.fromkeys(FAULTS, ("ok", "inactive"))
    eventually(lambda: states() == quiet)
    server.stop()
    eventually(lambda: states() == quiet | {"DownAlarm": ("ok", "pending")})


@pytest.mark.parametrize("alert", FAULTS)
def test_a_fault_fires_its_alert_and_no_other(alert, tmp_path):
    series = [{"series": name, "values": values} for name, values in ({'up{job="registrar"}': "1x10"} | FAULTS[alert]).items()]
    firing = {"expr": 'count by (alertname) (ALERTS{alertstate="firing"})', "eval_time": "10m",
              "exp_samples": [{"labels": f'{{alertname="{alert}"}}', "value": 1}]}
    case = {"interval": "1m", "input_series": series, "promql_expr_test": [firing]}
    (tmp_path / "test.yml").write_text(json.dumps({"rule_files": [str(ALERTS)], "tests": [case]}))
    subprocess.run(["promtool", "test", "rules", tmp_path / "test.yml"], check=True, timeout=300)


def test_each_metric_has_a_help_text(prometheus):
    """`promtool check metrics` cannot judge this: it does not read OpenMetrics, where a counter's HELP line lacks `_total`."""
    described = {name for name, (entry,) in prometheus("metadata").items() if entry["help"]}
    names = [name for name in prometheus("label/__name__/values") if name.startswith(("registrar_", "kafka_"))]
    assert names and [name for name in names if not {name, re.sub("_(total|bucket|sum|count)$", "", name)} & described] == []
