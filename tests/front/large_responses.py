"""Large responses, with the headers that each published client sends."""
from deploy.stack import on, same
from emulator.clients import check_gzip
from front.calls import FRONTS, bearer
from front.deployment import deployed
from front.events import Request
from front.gateway import is_decoded


@on(*FRONTS)
def each_client_can_read_a_large_response(variant, cloud):
    with deployed(variant, cloud) as registry:
        check_gzip(registry.url, bearer(registry.admin_key))


@on("default")
def the_model_decodes_only_a_binary_type_that_the_request_accepts(variant, cloud):
    def decodes(accept, binary_types):
        return is_decoded(Request("GET", "/", [("Accept", accept)] if accept else []), [("content-type", "application/json")], binary_types)

    same([decodes(accept, ["*/*"]) for accept in ("*/*", "text/html, application/json", "text/html", None)], [True, True, False, False])
    same(decodes("*/*", []), False)
