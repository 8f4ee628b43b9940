"""What makes the command line and the web UI easy for a newcomer."""
import html
import io
import json
import os
import re
import tarfile

import pytest

from serve.terminal import on_terminal
from support.browsing import Browser
from support.registry import Registry
from support.schema_trees import SHOP, protoc, record, said, write

ORDER = "subject=acme/orders/v1/order.proto"


@pytest.fixture
def orders(online, tmp_path):
    for kind in ("int", "long"):
        write(tmp_path, {"a.avsc": record("Span", span_id=kind, parent_trace_id="int", trace_id="int")})
        said(online("register", "orders-value", "a.avsc"))
    return online


def create_draft(online, subject):
    """It is incompatible with `orders-value`, so the command would refuse it."""
    Registry(online.url).do("POST", f"/subjects/{subject}/drafts", {"schema": json.dumps(record("Span", span_id="string"))})


def page(online, address):
    return Registry(online.url).page(address)


@pytest.mark.parametrize("words, meant", [("regster", "'register'"), ("get a --verson 1", "'--version'"), ("config --level backwrd", "'BACKWARD'")])
def test_a_mistyped_word_gets_a_suggestion(registrar, words, meant):
    assert meant in said(registrar(*words.split()), 2)


def test_a_mistyped_subject_gets_a_suggestion(orders):
    for command in ("get", "versions", "summary", "state", "referrers"):
        assert "did you mean orders-value?" in said(orders(command, "orders"), 4)


def test_flags_may_come_first(orders, registrar):
    for words in (["--json", "subjects", "list"], ["-o", "json", "subjects"], ["subjects", "--json"]):
        assert json.loads(said(registrar("--url", orders.url, *words))) == ["orders-value"]
    assert said(orders("contexts", "list")) == ".\n"
    assert "anonymous" in said(orders("whoami"))


def test_a_version_follows_its_subject_unless_a_subject_has_that_name(orders):
    assert "long" not in said(orders("get", "orders-value@1"))
    assert "int -> long" in said(orders("diff", "orders-value@1", "orders-value@2"))
    assert "DEPRECATED" in said(orders("state", "orders-value@1", "--set", "deprecated"))
    said(orders("delete", "orders-value@2"))
    for name in ("orders-value", "orders-value@latest"):
        assert "--version" in said(orders("undelete", name), 2)
    said(orders("undelete", "orders-value@2"))
    assert said(orders("versions", "orders-value")) == "1\n2\n"
    said(orders("register", "orders-value@1", "a.avsc"))
    assert "long" in said(orders("get", "orders-value@1"))
    assert said(orders("inspect", "orders-value@1")) == said(orders("inspect", "subject:orders-value@1@latest"))


def test_a_terminal_gets_more_than_a_pipe(orders):
    assert said(orders("versions", "orders-value")) == "1\n2\n"
    for words, text in [("versions orders-value", "ENABLED"), ("get orders-value", '  "name": "Span"'), ("search absent", "nothing found")]:
        status, shown = on_terminal(*words.split(), "--url", orders.url, env={})
        assert status == 0 and text in shown


def test_a_search_shows_whole_terms_and_the_exact_name_first(orders):
    assert said(orders("search", "trace_id")).endswith(" Span.trace_id,Span.parent_trace_id  -\n")
    anchor = re.search(r'#(n\w+)"><code>Span.trace_id', page(orders, "subjects?q=trace_id"))[1]
    assert f'id="{anchor}"' in page(orders, "subject?subject=orders-value")


def test_changes_are_shown_before_they_are_made(orders):
    assert page(orders, "difference?subject=orders-value").count("<mark>") == 2
    assert "will fail" in page(orders, "state?subject=orders-value&version=1")
    create_draft(orders, "orders-value")
    assert "because it is incompatible" in page(orders, "draft?subject=orders-value&draft=1")


def test_a_type_leads_to_its_import_and_a_download_compiles(online, tmp_path):
    write(tmp_path, SHOP)
    said(online("push", "proto"))
    address, anchor = re.search(r'/ui/([^"]+)#(n\w+)">Money<', page(online, f"subject?{ORDER}")).groups()
    assert f'id="{anchor}"' in page(online, address.replace("&amp;", "&"))
    with tarfile.open(fileobj=io.BytesIO(page(online, f"download?{ORDER}&version=1&imports=true").encode())) as archive:
        write(tmp_path / "out", {one.name: archive.extractfile(one).read() for one in archive})
    protoc(tmp_path / "out", "-o", os.devnull)


