"""Metrics over DynamoDB: the embedded format of the functions, `infra/metrics.yaml`, and the census under faults."""
import contextlib
import json
import sys
import tempfile
from pathlib import Path

import yaml

from watched import TRAFFIC, Watched, checks, collector, spans_of
from serve.paths import ROOT
from serve.process import binary

sys.path.append(str(ROOT / "tests/lambda"))
from stand_in import OPEN, Function, create_table
from server import CREDENTIALS, Engine

READ, WRITE = (str(Path(binary()).with_name("registrar-" + name)) for name in ("read", "write"))
REGISTER = ("POST", "/subjects/new/versions", {"schema": '"int"'})
THROTTLED = 400, b'{"__type":"ThrottlingException"}'
OVERTAKEN = 400, b'{"__type":"TransactionCanceledException","CancellationReasons":[{"Code":"ConditionalCheckFailed"}]}'
LOST = 500, b'{"__type":"InternalServerError"}'


def fail_once(engine, action, fault):
    """The next call of this kind gets the fault. Only a call whose answer is lost takes effect."""
    faults = {action: fault}

    def around(called, carry_out):
        instead = faults.pop(called, None)
        answer = carry_out() if instead in (None, LOST) else None
        return instead or answer
    engine.around = around


@contextlib.contextmanager
def measured(program, engine, table, env, into):
    """Yields a function. Then adds to `into` what CloudWatch extracts from its log: values by namespace, name and dimensions."""
    with tempfile.TemporaryFile() as log:
        with Function(program, engine, table, OPEN | env, log=log) as function:
            yield function
        log.seek(0)
        for line in map(json.loads, log):
            for directive in line.get("_aws", {}).get("CloudWatchMetrics", []):
                [metric] = directive["Metrics"]
                assert line["_aws"]["Timestamp"] > 10**12 and metric["Unit"] in ("Count", "Seconds", "Bytes"), line
                for names in directive["Dimensions"]:
                    series = (directive["Namespace"], metric["Name"], *(word for name in names for word in (name, line[name])))
                    into.setdefault(series, []).append(line[metric["Name"]] + 0.0)


def used_by_the_template():
    """Returns the series for a table with the name TableName."""
    resources = yaml.load((ROOT / "infra/metrics.yaml").read_text(), yaml.BaseLoader)["Resources"]
    widgets = json.loads(resources.pop("Dashboard")["Properties"]["DashboardBody"].replace("${TableName}", "TableName"))["widgets"]
    rows = [row for widget in widgets for row in widget["properties"]["metrics"]]
    for alarm in (resource["Properties"] for resource in resources.values()):
        rows.append([alarm["Namespace"], alarm["MetricName"], *(word for pair in alarm["Dimensions"] for word in pair.values())])
    return {tuple(word for word in row if isinstance(word, str)) for row in rows}


def each_series_of_the_template_is_written():
    found, basic = {}, {"REGISTRAR_METRICS": "basic", "RUST_LOG": "error"}
    with Engine() as engine:
        create_table(engine, "TableName")
        with measured(WRITE, engine, "TableName", basic, found) as function:
            fail_once(engine, "TransactWriteItems", OVERTAKEN)
            checks.equal([function.invoke(*call[:3])[0] for call in TRAFFIC], [call[3] for call in TRAFFIC], "no route has metrics")
            fail_once(engine, "Query", THROTTLED)
            function.invoke("GET", "/subjects")
            function.invoke("GET", "/x/keys")
            by_id = "/schemas/ids/%d" % function.invoke(*TRAFFIC[0][:3])[1]["id"]
            function.seconds = 2
            function.invoke(*REGISTER)
        with measured(READ, engine, "TableName", basic | {"REGISTRAR_ACCESS": "keys"}, found) as function:
            checks.equal(function.invoke("GET", "/stats")[0], 401, "the census needs credentials")
        calls = len(engine.calls) - 1
        in_outage, healthy = {}, engine.around
        with measured(READ, engine, "TableName", basic, in_outage) as function:
            known = function.invoke("GET", by_id)
            engine.around = lambda *_: THROTTLED
            checks.equal([function.invoke("GET", by_id), function.invoke("GET", "/subjects")[0]], [known, 503], "an outage")
        engine.around, found = healthy, in_outage | found
        checks.equal(found["registrar", "registrar_stale_responses_total", "table", "TableName"], [1], "a stale response is counted")
        with Watched(*engine.arguments("served"), env=CREDENTIALS) as server:
            for call in TRAFFIC:
                server.http.send(*call[:3])
            text = server.scrape()
    own = {(name.removeprefix("registrar_"), *labels[1::2]): values for (_, name, _, _, *labels), values in found.items()}
    checks.equal(used_by_the_template() - found.keys(), set(), "the template uses %d of %d series" % (len(used_by_the_template()), len(found)))
    counted = [sum(own[name + "_total",]) for name in ("registrations", "conflicts", "retries", "table_calls")]
    checks.equal(counted, [6, 1, 1, calls], "registrations, conflicts, retries and calls")
    checks.equal(own["subjects", "live"][-1], 3, "the gauges follow the last change")
    checks.equal({name for _, name, *_ in found if "\n" + name not in text}, set(), "serve has the same names")
    checks.true('registrar_table_units_total{kind="write"}' in text, "serve has the units of DynamoDB")


def the_setting_chooses_the_dimensions():
    with Engine() as engine, collector() as (traced, posts):
        create_table(engine, "levels")
        for level, expected in [("", []), ("basic", ["table status"]), ("detailed", ["table status", "table status operation"])]:
            found = {}
            with measured(READ, engine, "levels", traced | {"REGISTRAR_METRICS": level}, found) as function:
                function.invoke("GET", "/subjects")
                checks.equal(spans_of(posts.get(timeout=60)[2])[0]["name"], "GET /subjects", "a function sends its span")
            checks.equal([" ".join(series[2::2]) for series in found if series[1] == "registrar_requests_total"], expected, "level " + level)


def a_repeated_commit_counts_once():
    with Engine() as engine:
        create_table(engine, "faults")
        with Function(WRITE, engine, "faults", OPEN) as writer, Function(READ, engine, "faults", OPEN) as reader:
            for fault in (None, THROTTLED, LOST):
                writer.invoke(*REGISTER)
                engine.calls.clear()
                fail_once(engine, "TransactWriteItems", fault)
                writer.invoke("DELETE", "/subjects/new")
                stats = reader.invoke("GET", "/stats")[1]
                checks.equal((engine.calls.count("UpdateItem"), stats["subjects"], stats["deletedSubjects"], stats["needsRecount"]),
                             (0, 0, 1, False), "a commit with the fault %r" % (fault,))


def the_log_names_an_unknown_variable():
    with Engine() as engine, tempfile.TemporaryFile() as log:
        create_table(engine, "typo")
        with Function(READ, engine, "typo", OPEN | {"REGISTRAR_METRIKS": "hunter2"}, log=log) as function:
            checks.equal(function.invoke("GET", "/subjects")[0], 200, "an unknown variable does not stop a function")
        log.seek(0)
        text = log.read().decode()
    warning = "REGISTRAR_METRIKS is not a setting and is ignored; the nearest one is REGISTRAR_METRICS"
    checks.true(warning in text and "hunter2" not in text, "the log names the nearest setting, and no value", text)


if __name__ == "__main__":
    checks.run(each_series_of_the_template_is_written, the_setting_chooses_the_dimensions, a_repeated_commit_counts_once,
               the_log_names_an_unknown_variable)
    checks.finish("metrics of functions")
