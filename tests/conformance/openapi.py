"""The OpenAPI document is valid, is served as checked in, and describes a running server.

schemathesis sends requests made from the document, good ones and bad ones. No answer may be a 5xx, and status, media type,
headers and body of each answer must be as documented. The server is closed, since an open one refuses the calls for keys and
rights. The administrator is named by a proxy's header, because a generated request could revoke a key.
"""
import json
import subprocess
import sys
import sysconfig
import tempfile
from collections import Counter
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests"))
from openapi_spec_validator import OpenAPIV31SpecValidator
from serve.checks import Checks
from serve.http_client import Http
from serve.process import Serve

DOCUMENT = ROOT / "docs" / "reference" / "openapi.json"
# A fixed seed, so that two runs send the same; few requests, so that a slow core is done in minutes.
SEED, EXAMPLES = 5, 12
CHECKS = ["not_a_server_error", "status_code_conformance", "content_type_conformance", "response_headers_conformance",
          "response_schema_conformance"]
ADMINISTRATOR = {"X-Forwarded-User": "admin"}
CLOSED = {"REGISTRAR_PROXIES": "127.0.0.1", "REGISTRAR_GRANTS": '{"proxy:admin": ["administrator"]}'}


def fill(http):
    """Registers schemas under the names of the document's examples, so that not every answer is 404.

    No Protobuf: its plain text is answered under a JSON media type without being JSON, which no document can describe.
    """
    record = '{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}%s]}'
    more = record % ',{"name":"note","type":"string","default":""}'
    for subject, body in [
            ("orders-value", {"schema": record % ""}),
            ("orders-value", {"schema": more, "metadata": {"properties": {"owner": "orders"}, "sensitive": ["owner"]}}),
            ("returns-value", {"schema": '{"type":"object"}', "schemaType": "JSON"}),
            (":.orders:orders-value", {"schema": record % ""})]:
        answer = http.post("/subjects/%s/versions" % subject, body, headers=ADMINISTRATOR)
        assert answer.status == 200, answer
    for path, body in [("", {"name": "orders", "kmsType": "local-kms", "kmsKeyId": "orders"}),
                       ("/orders/deks/orders-value", {"encryptedKeyMaterial": "YQ=="})]:
        answer = http.post("/dek-registry/v1/keks" + path, body, headers=ADMINISTRATOR)
        assert answer.status == 200, answer


def with_one_type(document):
    """The document with one media type for each request body. All types are read alike, and three would take three times as
    long."""
    for methods in document["paths"].values():
        for operation in methods.values():
            content = operation.get("requestBody", {}).get("content", {})
            for name in sorted(content)[1:]:
                del content[name]
    return document


def sent(report):
    """From the events of a run: the operations called, and how many answers had a status of each hundred."""
    operations, answers = set(), Counter()
    for line in report.read_text().splitlines():
        recorder = json.loads(line).get("ScenarioFinished", {}).get("recorder", {})
        operations.update((case["value"]["method"], case["value"]["path"]) for case in recorder.get("cases", {}).values())
        for exchange in recorder.get("interactions", {}).values():
            answers["%dxx" % (exchange["response"]["status_code"] // 100) if exchange.get("response") else "none"] += 1
    return operations, answers


def run(url, checks):
    with tempfile.TemporaryDirectory() as work:
        report, described = Path(work) / "events", Path(work) / "openapi.json"
        described.write_text(json.dumps(with_one_type(json.loads(DOCUMENT.read_text()))))
        command = [
            Path(sysconfig.get_path("scripts")) / "schemathesis", "run", described, "--url", url, "--checks", ",".join(CHECKS),
            "--seed", str(SEED), "--max-examples", str(EXAMPLES), "--generation-database", "none",
            *("--header=%s: %s" % header for header in ADMINISTRATOR.items()),
            "--continue-on-failure", "--no-color", "--warnings", "off", "--report", "ndjson", "--report-ndjson-path", report]
        status = subprocess.run([str(part) for part in command], cwd=work, stdin=subprocess.DEVNULL).returncode
        operations, answers = sent(report)
    paths = json.loads(DOCUMENT.read_text())["paths"]
    documented = {(method.upper(), path) for path, methods in paths.items() for method in methods}
    print("schemathesis: %d operations, %d requests, answers: %s" % (
        len(documented & operations), answers.total(), ", ".join("%s %d" % pair for pair in sorted(answers.items()))))
    checks.equal(documented - operations, set(), "every operation is called")
    checks.equal(status, 0, "every answer is as documented")


def main():
    checks = Checks()
    document = DOCUMENT.read_bytes()
    errors = [error.message for error in OpenAPIV31SpecValidator(json.loads(document)).iter_errors()]
    checks.equal(errors, [], "the document is valid")
    with tempfile.TemporaryDirectory() as work, Serve("--listen", "127.0.0.1:0", "--data", work, env=CLOSED) as server:
        http = Http(server.url)
        checks.true(http.get("/openapi.json", headers=ADMINISTRATOR).body == document, "it is what is served")
        fill(http)
        run(server.url, checks)
        checks.true(Http(server.url).get("/x/keys", headers=ADMINISTRATOR).json, "generated requests have created keys")
        checks.equal(server.stop(), 0, "the server ends in order")
    checks.finish("openapi")


if __name__ == "__main__":
    main()
