"""The function of the codecs."""
from pathlib import Path

from deploy.stack import on, same
from front.calls import bearer, register
from front.deployment import deployed
from serve.http_client import Http
from serve.process import binary


@on("default")
def messages_are_decoded_only_with_the_parameter_and_a_key(variant, cloud):
    for codecs, expected in ("true", (200, 21)), ("false", (404, None)):
        with deployed(variant, cloud, Codecs=codecs) as registry:
            key, body = bearer(registry.admin_key), {"message": "AAAAAAEq"}
            same(register(registry, "numbers", key), 200)
            answer = Http(registry.url).post("/x/decode", body, headers=key)
            same((answer.status, answer.json.get("value")), expected)
            same(Http(registry.url).post("/x/decode", body).status, 401)


@on("default")
def only_codecs_and_pages_carry_the_libraries_although_all_are_built_together(variant, cloud):
    for name in "read", "write", "codec", "ui":
        program = Path(binary()).with_name("registrar-" + name).read_bytes()
        # Panics name the folders of their sources, also in a stripped program.
        same({library in program for library in (b"apache-avro-0.", b"prost-reflect-0.", b"jsonschema-0.")}, {name in ("codec", "ui")})
