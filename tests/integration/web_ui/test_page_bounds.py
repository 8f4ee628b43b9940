"""Every page of every subject answers, within 6 MB a page and 256 MB of memory: for real, generated and hostile schemas."""
import base64
import graphlib
import importlib
import json
import re
from pathlib import Path
from types import SimpleNamespace

import boto3
import pytest

from front import events
from serve import growing, web_ui
from serve.http_client import Answer, Http, segment
from serve.process import binary
from serve.raw_http import Wire

stand_in = importlib.import_module("lambda.stand_in")

SIZES = (100, 1_000, 10_000, 50_000, 300_000, 1_000_000)
# Only the decoder refuses its input, which is the same two bytes for every schema.
STATUSES = {"/ui/decode": (200, 422)}
# An Avro file does not say in which file the types that it uses are.
AVRO_REFERENCES = {
    "avro/idl/input/player.avsc": [{"name": "avro.examples.baseball.Position", "subject": "avro/idl/input/position.avsc", "version": 1}],
}


class Site:
    """A `serve` without compatibility checks, and the id of the latest version of each subject."""

    def __init__(self, server):
        self.server, self.http, self.ids = server, Http(server.url, timeout=300), {}
        assert self.http.put("/config", {"compatibility": "NONE"}).status == 200

    def register(self, subject, *bodies):
        for body in bodies:
            answer = self.http.post(f"/subjects/{segment(subject)}/versions", body)
            assert answer.status == 200, (subject, answer.body[-500:])
            self.ids[subject] = answer.json["id"]

    def open_all(self, get=None):
        """Checks every page, and returns their number."""
        pages = [*web_ui.GENERAL, *(page for subject, schema_id in self.ids.items() for page in web_ui.pages_of(subject, schema_id))]
        for page in pages:
            answer = (get or self.http.get)(page)
            assert answer.status in STATUSES.get(page.split("?")[0], (200,)), (page, answer)
            assert web_ui.fault_of(answer.headers, answer.body) is None, page
        assert self.server.memory()[1] <= web_ui.MAX_MEGABYTES
        return len(pages)


