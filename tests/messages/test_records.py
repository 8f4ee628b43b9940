"""Records in the forms in which tools print and save them."""
import base64
import bz2
import io
import json
import lzma
import struct
import subprocess
import textwrap
import uuid
import zlib

import fastavro
import pytest

from serve.process import binary

ORDER = {"type": "record", "name": "Order", "fields": [{"name": "n", "type": "int"}, {"name": "note", "type": "string"}]}
SCHEMAS = {"AVRO": ORDER, "PROTOBUF": 'syntax = "proto3"; message Order { int32 n = 2; string note = 1; }', "JSON": {"title": "Order"}}
# The notes have what separates records, and lengths around the widths at which tools wrap.
VALUES = [{"n": 5, "note": "\n\0\0\0\0\1\n"}, {"n": -200, "note": "é" * 100}, *({"n": 1, "note": "x" + "\0" * size} for size in range(1, 100))]


@pytest.fixture(params=SCHEMAS)
def messages(request, registry):
    lines = registry.lines("encode", "--id", registry.add(SCHEMAS[request.param], request.param), input="\n".join(map(json.dumps, VALUES)))
    return list(map(bytes.fromhex, lines))


def sized(part):
    return struct.pack(">i", -1) if part is None else struct.pack(">i", len(part)) + part


def test_line_feeds_separate_raw_messages(registry, messages):
    assert registry.decode(messages[0]) == registry.decode(messages[0] + b"\n") == VALUES[:1]
    assert registry.decode(b"".join(message + b"\n" for message in messages) * 30) == VALUES * 30
    assert registry.decode(b"\n" + messages[0] + b"\nNULL\n" + messages[1] + b"\n\n") == [None, VALUES[0], None, VALUES[1], None]


def test_a_raw_record_that_fails_names_the_flags_and_the_next_is_found(registry, messages):
    data = b"plain text\n".join([messages[1] + b"\n", messages[1] + b"\n"])
    assert "--format length" in registry.refusal("decode", input=data)
    refused, lines = registry.failed("decode", input=data)
    assert len(refused) == 1 and json.loads(lines[-1]) == VALUES[1]


def test_messages_without_an_end_of_their_own_are_refused(registry):
    message = bytes.fromhex(f"00{registry.add({'type': 'bytes'}):08x}") + b"a\n"
    assert "--format length" in registry.refusal("decode", input=message * 2)
    done = registry.run("decode", input=message)
    assert done.stdout == b'"a\\n"\n' and "last line feed" in done.stderr


def test_a_line_feed_that_may_be_a_protobuf_field_is_refused(registry):
    prefix = bytes.fromhex(f"00{registry.add(SCHEMAS['PROTOBUF'], 'PROTOBUF'):08x}00")
    # An empty message, a tombstone and a message, or one message whose note has ten bytes.
    data = prefix + b"\n\n" + prefix + b"\n\2ab\n"
    assert "may end this Protobuf message or be a part of it" in (said := registry.refusal("decode", input=data)) and "%R%s" in said


def test_lengths_separate_messages(registry, messages):
    data = b"".join(map(sized, [*messages, None]))
    assert registry.decode(data, "--format", "length") == [*VALUES, None]
    assert "--format length" in registry.run("decode", input=data).stderr
    assert "record 101: the input ends" in registry.refusal("decode", "--format", "length", input=data[:-5])
    data = b"".join(map(sized, [messages[0], messages[1], b"id-1", None]))
    assert registry.decode(data, "--format", "length", "--keys") == [{"key": VALUES[0], "value": VALUES[1]}, {"key": "id-1", "value": None}]


@pytest.mark.parametrize(("name", "width"), [("hex", 60), ("hex", 76), ("hex", 10_000), ("base64", 64), ("base64", 76), ("base64", 10_000)])
def test_wrapped_lines_are_joined(registry, messages, name, width):
    texts = [message.hex() if name == "hex" else base64.b64encode(message).decode() for message in messages]
    assert registry.decode("".join(line + "\r\n" for text in texts for line in textwrap.wrap(text, width))) == VALUES


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_saved_files_may_have_a_byte_order_mark(registry, encoding):
    lines = registry.lines("encode", "--id", registry.add(ORDER), input=json.dumps(VALUES[1], indent=1, ensure_ascii=False).encode(encoding))
    assert registry.decode(lines[0].encode(encoding)) == VALUES[1:2]


