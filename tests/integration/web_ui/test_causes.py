"""A failure looks like one and names its cause, and "none" says what may be hidden."""
import json
import re

from serve.receiver import Receiver
from support.browsing import Browser
from support.registry import Registry, reference, until
from support.schema_trees import record, said

ORDER = {"schema": json.dumps(record("Order", total="Money")), "references": [reference("Money", "common.money")]}


def with_import(office):
    office.admin.register("common.money", record("Money"))
    office.admin.do("POST", "/subjects/orders-value/versions", ORDER)


def test_an_empty_list_says_that_permissions_may_hide_entries(office):
    with_import(office)
    office.admin.register(":.hidden:s", "int")
    browser = office.visitor("developer=common.*")
    assert "no referrers that you may read" in browser.open("subject?subject=common.money&view=references").text
    assert "There is no context that you may read" in browser.open("contexts").text


def test_a_viewer_is_offered_nothing_that_writes(office):
    with_import(office)
    browser = office.visitor("viewer")
    for address in ("subject?subject=orders-value&view=settings", "subject?subject=orders-value&view=references", "subjects?q=nothing", "drafts",
                    "contexts", "subject?subject=missing", "difference?subject=orders-value", "versions?state=deleted"):
        page = browser.open(address)
        assert "-X POST" not in page.text and ">Change<" not in page.html, address
    assert "-X POST" in office.visitor().open("drafts").text


def test_an_import_that_may_not_be_read_is_named_as_the_cause(office):
    with_import(office)
    browser = office.visitor("developer=orders-*")
    page = browser.press(browser.open("check?subject=orders-value&from=1"), "Check")
    assert "'common.money', which you may not read" in page.text and "is invalid" not in page.text

    assert office.api("producer", "developer=orders-*").ask("POST", "/subjects/orders-value/versions", ORDER)[0] == 422
    assert "refers to common.money, which this principal may not read" in browser.open("refusals?subject=orders-value").text
    assert office.api("reader", "viewer").ask("POST", "/subjects/orders-value/versions", {"schema": '"int"'})[0] == 403
    assert "registerSchema" in browser.open("refusals?subject=orders-value").text


def test_a_refusal_says_when_it_is_outdated_or_lost(open_office):
    office = open_office()
    office.admin.register("s", "int")
    assert office.admin.ask("POST", "/subjects/s/versions", {"schema": '"string"'})[0] == 409
    browser = office.visitor()
    assert "would accept this schema now" not in browser.open("refusals?subject=s").text
    office.admin.do("PUT", "/config/s", {"compatibility": "NONE"})
    assert "would accept this schema now" in browser.open("refusals?subject=s").text

    office.stop()
    assert "kept only in memory" in open_office().visitor().open("refusals?subject=s").text


def test_decode_names_the_subject_and_the_other_contexts(online, tmp_path):
    registry, browser = Registry(online.url), Browser(online.url)
    registry.register("payments", record("Payment", cents="long", note="string"))
    assert "other contexts" not in browser.open("decode?message=00000000010200").text
    registry.register(":.staging:logins", record("Login", user="long"))

    for message, status in (("00000000010200", 200), ("000000000102", 422)):
        page = browser.open(f"decode?message={message}")
        assert page.status == status
        assert re.search("In the default context, the id 1 is version 1 of payments.*that of :.staging:logins", page.text), page.text
    assert "In the context .staging, the id 1 is version 1 of :.staging:logins" in browser.open("decode?message=000000000102&context=.staging").text

    assert "that of :.staging:logins" in said(online("decode", "--format", "hex", input="00000000010200"))
    assert "warning" not in said(online("decode", "--format", "hex", "--subject", "payments", input="00000000010200"))


def badges(browser, address):
    return re.findall('class="badge (\\w+)">([^<]*)', browser.open(address).html)


def test_an_exporter_that_does_not_deliver_is_not_green(open_office, serve):
    destination = serve()
    Registry(destination.url).do("PUT", "/mode", {"mode": "IMPORT"})
    office = open_office(REGISTRAR_EXPORTER_DESTINATIONS=destination.url)
    office.admin.register("s", "int")
    office.admin.export(destination.url)
    office.admin.settle()
    browser = office.visitor()
    assert badges(browser, "exporters") == [("good", "RUNNING")]

    destination.stop()
    office.admin.register("s", "long")
    until(lambda: badges(browser, "exporters") == [("bad", "FAILING")], lambda: badges(browser, "exporters"))
    resumed = browser.press(browser.press(browser.open("exporters"), "Pause"), "Resume")
    assert "Saved." not in resumed.text and "badge good" not in resumed.html

    office.stop()
    assert badges(open_office().visitor(), "exporters") == [("bad", "NOT RUNNING")]


def test_a_webhook_with_a_dead_letter_is_not_green(serve):
    with Receiver() as receiver:
        url = serve(env={"REGISTRAR_WEBHOOKS": json.dumps([receiver.webhook("a", retrySeconds=[0.01])])}).url
        browser = Browser(url)
        assert badges(browser, "webhooks") == [("good", "active")]
        receiver.answer = lambda _: 500
        Registry(url).register("s", "int")
        until(lambda: badges(browser, "webhooks") == [("bad", "undelivered")], lambda: badges(browser, "webhooks"))


def test_audit_finds_events_as_people_ask_for_them(office):
    office.api("bob", "developer").register("orders.created", "int")
    office.admin.register(":.team:other", "int")
    office.admin.do("PUT", "/config", {"compatibility": "FULL"})
    browser = office.visitor()

    for query in ("principal=bob", "subject=orders.*", "subject=orders.created%20&opened="):
        text = browser.open(f"audit?{query}").text
        assert "orders.created, version 1" in text and ":.team:other" not in text, query
    assert "FULL" in browser.open(browser.open("audit?subject=orders.created").href("the default context")).text
    text = browser.open("audit?context=.team").text
    assert ":.team:other" in text and "orders.created" not in text
    assert "key created the registry" in browser.open("audit").text.lower()

    page = browser.open("audit?from=2020-02-02&to=2020-01-01")
    assert page.status == 400 and "Filter" in [button.label for button in page.buttons]


def test_audit_has_no_empty_page_before_its_last(online):
    registry = Registry(online.url)
    registry.register("early", "int")
    for number in range(1100):
        registry.do("PUT", "/config/busy", {"compatibilityGroup": f"g{number}"})
    assert "early, version 1" in Browser(online.url).open("audit?outcome=registered").text


def test_keys_show_the_roles_of_groups_and_their_expiry(office):
    office.admin.do("PUT", "/x/policy", {"grants": {"group:key:ops": ["operator"]}, "epoch": office.admin.get("/x/policy")["epoch"]})
    office.key("zoe", groups=["ops"])
    office.key("max", "viewer", expiresInSeconds=1)
    browser = office.visitor()
    until(lambda: "expired" in browser.open("keys").text)
    assert re.search(r"admin \w+ administrator .* max \w+ viewer .* expired zoe \w+ operator", browser.open("keys").text)


def test_a_sign_in_form_of_another_tab_leads_to_a_new_one(office):
    browser = Browser(office.url)
    first, second = browser.open("sign-in"), browser.open("sign-in")
    browser.press(first, "Sign in", secret=office.admin_key)
    for stale in (browser.press(second, "Sign in", secret=office.admin_key), browser.open("callback?code=c&state=s")):
        assert "Subjects" in browser.press(browser.open(stale.href("Sign in again")), "Sign in", secret=office.admin_key).text
