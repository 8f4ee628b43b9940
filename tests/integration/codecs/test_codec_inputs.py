"""Ordinary input is not refused, and no value is wrong with status 0."""
import base64
import json
import subprocess
import sys

import pytest
from google.protobuf import descriptor_pb2, message_factory

from support.registry import Registry, record

MONEY = {"type": "bytes", "logicalType": "decimal", "precision": 18, "scale": 2}


def add(online, text, language="PROTOBUF", subject="s", **more):
    Registry(online.url).do("POST", f"/subjects/{subject}/versions", {"schemaType": language, "schema": text, **more})


def encoded(online, value, *flags):
    done = online("encode", "--subject", "s", *flags, input=value)
    assert done.returncode == 0, done
    return done.stdout


def compiled(folder, text):
    (folder / "a.proto").write_text(text)
    subprocess.run([sys.executable, "-m", "grpc_tools.protoc", "-I.", "-oset", "a.proto"], cwd=folder, check=True)
    return descriptor_pb2.FileDescriptorSet.FromString((folder / "set").read_bytes()).file[0]


def test_a_whole_number_may_have_a_fraction_of_zero(online):
    add(online, json.dumps(record("R", "long", ["long", "double"])), "AVRO")
    assert json.loads(online("decode", input=encoded(online, '{"f0": 2.10e1, "f1": 21.0}')).stdout) == {"f0": 21, "f1": {"double": 21.0}}
    assert online("encode", "--subject", "s", input='{"f0": 21.5, "f1": 1}').returncode == 3


def test_a_whole_number_takes_the_branch_that_keeps_its_digits(online):
    add(online, json.dumps(record("R", ["double", "long"])), "AVRO")
    assert json.loads(online("decode", input=encoded(online, '{"f0": 9007199254740993.0}')).stdout) == {"f0": {"long": 9007199254740993}}


@pytest.mark.parametrize("typed", ["12,50", "$5", "n/a", "1 000", "9.50\r"])
def test_a_mistyped_decimal_gets_no_advice_to_take_its_bytes(online, typed):
    add(online, json.dumps(record("R", MONEY, ["null", MONEY])), "AVRO")
    for value in ({"f0": typed, "f1": None}, {"f0": 1, "f1": typed}, {"f0": 1, "f1": {"bytes": typed}}):
        done = online("encode", "--subject", "s", input=json.dumps(value))
        assert done.returncode == 3 and "standard" not in done.stderr, done


def test_a_reader_applies_aliases_first_and_fills_a_short_default(online, tmp_path):
    add(online, json.dumps(record("R", "int", [record("a.E"), record("b.E")])), "AVRO")
    fields = [{"name": "net", "type": "int", "aliases": ["f0"]}, {"name": "f0", "type": "int", "default": -1},
              {"name": "f1", "type": [record(f"new{name}.E") | {"aliases": [f"{name}.E"]} for name in "ab"]},
              {"name": "fee", "type": MONEY | {"type": "fixed", "name": "F", "size": 8}, "default": "\0"}]
    (tmp_path / "reader.avsc").write_text(json.dumps(record("R") | {"fields": fields}))
    done = online("decode", "--reader", "reader.avsc", input=encoded(online, '{"f0": 100, "f1": {"b.E": {}}}'))
    assert json.loads(done.stdout) == {"net": 100, "f0": -1, "f1": {"newb.E": {}}, "fee": "0.00"}, done


@pytest.mark.parametrize(("pattern", "fitting", "other"), [
    (r"^[^\uD800-\uDFFFx]*$", "a-😀", "x"), (r"^[a\uD800-\uDBFF\uDC00-\uDFFF]$", "a", "-"), (r"^[\u0080-\uDFFF]$", "ü", "-"),
    (r"^[\uD800-\uFFFF]$", "\ue000", "-"), (r"^[\uD83D\uDE00-\uD83D\uDE4F]$", "😁", "-")])
def test_surrogates_in_a_pattern_and_a_message_that_violates_it(online, pattern, fitting, other):
    add(online, json.dumps({"pattern": pattern}), "JSON")
    encoded(online, json.dumps(fitting))
    wrong = "0000000001" + json.dumps(other).encode().hex()
    assert online("decode", input=wrong).returncode == 3
    assert json.loads(online("decode", "--skip-validation", input=wrong).stdout) == other


def test_many_floats_json_names_and_other_spellings_of_bytes(online):
    add(online, 'syntax = "proto3"; message M { repeated float all_values = 1; string note = 2; }')
    many = encoded(online, json.dumps({"all_values": [0.5] * 240_000}))
    assert len(json.loads(online("decode", "--json-names", input=many).stdout)["allValues"]) == 240_000
    value = {"note": "?>~" * 12}
    message = bytes.fromhex(encoded(online, json.dumps(value)))
    assert json.loads(online("decode", "--format", "base64", input=base64.urlsafe_b64encode(message).decode().rstrip("=")).stdout) == value
    assert json.loads(online("decode", input=subprocess.check_output(["od", "-An", "-vtx1"], input=message).decode()).stdout) == value


