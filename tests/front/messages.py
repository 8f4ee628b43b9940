"""The function of the codecs."""
from pathlib import Path

from deploy.stack import on, same
from front.calls import bearer, register
from front.deployment import deployed
from serve.http_client import Http
from serve.process import binary


@on("default")
def without_the_parameter_no_message_is_decoded(variant, cloud):
    """tests/emulator/test_sam_deploy.py has the stack with the function."""
    with deployed(variant, cloud) as registry:
        key = bearer(registry.admin_key)
        same(register(registry, "numbers", key), 200)
        same(Http(registry.url).post("/x/decode", {"message": "AAAAAAEq"}, headers=key).status, 404)


@on("default")
def only_codecs_and_pages_carry_the_libraries_although_all_are_built_together(variant, cloud):
    for name in "read", "write", "codec", "ui":
        program = Path(binary()).with_name("registrar-" + name).read_bytes()
        # Panics name the folders of their sources, also in a stripped program.
        same(b"jsonschema-0." in program, name in ("codec", "ui"))