@pytest.mark.parametrize("end", ["\r", "\r\r\n", "\n\ufeff"])
@pytest.mark.parametrize("name", ["hex", "base64"])
def test_lines_may_have_other_ends_and_come_from_joined_files(registry, messages, name, end):
    texts = [message.hex() if name == "hex" else base64.b64encode(message).decode() for message in messages]
    assert registry.decode("".join(end.removesuffix("\ufeff").join(textwrap.wrap(text, 76)) + end for text in texts)) == VALUES


def test_lines_keep_their_numbers_whatever_ends_them(registry):
    flags = ["--id", registry.add({"type": "bytes"}), "--bare", "--format", "hex"]
    assert registry.decode("61\r\r62\r\n63\ufeff64\r\r\n65\r\r", *flags) == ["a", "", "b", "c", "d", "e", ""]
    assert registry.failed("decode", *flags, input="61\r62\r\n\ufeff63\ufeff64\nzz")[0] == [4]
    assert "line 2: a text in UTF-16" in registry.refusal("decode", *flags, input=b"61\n" + "62\n".encode("utf-16"), status=1)
    dump = f"00000000: {'6161 ' * 8} {'a' * 16}\r00000010: 62  b\r"
    assert registry.decode(dump, *flags[:-1], "dump") == ["a" * 16 + "b"]


def test_a_line_may_have_key_and_value(registry, messages):
    data = f"6964 {messages[0].hex()}\n {messages[1].hex()}\nff00 \n"
    expected = [{"key": "6964", "value": VALUES[0]}, {"key": None, "value": VALUES[1]}, {"key": "ff00", "value": None}]
    assert registry.decode(data, "--keys", "--key-format", "hex") == expected
    assert "line 3: the key: it is neither a message nor UTF-8; --key-format hex" in registry.refusal("decode", "--keys", input=data)


def test_rpk_records_are_read_unless_bytes_are_lost(registry):
    prefix, place = f"00{registry.add(ORDER):08x}", {"topic": "t", "partition": 1, "offset": 7}
    record = place | {"key": "k", "value": "\2\2a", "headers": [{"key": "__value_schema_id", "value": "\0\0\0\0\1"}], "timestamp": 1}
    flags = ["--id", int(prefix, 16), "--keys", "--output", "json"]
    first, second = registry.decode(json.dumps(record, indent=2) + "\n" + json.dumps(place, indent=2), *flags)
    assert first.items() >= (place | {"key": "k", "value": {"n": 1, "note": "a"}}).items() and second["value"] is None
    for is_escaped in True, False:
        text = json.dumps(record | {"value": "\ufffd\1\2a"}, ensure_ascii=is_escaped)
        assert "offset 7): bytes are lost" in (said := registry.refusal("decode", *flags, input=text)) and "%V{big32}%v" in said
    whole = json.dumps(record | {"value": "\2\6\ufffd"}, ensure_ascii=False)
    assert registry.decode(whole, *flags)[0]["value"]["note"] == "\ufffd"
    assert "not a record as kcat -J" in registry.refusal("decode", input='{"n": 1}')


def test_a_record_whose_value_was_not_printed_is_not_taken_for_a_tombstone(registry):
    place = {"topic": "t", "partition": 1, "offset": 7, "key": "k", "timestamp": 1}
    assert registry.decode(json.dumps(place) + json.dumps(place | {"broker": 1, "payload": None})) == [None, None]
    assert registry.decode(b'{"topic": "t", "ts": 1, "key": "\xff", "payload": null}') == [None]
    # The first is what rpk prints with --meta-only.
    for name, member in ("value_size", 12), ("data", "AAAAAAEC"):
        assert f'a tombstone would not have "{name}"' in registry.refusal("decode", input=json.dumps(place | {name: member}))


