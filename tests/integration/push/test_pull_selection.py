"""`pull --replace` overwrites only the files of the subjects that it is asked for."""
import pytest

from support.registry import Registry, reference

MONEY = 'syntax = "proto3"; package shop; message Money { int64 units = 1; } %s'
INVOICE = 'syntax = "proto3"; package shop; import "shop/money.proto"; message Invoice { Money total = 1; %s }'


def register(online, subject, text, money=None):
    references = [reference("shop/money.proto", "money", money)] if money else []
    Registry(online.url).do("POST", f"/subjects/{subject}/versions", {"schemaType": "PROTOBUF", "schema": text, "references": references})


@pytest.fixture(params=["one subject", "a project"])
def pulled(request, online, tmp_path):
    register(online, "money", MONEY % "")
    register(online, "invoices", INVOICE % "", 1)
    assert online("pull", "invoices" if request.param == "one subject" else "*").returncode == 0
    return tmp_path / "invoices.proto", tmp_path / "shop/money.proto"


def test_an_edited_import_stays(online, pulled):
    invoice, money = pulled
    money.write_text(MONEY % "message Unpushed {}")
    register(online, "invoices", INVOICE % "string note = 2;", 1)

    done = online("pull", "invoices", "--replace")
    assert done.returncode == 0 and "shop/money.proto stays as it is" in done.stderr and "money" not in done.stdout, done
    assert "note" in invoice.read_text() and "Unpushed" in money.read_text()
    assert online("pull", "invoices", "money", "--replace").returncode == 0 and "Unpushed" not in money.read_text()


def test_a_schema_that_needs_a_newer_import_is_not_written_without_it(online, pulled):
    register(online, "money", MONEY % "message Tax {}")
    register(online, "invoices", INVOICE % "Tax tax = 2;", 2)

    done = online("pull", "invoices", "--replace")
    assert done.returncode == 1 and "also name money" in done.stderr and not any("Tax" in file.read_text() for file in pulled), done
    assert online("pull", "invoices", "money", "--replace").returncode == 0 and all("Tax" in file.read_text() for file in pulled)
