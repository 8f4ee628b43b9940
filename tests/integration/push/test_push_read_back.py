"""Other products answer 200 and drop a policy, rules or metadata. `push` and `apply` report what is stored."""
import json
import re

import pytest

from serve.stub import Response, forward
from support.encrypting import BEGINS, CARD, ENCRYPT, RULES, STRING, project, record
from support.registry import Registry
from support.schema_trees import closed, said, write

CEL = {"name": "filled", "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "expr": "message.pin != ''"}
COMMON_ROUTE = r"/(config|mode)(/[^/]*)?|/(compatibility/)?subjects(/[^/]*(/versions(/[^/]*)?)?)?"
PRODUCTS = {
    "Confluent 7": {"drops": ["ruleSet", "compatibilityPolicy"]},
    "Confluent 8": {"drops": ["ruleSet"], "gives_only_id": False},
    "Karapace": {"drops": ["ruleSet", "metadata", "compatibilityPolicy"], "also_in_lookups": True, "without_level": 422},
    "Apicurio": {"drops": ["ruleSet", "metadata", "compatibilityPolicy"], "also_in_lookups": True, "without_level": 500},
    "keeps all": {"drops": []},
}


@pytest.fixture
def imitate(online, stub):
    """Puts another product in front of the server of `online`."""

    def start(drops, also_in_lookups=False, gives_only_id=True, without_level=None, denies=None):
        store = Registry(online.url)

        def answer(request):
            route, body = request.path.split("?")[0], json.loads(request.body or "{}")
            registers = request.method == "POST" and re.fullmatch("/subjects/.*/versions", route)
            if not re.fullmatch(COMMON_ROUTE, route):
                return Response({"error_code": 404, "message": "Not Found"}, 404)
            if route == denies:
                return Response({"error_code": 40301, "message": "Denied"}, 403)
            if request.method == "PUT" and without_level and "compatibility" not in body:
                return Response({"error_code": without_level, "message": "No level"}, without_level)

            if registers or also_in_lookups or request.method == "PUT":
                body = {name: value for name, value in body.items() if name not in drops}
            status, value = store.ask(request.method, request.path, body if request.body else None)
            return Response({"id": value["id"]} if registers and gives_only_id and status == 200 else value, status)

        online.url = stub(answer).url

    return start


@pytest.mark.parametrize("is_known_text", [False, True])
@pytest.mark.parametrize("product", PRODUCTS)
def test_every_push_fails_while_the_encrypt_rule_is_not_stored(online, imitate, tmp_path, product, is_known_text):
    imitate(**PRODUCTS[product])
    write(tmp_path, {"card.avsc": CARD})
    if is_known_text:
        said(online("push"))

    write(tmp_path, project(ENCRYPT))
    is_dropped = "ruleSet" in PRODUCTS[product]["drops"]
    for is_first in True, False:
        printed = said(online("push"), 3 * is_dropped)
        assert ("not stored the encryption rule protect" in printed) == is_dropped
        assert (BEGINS in printed) == (is_first and not is_dropped)
        assert ("wrote" in printed) == (is_first and not (is_dropped and is_known_text))
        assert "push again" not in printed


@pytest.mark.parametrize("product", PRODUCTS)
def test_anything_else_that_is_dropped_gets_one_warning_in_every_push(online, imitate, tmp_path, product):
    imitate(**PRODUCTS[product])
    settings = project(CEL)["registrar.toml"] + 'policy = "LENIENT"\nmetadata.properties.owner = "desk"'
    write(tmp_path, {"registrar.toml": settings, "a.json": closed(pin=STRING), "b.json": closed(pin=STRING, more={})})
    words = {"ruleSet": "rule filled", "metadata": "metadata", "compatibilityPolicy": "policy LENIENT"}
    drops = PRODUCTS[product]["drops"]

    for is_first in True, False:
        printed = said(online("push"))
        assert re.findall("warning: the registry has not stored the (.*) for", printed) == sorted(words[name] for name in drops)
        assert bool(re.search("wrote.*LENIENT", printed)) == (is_first and "compatibilityPolicy" not in drops)


def test_a_field_whose_tag_is_dropped_is_not_called_encrypted(online, imitate, tmp_path):
    imitate(drops=["metadata"])
    settings = project(ENCRYPT)["registrar.toml"] + 'metadata.tags."Card.pin" = ["PII"]'
    write(tmp_path, {"registrar.toml": settings, "card.avsc": record("Card", pin="string")})
    printed = said(online("push"))
    assert "not stored the encryption of Card.pin" in printed and BEGINS not in printed


def test_what_cannot_be_read_is_unknown(online, imitate, tmp_path):
    imitate(drops=[], denies="/subjects/Card/versions/1")
    write(tmp_path, project(ENCRYPT | {"params": {"encrypt.kek.name": "vault"}}) | {"card.avsc": CARD})
    assert f"if this registry keeps rules, Card.pin {BEGINS}" in said(online("push", "--dry-run"))

    printed = said(online("push"))
    assert re.findall("not known whether the (KEK|policy)", printed) == ["KEK", "policy"]
    assert "warning" not in printed and BEGINS not in printed


def test_a_registrar_gets_no_request_after_the_registration(online, stub, tmp_path):
    front = stub(lambda request: forward(online.url, request))
    write(tmp_path, project(ENCRYPT) | {"card.avsc": CARD})
    assert BEGINS in said(online("push", "--url", front.url))
    assert (front.requests[-1].method, front.requests[-1].path.split("?")[0]) == ("POST", "/subjects/Card/versions")


@pytest.mark.parametrize("product", ["Confluent 7", "Karapace", "keeps all"])
def test_apply_names_new_fields_only_if_their_rule_is_stored(online, imitate, tmp_path, product):
    imitate(**PRODUCTS[product])
    write(tmp_path, {"all/cards/v1.avsc": CARD, "all/cards/subject.json": {"versions": {"1": {"ruleSet": RULES}}}})
    printed = said(online("apply", "all"))
    assert (BEGINS in printed) == ("shows no rule that encrypts Card.pin" not in printed) == (product == "keeps all")