def test_keep_going_counts_and_without_it_the_first_failure_ends(registry, messages):
    data = "\n".join([messages[1].hex(), "zz", "0000ffffff00", messages[1][:-1].hex(), messages[1].hex()])
    refused, lines = registry.failed("decode", input=data)
    assert (refused, len(lines)) == ([2, 3, 4], 2)
    done = registry.run("decode", input=data)
    assert (done.returncode, len(done.stdout.splitlines())) == (1, 1)
    good = json.dumps(VALUES[0])
    assert registry.failed("encode", "--id", registry.add(ORDER), input=f'{good}\n{{"n": 1\n{good}\n{{"n": "a\n{{}}\n{good}')[0] == [2, 4, 5]


def test_a_record_is_printed_before_the_input_ends(registry, messages):
    with subprocess.Popen([binary(), "decode", "--format", "length"], env=registry.env, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as decode:
        decode.stdin.write(sized(messages[0]))
        decode.stdin.flush()
        assert json.loads(decode.stdout.readline()) == VALUES[0]


@pytest.mark.parametrize("compression", ["null", "deflate", "snappy", "bzip2", "xz", "zstandard"])
def test_container_files_are_read_without_a_registry(registry, compression):
    file = io.BytesIO()
    fastavro.writer(file, ORDER, VALUES, compression, sync_interval=500)
    data, nowhere = file.getvalue(), ["--url", registry.url + "/nowhere"]
    assert registry.decode(data, *nowhere) == VALUES
    assert "cut off" in registry.refusal("decode", input=data[:-1])
    assert "sync marker" in registry.refusal("decode", input=data[:-1] + bytes([data[-1] ^ 1]))


def datum(schema, value):
    file = io.BytesIO()
    fastavro.schemaless_writer(file, schema, value)
    return file.getvalue()


def container(compression, *blocks):
    """Returns a container file of strings. Each block is given compressed, and has one record."""
    sync = bytes(range(16))
    header = datum({"type": "map", "values": "string"}, {"avro.schema": '"string"', "avro.codec": compression})
    return b"Obj\1" + header + sync + b"".join(datum("long", 1) + datum("bytes", block) + sync for block in blocks)


def test_a_container_of_bytes_has_lengths_and_another_compression_is_named(registry):
    file = io.BytesIO()
    fastavro.writer(file, "bytes", [b"a", b""])
    assert registry.decode(file.getvalue()) == ["a", ""]
    assert '"lz4" is not supported' in registry.refusal("decode", input=container("lz4"))


@pytest.mark.parametrize(("default", "printed"), [("nan", "NaN"), ("inf", "Infinity"), ("-inf", "-Infinity")])
def test_a_default_that_python_writes_without_quotes_is_read(registry, tmp_path, default, printed):
    schema = ORDER | {"doc": "NaN", "fields": [*ORDER["fields"], {"name": "x", "type": "double", "default": float(default)}]}
    new, old = io.BytesIO(), io.BytesIO()
    fastavro.writer(new, schema, [VALUES[0] | {"x": 1.5}])
    fastavro.writer(old, ORDER, VALUES[:1])
    (tmp_path / "reader.avsc").write_text(json.dumps(schema))
    assert registry.decode(new.getvalue()) == [VALUES[0] | {"x": 1.5}]
    assert registry.decode(old.getvalue(), "--reader", tmp_path / "reader.avsc") == [VALUES[0] | {"x": printed}]


@pytest.mark.parametrize("flags", [["--id", 1], ["--guid", uuid.UUID(int=1)], ["--subject", "s", "--version", 1],
                                   ["--format", "container", "--bare"], ["--format", "container", "--header", "0000000001"]])
def test_a_container_refuses_the_flags_that_name_another_schema(registry, flags):
    assert "has its own schema" in registry.refusal("decode", *flags, input=container("null", datum("string", "a")), status=2)


@pytest.mark.parametrize("flags", [["--iso-times"], ["--zero-values"], ["--avro-json", "standard"], ["--output", "json"]])
def test_reframe_refuses_the_flags_that_shape_json(registry, flags):
    assert flags[0] in registry.refusal("decode", "--reframe", *flags, input=f"00{registry.add(ORDER):08x}020261", status=2)


COMPRESSORS = {"bzip2": bz2.compress, "xz": lambda data: lzma.compress(data, preset=0)}


@pytest.mark.parametrize("compression", COMPRESSORS)
def test_a_damaged_block_is_refused_and_the_next_is_read(registry, compression):
    text = " ".join(map(str, range(100)))
    good = COMPRESSORS[compression](datum("string", text))
    cut = [good[:length] for length in range(len(good))]
    # The last byte of bzip2 has padding, which nothing checks.
    changed = [good[:at] + bytes([good[at] ^ 0xff]) + good[at + 1:] for at in range(len(good) - 1)]
    damaged = [*cut, *changed, good + b"more"]
    done = registry.run("decode", "--keep-going", input=container(compression, good, *damaged, good))
    lines = done.stdout.splitlines()
    assert done.returncode == 3 and set(map(json.loads, lines)) == {text}, done.stderr
    # A change to a code table that is not used leaves the data whole.
    refused = [number for number in range(len(damaged)) if f"block {number + 2} of 1 records: " in done.stderr]
    assert len(refused) + len(lines) == len(damaged) + 2 and {*range(len(cut)), len(damaged) - 1} <= set(refused)


@pytest.mark.parametrize("compression", COMPRESSORS)
def test_a_block_is_not_decompressed_beyond_the_limit(registry, compression):
    data = container(compression, COMPRESSORS[compression](bytes(32 * 2**20 + 1)))
    assert f"it has more than {32 * 2**20} bytes" in registry.refusal("decode", input=data)


@pytest.mark.parametrize(("language", "schema", "data", "confluent", "expected"), [
    ("AVRO", ORDER, b"\2\2a", b"\2\2a", {"n": 1, "note": "a"}),
    ("JSON", {}, b'{"n":1}', b'{"n":1}', {"n": 1}),
    # In the order of full names: A, Z, Z.TagsEntry, Z.Z2.
    ("PROTOBUF", 'syntax = "proto3"; message Z { map<int32, int32> tags = 1; message Z2 { int32 n = 1; } } message A {}', b"\3\x08\1", b"\4\0\0\x08\1", {"n": 1}),
])
def test_glue_frames_are_read_with_the_id_table(registry, tmp_path, language, schema, data, confluent, expected):
    version, subject = uuid.UUID(int=2**127 + 10), f":.glue:{language}"
    schema_id, table = registry.add(schema, language, subject=subject), tmp_path / "ids.csv"
    table.write_text(f'uuid,id,subject,version\n{version},{schema_id},"{subject}",1\n')
    frames = [b"\3\0" + version.bytes + data, b"\3\5" + version.bytes + zlib.compress(data)]
    assert registry.decode(b"\n".join(frames * 2), "--id-table", table) == [expected] * 4
    lines = registry.lines("decode", "--id-table", table, "--reframe", input="\n".join(frame.hex() for frame in frames))
    assert lines == [f"00{schema_id:08x}{confluent.hex()}"] * 2
    assert "--id-table" in registry.refusal("decode", input=frames[0])
    assert "no version" in registry.refusal("decode", "--id-table", table, input=b"\3\0" + bytes(16) + data, status=4)
    assert "cut off" in registry.refusal("decode", "--id-table", table, input=frames[1][:-2])


@pytest.mark.parametrize(("name", "size"), [("long", 8), ("integer", 4)])
def test_a_key_may_be_a_number_as_kafka_s_serializers_write_it(registry, messages, name, size):
    numbers = [0, 42, -1, 20_000_000, 2 ** (8 * size - 1) - 1, -(2 ** (8 * size - 1))]
    data = "".join(f"{number.to_bytes(size, 'big', signed=True).hex()} {messages[0].hex()}\n" for number in numbers)
    assert [record["key"] for record in registry.decode(data, "--keys", "--key-format", name)] == numbers
    assert f"--key-format {name}" in registry.refusal("decode", "--keys", input=f"{'ff' * size} {messages[0].hex()}\n")
    assert f"it has 3 bytes, and such a number has {size}" in registry.refusal(
        "decode", "--keys", "--key-format", name, input=f"616263 {messages[0].hex()}\n")