def generated(language, size, version):
    """A schema of about so many bytes. Its versions differ in the type of every tenth field."""
    def with_fields(count):
        changed = [n % 10 == 0 and version == 2 for n in range(count)]
        if language == "avro":
            return growing.avro({"name": f"field_{n:06}", "type": "string" if one else "long"} for n, one in enumerate(changed))
        if language == "json":
            kinds = [{"type": "string", "pattern": f"^[a-z]{{1,{n % 50 + 9}}}$"} if one else {"type": "integer", "description": "A number"}
                     for n, one in enumerate(changed)]
            return growing.json_schema({"type": "object", "properties": {f"field_{n:06}": kind for n, kind in enumerate(kinds)}})
        fields = [f"{'string' if one else 'int64'} field_{n:06} = {n % 100 + 1};" for n, one in enumerate(changed)]
        return growing.protobuf("".join(f"message M{at} {{ {' '.join(fields[at:at + 100])} }}" for at in range(0, count, 100)))
    return with_fields(max(1, size * 1000 // len(with_fields(1000)["schema"])))


def register_generated(registry, sizes):
    for language in ("avro", "json", "protobuf"):
        for size in sizes:
            registry.register(f"{language}-{size}", generated(language, size, 1), generated(language, size, 2))


def real_schemas(real):
    """Returns the registration of each file by its subject, each after those that it refers to."""
    bodies = {}
    for root in (real / "opentelemetry", real / "googleapis"):
        for file in sorted(root.rglob("*.proto")):
            text = file.read_text()
            imports = [path for path in re.findall(r'^import (?:public )?"(.*?)";', text, re.MULTILINE) if (root / path).exists()]
            references = [{"name": path, "subject": f"{root.name}/{path}", "version": 1} for path in imports]
            bodies[str(file.relative_to(real))] = {"schemaType": "PROTOBUF", "schema": text, "references": references}
    for pattern, language in (("datagen/*.avro", "AVRO"), ("avro/**/*.avsc", "AVRO"), ("schemastore/schemas/*.json", "JSON")):
        for file in sorted(real.glob(pattern)):
            subject = str(file.relative_to(real))
            bodies[subject] = {"schemaType": language, "schema": file.read_text(), "references": AVRO_REFERENCES.get(subject, [])}
    needs = {subject: [one["subject"] for one in body["references"]] for subject, body in bodies.items()}
    return {subject: bodies[subject] for subject in graphlib.TopologicalSorter(needs).static_order()}


def test_every_page_of_every_real_schema_answers(serve, shared):
    registry, schemas = Site(serve()), real_schemas(shared / "real")
    for subject, body in schemas.items():
        registry.register(subject, body)
    assert len(registry.ids) > 200
    pages = registry.open_all()
    print(f"proof: {pages} pages of {len(registry.ids)} real schemas, peak memory {registry.server.memory()[1]:.0f} MB")


@pytest.mark.long
def test_every_page_of_generated_schemas_answers(serve):
    registry = Site(serve())
    register_generated(registry, SIZES)
    registry.open_all()


@pytest.fixture
def through_lambda(serve, dynamodb, request):
    """A registry over a table, and a check of all its pages as the function of the web UI answers them for events of a front."""
    table = re.sub(r"\W", "-", request.node.name)
    registry = Site(serve("--table", table, "--endpoint", dynamodb, "--create-table"))
    secrets = boto3.client("secretsmanager", "us-east-1", endpoint_url=dynamodb, aws_access_key_id="test", aws_secret_access_key="test")
    secret = secrets.create_secret(Name=table, SecretString="made-up-" * 8)["ARN"]
    settings = stand_in.OPEN | {"REGISTRAR_UI_KEY_ARN": secret, "REGISTRAR_SECRETS_ENDPOINT": dynamodb,
                                "REGISTRAR_FRONTS": "rest-api,load-balancer", "AWS_EC2_METADATA_DISABLED": "true"}

    def open_all(event_of, most_bytes):
        def get(page):
            path, _, query = page.partition("?")
            answer = function.send(event_of(events.Request("GET", path, [("Host", "registry.example")], query)))
            assert len(json.dumps(answer, ensure_ascii=False).encode()) <= most_bytes, page
            body = base64.b64decode(answer["body"]) if answer.get("isBase64Encoded") else answer["body"].encode()
            return Answer(answer["statusCode"], dict(events.merged_headers(answer)), body)

        with stand_in.Function(Path(binary()).with_name("registrar-ui"), SimpleNamespace(url=dynamodb), table, settings) as function:
            registry.open_all(get)
            assert function.megabytes("VmHWM") <= web_ui.MAX_MEGABYTES

    return registry, open_all


def test_pages_of_a_sample_of_real_schemas_answer_lambda_events(shared, through_lambda):
    (registry, open_all), schemas = through_lambda, real_schemas(shared / "real")

    def register(subject):
        for reference in schemas[subject]["references"]:
            register(reference["subject"])
        registry.register(subject, schemas[subject])

    for folder in ("datagen", "schemastore", "opentelemetry"):
        register(max((subject for subject in schemas if subject.startswith(folder)), key=lambda subject: len(schemas[subject]["schema"])))
    open_all(events.rest_api, 6 << 20)


@pytest.mark.parametrize(("event_of", "most_bytes", "size"), [
    pytest.param(events.rest_api, 6 << 20, 1_000_000, id="rest-api"),
    pytest.param(events.load_balancer, 1 << 20, 300_000, id="load-balancer"),
])
def test_pages_of_generated_schemas_answer_lambda_events(through_lambda, event_of, most_bytes, size):
    registry, open_all = through_lambda
    registry.register("small", generated("protobuf", 100, 1))
    registry.register("large", generated("avro", size, 1), generated("avro", size, 2))
    open_all(event_of, most_bytes)


@pytest.mark.parametrize("name", ["letters", "more-letters", "letters-in-names", "long-key", "longer-key", "renamed-fields", "long-field"])
def test_pages_of_schemas_that_could_grow_answer(serve, name):
    """The hostile suite has all of `growing.SUBJECTS`."""
    registry = Site(serve())
    registry.register(name, *growing.SUBJECTS[name]())
    registry.open_all()


def test_a_long_form_makes_no_long_page(serve):
    server = serve()
    wire = Wire(("127.0.0.1", int(server.address.rpartition(":")[2])))
    wire.send(web_ui.Forms(Http(server.url)).post("check", schema='"' * 9_000_000))
    status, headers, body = wire.answer()
    wire.close()
    assert (status, web_ui.fault_of(headers, body)) == (422, None)
    assert b"Schema: the text is too long for this page" in body
    assert server.memory()[1] <= web_ui.MAX_MEGABYTES


def test_metadata_that_each_version_takes_over_counts_in_a_list(serve):
    registry = Site(serve(env={"REGISTRAR_MAX_ANSWER_BYTES": "100000"}))
    first = growing.avro([], metadata={"properties": {"k": "a" * 30_000}})
    registry.register("s", first, *(growing.avro(growing.ints(count)) for count in range(1, 6)))
    assert len(registry.http.get("/schemas?limit=3").json) == 3
    assert "REGISTRAR_MAX_ANSWER_BYTES" in registry.http.get("/schemas").json["message"]
    page = registry.http.get("/ui/versions")
    assert (page.status, b"Next page" in page.body) == (200, True)


def test_the_metadata_of_referenced_versions_is_not_held(serve):
    """Together these versions have more metadata than the server may have memory."""
    registry, count = Site(serve()), 100
    bodies = [{"schema": json.dumps({"type": "fixed", "name": f"F{n}", "size": 1})} for n in range(count)]
    registry.register("parts", bodies[0] | {"metadata": {"properties": {"k": "a" * 3_000_000}}}, *bodies[1:])
    references = [{"name": f"F{n}", "subject": "parts", "version": n + 1} for n in range(count)]
    registry.register("whole", {"schema": json.dumps(["F0", f"F{count - 1}"]), "references": references})
    assert registry.server.memory()[1] <= web_ui.MAX_MEGABYTES
    assert len(registry.http.get(f"/subjects/parts/versions/{count}").json["metadata"]["properties"]["k"]) == 3_000_000
