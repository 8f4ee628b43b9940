"""Hostile input for pages, codec routes, content rules and the search."""
import base64
import json
from collections.abc import Iterator
from urllib.parse import quote

from attack import Attack

from serve import growing, web_ui
from serve.http_client import Http
from serve.raw_http import Bad, request

RULES = "/config/validation/rules"


def registered(http: Http, attack: Attack, subject: str, bodies: list[growing.Body]) -> int:
    """Returns the id of the last version."""
    http.put(f"/config/{subject}", {"compatibility": "NONE"})
    answers = [http.post(f"/subjects/{subject}/versions", body) for body in bodies]
    attack.checks.equal([answer.status for answer in answers], [200] * len(bodies), "registered: " + subject)
    return answers[-1].json["id"]


def pages(http: Http, attack: Attack) -> None:
    ids = {name: registered(http, attack, name, make()) for name, make in growing.SUBJECTS.items()}
    addresses = [*web_ui.GENERAL, *(page for name, schema_id in ids.items() for page in web_ui.pages_of(name, schema_id))]
    forms = list(long_forms(web_ui.Forms(http)))
    attack.kind("pages of growing schemas", (Bad(page, request("GET", page), {200, 422}) for page in addresses), threads=2)
    attack.kind("long forms", forms, threads=1)


def long_forms(forms: web_ui.Forms) -> Iterator[Bad]:
    quotes = '"' * 9_000_000
    for page, field in (("check", "schema"), ("check", "metadata"), ("register", "file"), ("decode", "message"), ("decode", "header"),
                        ("contexts", "description"), ("settings", "defaultMetadata"), ("settings", "alias")):
        yield Bad(f"9 MB of quotation marks in {field} of {page}", forms.post(page, **{field: quotes}), "ok")
    for name in ("renamed-fields", "long-field", "longer-key"):
        body = growing.SUBJECTS[name]()[0]
        form = forms.post("check", subject=name, language=body.get("schemaType", "AVRO"), schema=body["schema"])
        yield Bad("a check of " + name, form, 200)


def zigzag(number: int) -> bytes:
    number, found = number * 2, b""
    while number > 127:
        number, found = number >> 7, found + bytes([number & 127 | 128])
    return found + bytes([number])


def growing_messages() -> Iterator[tuple[str, growing.Body, bytes, int]]:
    """The name, schema and payload of a message, and the status of its decoding."""
    # Counting in binary shows an automaton every sequence of twenty letters.
    noise = "".join(f"{n:020b}" for n in range(150_000)).translate(str.maketrans("01", "ab"))
    named = {"type": "record", "name": "R", "fields": [{"name": "k" * 1000, "type": "null"}]}
    yield "slow-pattern", growing.json_schema({"pattern": "a[ab]{2000}c"}), json.dumps(noise).encode(), 400
    yield "slow-name-pattern", growing.json_schema({"patternProperties": {"a[ab]{2000}c": {}}}), json.dumps({noise: 1}).encode(), 400
    yield "repeated-names", {"schema": json.dumps({"type": "array", "items": named})}, zigzag(120_000) + b"\0", 400
    yield "control-bytes", {"schema": '"bytes"'}, b"\1" * 1_000_000, 200
    yield "deep-values", growing.json_schema({}), b"[" * 60 + b"0," * 240_000 + b"0" + b"]" * 60, 200


def messages(http: Http, attack: Attack) -> None:
    forms, bads = web_ui.Forms(http), []
    for name, body, payload, status in growing_messages():
        sent = {"id": registered(http, attack, name, [body]), "message": base64.b64encode(payload).decode()}
        bads.append(Bad("decoding " + name, request("POST", "/x/decode", {**sent, "bare": True}), status))
        form = forms.post("decode", id=str(sent["id"]), message=str(sent["message"]), format="base64")
        bads.append(Bad("the decoder page for " + name, form, 200 if status == 200 else 422))
    for name, make in growing.SUBJECTS.items():
        schema_id = registered(http, attack, name, make())
        bads.append(Bad("encoding with " + name, request("POST", "/x/encode", {"id": schema_id, "value": {"p0": "Abc"}}), {200, 400}))
    wide: growing.Body = {"k" * 900: {f"f{n}": {} for n in range(9000)}}
    for samples in ([wide], [{f"f{n}": n} for n in range(50_000)], [growing.nested(100, 1, lambda inner: [inner])]):
        bads += [Bad("samples", request("POST", "/x/infer", {"schemaType": kind, "samples": samples}), "ok") for kind in ("AVRO", "JSON")]
    bads.append(Bad("a long table", request("POST", "/x/infer", {"table": "a,int\n" * 1_000_000}), 400, "bytes"))
    attack.kind("messages", bads, threads=2)


def slow_rules() -> Iterator[tuple[str, growing.Body]]:
    links: growing.Body = {f"d{n}": {"allOf": [{"$ref": f"#/$defs/d{n + 1}"}] * 2} for n in range(40)}
    yield "Regex", {"pattern": "(a*)*" * 50 + "b"}
    yield "Regex", {"pattern": "((a{100}){100}){100}"}
    yield "NamingConvention", {"field": "fields", "pattern": "^" + "(k|kk)*" * 40 + "x$"}
    yield "CEL", {"expression": "schema.fields.all(a, schema.fields.all(b, schema.fields.all(c, a.name + b.name != c.name)))"}
    yield "CEL", {"expression": "size([subject]" + ".map(a, a + a + a + a)" * 20 + ") > 0"}
    yield "CEL", {"expression": "(" * 2000 + "true" + ")" * 2000}
    yield "JsonSchema", {"schema": {"$defs": links | {"d40": {}}, "$ref": "#/$defs/d0"}}
    yield "JsonSchema", {"schema": {"$ref": "#"}}
    yield "FieldType", {"field": "f1", "type": ["k" * 100] * 50}
    yield "Lint", {}


def content_rules(http: Http, attack: Attack) -> None:
    """Each rule is refused, or gives each schema a verdict or says that it has none."""
    schemas = [growing.SUBJECTS[name]()[0] for name in ("renamed-fields", "long-field", "longer-key", "long-message")]
    for rule_type, config in slow_rules():
        answer = http.put(RULES + "/slow", {"name": "slow", "rule_type": rule_type, "config": config, "subjects": ["ruled"]})
        attack.checks.true(answer.status in (200, 422), "a slow rule is stored or refused: " + rule_type, repr(answer))
        if answer.status == 200:
            attack.kind("rule " + rule_type, (Bad(rule_type, request("POST", "/subjects/ruled/validate", body), 200) for body in schemas))
            attack.checks.equal(http.delete(RULES + "/slow").status, 204, "the rule is removed")


def search_terms(http: Http, attack: Attack) -> None:
    tagged = growing.avro(growing.ints(2000, "a" * 200), metadata={"tags": {"*a" * 50 + f"*b{n}": ["PII"] for n in range(50)}})
    registered(http, attack, "searched", [tagged])
    terms = ["", "*", "a*", '"', 'field:"', ":", "tag:PII", "tag:* field:a*", "field:" * 100,
             "a " * 17, "aB" * 400, "a" * 20_000, "\0", "İß" * 200]
    targets = (f"{path}?q={quote(text)}" for text in terms for path in ("/search", "/ui/subjects"))
    bads = [Bad("search terms " + target[:60], request("GET", target), "ok") for target in targets]
    bads += [Bad("search with " + query, request("GET", "/search?" + query), "ok") for query in ("q=%ff", "q=a&cursor=%00", "q=a&limit=-1")]
    attack.kind("search terms", bads, threads=2)
