"""The function of the pages, behind each front and in each mode, over TLS."""
import gzip
import json
import secrets

from deploy.pages import may_not_write
from deploy.stack import OWN_AUTHORIZER, POOL, UI, on, same
from front import events
from front.calls import FRONTS
from front.deployment import deployed
from front.forgeries import EVENTS
from front.visitor import TLS, Visitor

KEYS, IAM, REPORT_ONLY = {"Access": "keys"}, {"Access": "iam"}, {"Access": "report-only"}
# The modes with a sign-in, and the status with which each answers a call of the API that has no credentials.
MODES = {"default": [(KEYS, 401), (IAM, 403), (POOL, 401), (OWN_AUTHORIZER, 401), (REPORT_ONLY, 401)],
         "load-balancer": [(KEYS, 401), (REPORT_ONLY, 401)], "function-url": [(KEYS, 401)]}


def check_cookies(page):
    assert page.cookies
    for cookie in page.cookies:
        first, *attributes = cookie.split("; ")
        assert first.startswith("__Host-"), cookie
        same({each for each in attributes if not each.startswith("Max-Age=")}, {"Secure", "HttpOnly", "SameSite=Lax", "Path=/"})


def check_page(visitor, page):
    """Asserts that this is a page, and that its links keep the stage or base path."""
    same((page.status, page.headers.get_content_type()), (200, "text/html"))
    assert page.links
    same([link for link in page.links if not (link.split("?")[0] + "/").startswith((visitor.root + "/", "#"))], [])


def check_sign_in(registry, visitor):
    visitor.cookies.clear()
    page = visitor.get("/sign-in")
    same(registry.invoked, "UiFunction")
    check_page(visitor, page)
    check_cookies(page)
    before = dict(visitor.cookies)
    answer = visitor.sign_in(registry.admin_key)
    same(answer.leads_to, (303, visitor.root + "/subjects"))
    check_cookies(answer)
    assert visitor.cookies.items() - before.items()
    check_page(visitor, visitor.get("/subjects"))


def sees_subjects(visitor):
    answer = visitor.get("/subjects").leads_to
    assert answer in ((200, ""), (303, visitor.root + "/sign-in")), answer
    return answer[0] == 200


def call_api(registry, path, headers):
    api = Visitor(registry.url)
    return api.send("GET", api.root + path, headers=headers | {"Accept": "*/*"})


def items(registry):
    return registry.cloud.client("dynamodb").scan(TableName=registry.table)["Items"]


@on(*FRONTS)
def a_key_signs_in_without_the_gateway_and_its_session_opens_only_the_pages(variant, cloud):
    for mode, refused in MODES[variant]:
        with deployed(variant, cloud, TLS, **UI, **mode) as registry:
            visitor = Visitor(registry.ui_url)
            same((mode, sees_subjects(visitor)), (mode, mode == REPORT_ONLY))
            check_sign_in(registry, visitor)
            # With report-only, the list of keys is still closed.
            for path in ["/x/keys"] + ["/subjects", "/subjects/ui/versions", "/subjects/GET/ui/a"] * (mode != REPORT_ONLY):
                same((mode, path, call_api(registry, path, visitor.cookie_header).status), (mode, path, refused))


@on("default", "load-balancer")
def an_open_registry_needs_no_sign_in(variant, cloud):
    with deployed(variant, cloud, TLS, **UI, Access="anonymous") as registry:
        visitor = Visitor(registry.ui_url)
        same(visitor.get("/sign-in").leads_to, (303, visitor.root + "/subjects"))
        check_page(visitor, visitor.get("/subjects"))


@on(*FRONTS)
def the_function_has_no_api_and_takes_no_key_from_a_header(variant, cloud):
    with deployed(variant, cloud, TLS, **UI) as registry:
        key = {"Authorization": "Bearer " + registry.admin_key}
        for method, path in [("GET", "/"), ("GET", "/subjects"), ("POST", "/x/keys"), ("PUT", "/config"), ("GET", "/uix"),
                             ("GET", "/contexts/.c/subjects")]:
            answer = registry.invoke("UiFunction", EVENTS[variant](events.Request(method, path, [("Host", "a.example"), *key.items()])))
            same((path, answer["statusCode"], json.loads(answer["body"])["error_code"]), (path, 404, 404))
        visitor = Visitor(registry.ui_url)
        same(visitor.send("GET", visitor.root + "/subjects", headers=key).leads_to, (303, visitor.root + "/sign-in"))
        same(visitor.sign_in(registry.admin_key, origin="https://other.example").status, 403)
        assert not sees_subjects(visitor)


@on(*FRONTS)
def a_session_outlasts_an_instance_but_not_its_secret(variant, cloud):
    with deployed(variant, cloud, TLS, **UI) as registry:
        visitor = Visitor(registry.ui_url)
        visitor.sign_in(registry.admin_key)
        registry.retire("UiFunction")
        assert sees_subjects(visitor)
        cloud.client("secretsmanager").put_secret_value(SecretId=registry.secrets["UiKey"], SecretString=secrets.token_hex(32))
        registry.retire("UiFunction")
        assert not sees_subjects(visitor)
        visitor.sign_in(registry.admin_key)
        assert sees_subjects(visitor)


@on("default")
def links_and_assets_follow_the_base_path_of_a_custom_domain(variant, cloud):
    with deployed(variant, cloud, TLS, **UI, **IAM, BasePath="/registry/v1") as registry:
        visitor = Visitor(registry.ui_url.replace("/prod/", "/registry/v1/"))
        check_sign_in(registry, visitor)
        assets = [link for link in visitor.get("/subjects").links if link.startswith(visitor.root + "/assets/")]
        (style,) = (link for link in assets if link.split("?")[0].endswith(".css"))
        same({visitor.send("HEAD", link).status for link in assets}, {200})
        same(gzip.decompress(visitor.send("GET", style, headers={"Accept-Encoding": "gzip"}).body), visitor.send("GET", style).body)


@on("default", "private")
def the_pages_are_behind_the_second_fence_and_absent_by_default(variant, cloud):
    for given, caller in [(UI, {"address": "203.0.113.7", "vpc_endpoint": "vpce-0f"}), ({}, {"vpc_endpoint": "vpce-0a"})]:
        with deployed(variant, cloud, TLS, **IAM, **given) as registry:
            registry.caller = caller
            same((Visitor(registry.ui_url).get("/sign-in").status, registry.functions), (403, {}))


@on("default")
def the_role_denies_the_items_of_a_key_and_nothing_that_a_sign_in_writes(variant, cloud):
    with deployed(variant, cloud, TLS, **UI) as registry:
        key = registry.admin_key
        before = items(registry)
        writable = {item["pk"]["S"] for item in before if not may_not_write(registry.stack, item["pk"]["S"])}
        # The layout, the counts, the settings, the epochs and the audit event.
        same({partition.split("/")[0] for partition in writable}, {"META", "CNT", "CFG", "EPO", "EV", "."})
        visitor = Visitor(registry.ui_url)
        visitor.sign_in(key)
        assert sees_subjects(visitor)
        written = {item["pk"]["S"] for item in items(registry) if item not in before}
        assert "KEY/USE" in written
        same([partition for partition in written if may_not_write(registry.stack, partition)], [])


@on("replica")
def a_sign_in_to_a_replica_writes_nothing(variant, cloud):
    with deployed("default", cloud) as writer, deployed(variant, cloud, TLS, **UI, ExistingTable=writer.table) as registry:
        key, visitor = writer.admin_key, Visitor(registry.ui_url)
        before = items(registry)
        visitor.sign_in(key)
        same((sees_subjects(visitor), items(registry)), (True, before))
