"""`infer --extend` for Protobuf: the sample fits the next version, and `protoc` compiles that."""
import json
import subprocess
import sys

import pytest

ORDER = """package shop;
import "money.proto";
message Order {
  LABEL int32 id = 1;
  LABEL Money total = 2;
  repeated Line lines = 3;
  map<string, Line> spare = 4;
  reserved 5 to 7, 9;
  message Line {}
}
message Gift {
  reserved "old";
  LABEL string text_id = 18999;
}
"""
MONEY = 'syntax = "proto3"; package shop; message Money { int32 cents = 1; }'
SAMPLE = {"id": 1, "total": {"cents": 2}, "lines": [{"sku": "a"}], "spare": {"k": {"count": "3"}}, "paid": True, "rates": [0.5],
          "gift": {"to": {"name": "b"}}, "tags": {"a-b": "c"}}


@pytest.fixture
def subject(registry, request):
    syntax, name = getattr(request, "param", "proto3"), f"extended{next(registry.numbers)}"
    registry.add(MONEY, "PROTOBUF", subject="money.proto")
    text = f'syntax = "{syntax}";\n' + ORDER.replace("LABEL", "optional" if syntax == "proto2" else "")
    registry.add(text, "PROTOBUF", [("money.proto", "money.proto")], subject=name)
    return name


@pytest.mark.parametrize("subject", ["proto2", "proto3"], indirect=True)
def test_a_message_with_unknown_fields_becomes_the_next_version(registry, subject, tmp_path):
    sample = json.dumps(SAMPLE)
    done = registry.run("infer", "--extend", subject, input=sample)
    assert done.returncode == 0, done.stderr
    for note in ["taken as shop.Order", "/total is left as it is", "/lines/*/sku is added", "/tags is a map"]:
        assert note in done.stderr
    for line in ["optional GiftMessage gift = 8;", "optional bool paid = 10;", "repeated double rates = 11;", "map<string, string> tags = 12;",
                 "optional string count = 1;", "optional string sku = 2;"]:
        assert line in done.stdout.decode()
    (tmp_path / "order.proto").write_bytes(done.stdout)
    (tmp_path / "money.proto").write_text(MONEY)
    subprocess.run([sys.executable, "-m", "grpc_tools.protoc", "-I.", "-oout", "order.proto"], cwd=tmp_path, check=True)
    for outcome in ("new", "unchanged"):
        [line] = registry.lines("infer", "--extend", subject, "--register", input=sample)
        assert "version 2" in line and line.endswith(outcome)
    assert registry.decode(registry.lines("encode", "--subject", subject, input=sample)[0]) == [SAMPLE]


@pytest.mark.parametrize(("removed", "number"), [
    ("string b = 7 [deprecated = true];", 8),
    ("oneof o { string b = 7; } enum E { Z = 0; F = 50; } message N { string c = 60; }", 8),
])
def test_a_number_of_an_earlier_version_is_not_used_again(registry, removed, number):
    name = f"extended{next(registry.numbers)}"
    registry.lines("config", name, "--level", "NONE")
    for fields in (removed, ""):
        registry.add(f'syntax = "proto3"; message M {{ string a = 1; {fields} }}', "PROTOBUF", subject=name)
    assert f"  optional bool paid = {number};" in registry.lines("infer", "--extend", name, input='{"paid": true}')


def test_another_message_is_named(registry, subject):
    lines = registry.lines("infer", "--extend", subject, "--message-type", "Gift", input='{"textId": "a", "size": 1}')
    assert lines[-2:] == ["  optional int64 size = 20000;", "}"]


@pytest.mark.parametrize(("message", "sample", "why"), [
    ("Order", '{"id": true}', "allows no boolean for /id"),
    ("Order", '{"lines": {}}', "allows no object for /lines"),
    ("Order", '{"a": 1} {"a": "b"}', "it has both string and integer"),
    ("Order", '{"a": []}', "no sample has a value"),
    ("Order", '{"a": [[1]]}', "cannot hold another one"),
    ("Order", '{"a": [1, null]}', "cannot hold null"),
    ("Order", '{"a-b": 1}', '"a-b" cannot be the name'),
    ("Gift", '{"old": 1}', "/old cannot be a new field"),
    ("Gift", '{"a_b": 1, "aB": 2}', "/a_b cannot be a new field"),
])
def test_what_protobuf_cannot_hold_is_refused(registry, subject, message, sample, why):
    assert why in registry.refusal("infer", "--extend", subject, "--message-type", message, "--register", input=sample)