def test_an_index_after_a_map_has_two_meanings(online, tmp_path):
    file = compiled(tmp_path, 'syntax = "proto3"; message T { map<string, string> m = 1; message A {} message B {} }')
    add(online, base64.b64encode(file.SerializeToString()).decode())
    assert "--map-entries" in online("decode", input="0000000001040002").stderr
    for way, name in (("counted", "T.A"), ("skipped", "T.B")):
        done = online("decode", "--map-entries", way, "--output", "json", input="0000000001040002")
        assert (json.loads(done.stdout)["messageType"], done.stderr) == (name, "")


def test_a_group_of_a_descriptor_reaches_python(online, tmp_path):
    file = compiled(tmp_path, 'syntax = "proto2"; message M { optional group Item = 1 { optional int32 n = 2; } }')
    add(online, base64.b64encode(file.SerializeToString()).decode())
    assert "--group M.item" in online("encode", "--subject", "s", input="{}").stderr
    message = bytes.fromhex(encoded(online, '{"item": {"n": 5}}', "--framing", "bare", "--group", "M.item"))
    assert message_factory.GetMessages([file])["M"].FromString(message).item.n == 5


def test_a_descriptor_set_has_the_order_and_the_defaults_of_protoc(online, tmp_path):
    text = ('syntax = "proto2"; message M { optional int32 a = 1 [default = 0x10]; oneof z { int32 b = 2; int32 e = 9; }'
            'optional sint64 c = 3 [default = -010]; optional string d = 4 [default = "010"]; }')
    add(online, text)
    assert online("pull", "s", "--descriptor-set", "all.pb").returncode == 0
    files = [*descriptor_pb2.FileDescriptorSet.FromString((tmp_path / "all.pb").read_bytes()).file, compiled(tmp_path, text)]
    ours, theirs = ([(field.name, field.default_value) for field in file.message_type[0].field] for file in files)
    assert ours == theirs


def test_protoc_reads_a_pulled_descriptor_set(online, tmp_path):
    add(online, 'syntax = "proto3"; package p; message Money { int32 cents = 1; }', subject="money")
    add(online, 'syntax = "proto3"; import "p/money.proto"; import "google/protobuf/timestamp.proto";'
        "message O { map<string, p.Money> all_fees = 1; optional google.protobuf.Timestamp at = 2; }",
        references=[{"name": "p/money.proto", "subject": "money", "version": 1}])
    done = online("pull", "s", "money", "--descriptor-set", "all.pb")
    assert done.stdout.split() == ["google/protobuf/timestamp.proto", "p/money.proto", "s.proto"], done
    message = bytes.fromhex(encoded(online, '{"all_fees": {"a": {"cents": 5}}}', "--framing", "bare"))
    command = [sys.executable, "-m", "grpc_tools.protoc", "--descriptor_set_in=all.pb", "--decode=O", "s.proto"]
    assert b"cents: 5" in subprocess.check_output(command, input=message, cwd=tmp_path)
    assert online("pull", "money", "--descriptor-set", "all.pb").returncode == 1


@pytest.mark.parametrize(("name", "text", "library"), [
    ("a.avsc", json.dumps({"type": "error", "name": "E", "fields": []}), "apache-avro"), ("a.proto", 'edition = "2023"; message M {}', "prost-reflect"),
    ("a.proto", 'syntax = "proto3"; message M { int32 a_b = 1; int32 aB = 2; }', "prost-reflect"), ("a.avsc", json.dumps(record("R")), None)])
def test_lint_warns_of_what_a_rust_library_cannot_load(registrar, tmp_path, name, text, library):
    (tmp_path / name).write_text(text)
    done = registrar("lint", name, name)
    assert done.returncode == 0 and (library in done.stderr if library else not done.stderr), done


@pytest.mark.parametrize("text", [
    "CREATE TABLE [dbo].[T]([a] [int] IDENTITY(1,1) NOT NULL, [b] [nvarchar](max) NULL,\n"
    " CONSTRAINT [PK] PRIMARY KEY CLUSTERED ([a] ASC) WITH (PAD_INDEX = OFF) ON [PRIMARY]) ON [PRIMARY]\nGO\n",
    "CREATE EXTERNAL TABLE `t`(`a` bigint, `b` array<struct<city:string,zips:map<string,int>>>)",
    "CREATE TABLE #t(a datetimeoffset(3), b rowversion, c AS (a) PERSISTED, PERIOD FOR SYSTEM_TIME(a, a))",
    "CREATE TRANSACTIONAL TABLE t(a int, b string)", 'a,\tsmallmoney\nb,\t"numeric(10,2)"\n',
    "a\tint\tthe key\nb\tstring\t\n\t\t\n# Partition Information\t\t\n# col_name\tdata_type\tcomment\nb\tstring\t\n",
    "| col_name | data_type |\n| a | int |\n| b | string |\n| | NULL |\n| # Partition Information | NULL |\n| b | string |\n",
    'name, type, nullable\na, bigint, no\nb, "decimal(10,2)", yes\n'])
def test_tables_of_sql_server_hive_and_people(registrar, tmp_path, text):
    (tmp_path / "table").write_text(text)
    done = registrar("infer", "--columns", "table")
    assert done.returncode == 0 and [field["name"] for field in json.loads(done.stdout)["fields"]] == ["a", "b"], done