def test_a_reviewer_sees_the_drafts_of_all_subjects(orders):
    assert "No draft waits" in page(orders, "drafts")
    subjects = [f":.team:s{number}" for number in range(10)] + ["orders-value"]
    for subject in subjects:
        create_draft(orders, subject)
    assert [line.split()[0] for line in said(orders("drafts", "list")).splitlines()] == ["SUBJECT", *subjects]
    assert "orders-value" not in said(orders("drafts", "list", "--prefix", ":.team:"))
    assert "Next page" not in page(orders, "drafts?context=.team")
    first = page(orders, "drafts")
    assert first.count("would accept") == 10
    second = page(orders, re.search(r'/ui/([^"]+)">Next page', first)[1])
    assert "because it is incompatible" in second and "Span.span_id" in second and "would accept" not in second


ROW = '<div class="about">.*?</div>|<tr class="row.*?</tr>'


def row_behind(online, address, text):
    """The words of the type's heading or the field's row to which the link with this text leads."""
    other, anchor = re.search(rf'<a href="(?:/ui/([^"#]+))?#([\w-]+)">(?:<bdi>)?{re.escape(text)}<', page(online, address)).groups()
    (row,) = [row for row in re.findall(ROW, page(online, html.unescape(other or address))) if f'id="{anchor}"' in row]
    return re.sub("<.*?>", "", row[row.index('<a class="name"'):])


def test_a_json_reference_is_a_link(online, tmp_path):
    targets = {"#/definitions/a%20b~1c": "a b/c", "#named": "n", "#": "Order",
               "money.json": "Money", "https://example.com/money.json#/definitions/Cents": "Cents"}
    properties = {f"p{at}": {"$ref": target} for at, target in enumerate(targets)}
    properties["p0"]["type"] = "string"
    write(tmp_path, {"money.json": json.dumps({"title": "Money", "definitions": {"Cents": {"type": "integer"}}}),
                     "order.json": json.dumps({"$id": "https://example.com/order.json", "title": "Order", "properties": properties,
                                               "definitions": {"a b/c": {}, "n": {"$id": "#named"}}})})
    said(online("register", "money", "money.json", "--type", "json"))
    said(online("register", "order", "order.json", "--type", "json", "--reference", "money.json=money"))
    for at, (target, name) in enumerate(targets.items()):
        row = row_behind(online, "subject?subject=order", name if target.startswith("#/") else target)
        assert row.startswith(name) and f"Used by p{at}" in row


@pytest.mark.parametrize("kind, name, money, order", [
    ("avro", "Money", record("Money", cents=record("Cents", count="long")), json.dumps(record("ORDER", note="string", total="Money"))),
    ("protobuf", "m.proto", 'syntax = "proto3"; package a.b; message Money {}',
     'syntax = "proto3"; package a; import "m.proto"; message ORDER { string note = 1; b.Money total = 2; }'),
], ids=["avro", "protobuf"])
def test_a_type_shows_its_uses_in_other_subjects_up_to_a_limit(online, tmp_path, kind, name, money, order):
    write(tmp_path, {"money": money})
    said(online("register", "money", "money", "--type", kind))
    for number in range(11):
        assert "shows the uses in" not in page(online, "subject?subject=money")
        write(tmp_path, {"order": order.replace("ORDER", f"Order{number}")})
        said(online("register", f"order{number}", "order", "--type", kind, "--reference", f"{name}=money"))
    assert row_behind(online, "subject?subject=money", "Order3.total").startswith("total")
    shown = page(online, "subject?subject=money")
    assert shown.count("</a> in <bdi>order") == 10 and "shows the uses in 10 of 11 subjects" in re.sub("<.*?>", "", shown)


def test_a_link_to_the_default_context_lists_no_other(orders):
    guid = json.loads(orders("get", "orders-value", "--json").stdout)["guid"]
    said(orders("register", ":.team:invoices", "a.avsc"))

    for address in ("contexts", f"lookup?q={guid}"):
        listed = page(orders, re.search(r'/ui/([^"]+)"><bdi>Default<', page(orders, address))[1])
        assert "orders-value" in listed and "invoices" not in listed


def test_only_an_unfiltered_list_blames_a_missing_role(serve, registrar, tmp_path):
    key = registrar("keys", "create", "--data", "data", "--principal", "new").stdout.strip()
    browser = Browser(serve("--data", tmp_path / "data").url)
    browser.sign_in(key)

    for query in ("", "?q=orders", "?context=.team"):
        assert ("You have no role" in browser.send("GET", f"/ui/subjects{query}").html) == (not query)
