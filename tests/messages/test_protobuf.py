"""Protobuf in both directions, against Google's library and descriptors that `protoc` has made."""
import base64
import random
import struct
import subprocess
import sys

import pytest
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory
from google.protobuf.descriptor import FieldDescriptor as Field

from messages import extremes

SCALARS = "double float int32 int64 uint32 uint64 sint32 sint64 fixed32 fixed64 sfixed32 sfixed64 bool string bytes".split()
WELL_KNOWN = [f"google.protobuf.{name}" for name in "Any Timestamp Duration FieldMask Struct Value ListValue Empty FloatValue Int64Value BytesValue".split()]
IMPORTS = "".join(f'import "google/protobuf/{name}.proto";' for name in "any timestamp duration field_mask struct empty wrappers".split())
INTEGERS = {Field.CPPTYPE_INT32: (32, True), Field.CPPTYPE_INT64: (64, True), Field.CPPTYPE_UINT32: (32, False), Field.CPPTYPE_UINT64: (64, False)}


def compiled(root, names, out):
    """Returns a pool of the files and their imports, and their descriptors with dependencies first."""
    command = [sys.executable, "-m", "grpc_tools.protoc", f"-I{root}", "--include_imports", f"--descriptor_set_out={out}", *names]
    done = subprocess.run(command, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    pool, files = descriptor_pool.DescriptorPool(), descriptor_pb2.FileDescriptorSet.FromString(out.read_bytes()).file
    for file in files:
        pool.Add(file)
    return pool, files


def generated(rng, seed):
    syntax = ["proto2", "proto3", "2023"][seed % 3]
    lines = [f'{"edition" if syntax == "2023" else "syntax"} = "{syntax}"; package g{seed};', IMPORTS]
    lines += ["option features.field_presence = IMPLICIT;"] * (seed % 6 == 2) + ["option features.repeated_field_encoding = EXPANDED;"] * (seed % 9 == 2)
    for name in "M", "N":
        lines.append(f"message {name} {{")
        for at, number in enumerate(rng.sample([*range(1, 20), 2047, 2048, 2**29 - 1], 14)):
            of = rng.choice(SCALARS + ["E", "E", "M", "N", "N"] + rng.sample(WELL_KNOWN, 5))
            label = rng.choice({"proto2": ["optional"], "proto3": ["", "optional"], "2023": [""]}[syntax] + ["repeated", "map", "oneof"])
            option = " [features.message_encoding = DELIMITED]" if syntax == "2023" and of == "N" and label != "map" else ""
            if label == "map":
                lines.append(f"map<{rng.choice(SCALARS[2:-1])}, {of}> field_{at} = {number};")
            elif label == "oneof":
                lines.append(f"oneof o{at} {{ {of} field_{at} = {number}{option}; int32 other_{at} = {100 + at}; }}")
            elif syntax == "proto2" and at == 0:
                lines.append(f"{label} group Line = {number} {{ required {of} in_group = 1; repeated sint32 packed = 2 [packed = true]; }}")
            else:
                lines.append(f"{label} {of} field_{at} = {number}{option};")
        lines.append("}")
    return "\n".join([*lines, "enum E { ZERO = 0; LEAST = -2147483648; MOST = 2147483647; }"])


def scalar(rng, field):
    if field.cpp_type in INTEGERS:
        return extremes.integer(rng, *INTEGERS[field.cpp_type])
    if field.cpp_type in (Field.CPPTYPE_FLOAT, Field.CPPTYPE_DOUBLE):
        return extremes.floating(rng, "f" if field.cpp_type == Field.CPPTYPE_FLOAT else "d")
    if field.enum_type:
        is_open = not field.enum_type.is_closed and field.enum_type.name != "NullValue"
        return rng.choice([value.number for value in field.enum_type.values] + [77] * is_open)
    return {Field.TYPE_BOOL: rng.random() < 0.5, Field.TYPE_STRING: rng.choice(extremes.TEXTS), Field.TYPE_BYTES: extremes.binary(rng)}[field.type]


def fill(rng, message, depth=0):
    message.SetInParent()
    name, tree = message.DESCRIPTOR.full_name.removeprefix("google.protobuf."), {"a": [None, 0.1, "é", True, {}, []]}
    if name == "Timestamp":
        message.seconds, message.nanos = rng.choice([(-62135596800, 0), (253402300799, 999999999), (-1, 1000), (0, 0), (951782400, 10**6)])
    elif name == "Duration":
        message.seconds, message.nanos = rng.choice([(-315576000000, 0), (315576000000, 999999999), (0, -1), (0, 0), (1, 500000000)])
    elif name == "FieldMask":
        message.paths.extend(["a_b.c", "d"][:rng.randrange(3)])
    elif name in ("Struct", "Value", "ListValue"):
        json_format.ParseDict({"Struct": tree, "ListValue": tree["a"], "Value": rng.choice(tree["a"])}[name], message)
    elif name == "Any":
        pool = message.DESCRIPTOR.file.pool
        if rng.random() < 0.8:
            inner = message_factory.GetMessageClass(pool.FindMessageTypeByName(rng.choice([*WELL_KNOWN[:3], "google.protobuf.Empty"])))
            message.Pack(fill(rng, inner(), depth + 1))
    else:
        for field in message.DESCRIPTOR.fields:
            if field.is_required or rng.random() < (0.8, 0.4, 0.2, 0)[min(depth, 3)]:
                fill_field(rng, message, field, depth + 1)
    return message


def fill_field(rng, message, field, depth):
    held, inner = getattr(message, field.name), field.message_type
    if inner and inner.GetOptions().map_entry:
        for key in [scalar(rng, inner.fields[0]) for _ in range(rng.randrange(4))]:
            if inner.fields[1].message_type:
                held[key].Clear()
                fill(rng, held[key], depth)
            else:
                held[key] = scalar(rng, inner.fields[1])
    elif field.is_repeated:
        for _ in range(rng.randrange(3)):
            fill(rng, held.add(), depth) if inner else held.append(scalar(rng, field))
    elif inner:
        fill(rng, held, depth)
    else:
        setattr(message, field.name, scalar(rng, field))


def shortest(tree):
    """The library prints at least six digits of a float, which the tiniest floats do not need."""
    if isinstance(tree, dict):
        return {key: shortest(part) for key, part in tree.items()}
    if isinstance(tree, list):
        return list(map(shortest, tree))
    return struct.pack("f", tree) if isinstance(tree, float) and 1e-45 <= abs(tree) < 1.2e-38 else tree


def compare(registry, schema_id, descriptor, seed, count=extremes.VALUES, knows_packing=True):
    rng, of, pool = random.Random(seed), message_factory.GetMessageClass(descriptor), descriptor.file.pool
    messages, flags = [fill(rng, of()) for _ in range(count)], ["--message-type", descriptor.full_name]
    theirs = [message.SerializeToString(deterministic=True) for message in messages]
    for zeros in [], ["--zero-values"]:
        expected = [json_format.MessageToDict(message, bool(zeros), True, descriptor_pool=pool) for message in messages]
        assert shortest(registry.decode_bare(schema_id, theirs, *flags, *zeros)) == shortest(expected)
    ours = registry.encode_bare(schema_id, [json_format.MessageToDict(message, descriptor_pool=pool) for message in messages], *flags)
    assert [of.FromString(payload).SerializeToString(deterministic=True) for payload in ours] == theirs
    # The order of fields and entries is free, but packing and presence are not.
    assert not knows_packing or list(map(len, ours)) == list(map(len, theirs))


@pytest.fixture(scope="module")
def made(tmp_path_factory):
    folder = tmp_path_factory.mktemp("generated")
    for seed in extremes.SEEDS:
        (folder / f"{seed}.proto").write_text(generated(random.Random(seed), seed))
    return folder, *compiled(folder, [f"{seed}.proto" for seed in extremes.SEEDS], folder / "all.bin")


@pytest.mark.parametrize("seed", extremes.SEEDS)
def test_generated_schemas_agree_with_the_library(registry, made, seed):
    folder, pool, files = made
    file = next(file for file in files if file.name == f"{seed}.proto")
    # Clients send an edition as its descriptor.
    text = base64.b64encode(file.SerializeToString()).decode() if file.edition else (folder / file.name).read_text()
    # Without a feature its stored text is that of a proto2 file, so lists are not packed. Every library reads both forms.
    knows_packing = not file.edition or "features" in (folder / file.name).read_text()
    compare(registry, registry.add(text, "PROTOBUF"), pool.FindMessageTypeByName(f"g{seed}.M"), seed, knows_packing=knows_packing)


@pytest.mark.parametrize("project", ["opentelemetry", "googleapis"])
def test_real_schemas_agree_with_the_library(registry, real, tmp_path, project):
    root = real / project
    names = sorted(str(path.relative_to(root)) for path in root.rglob("*.proto"))
    (tmp_path / "all.proto").write_text('syntax = "proto3";' + IMPORTS)
    pool, files = compiled(f"{root}:{tmp_path}", [*names, "all.proto"], tmp_path / "all.bin")
    cases = []
    for file in (file for file in files if file.name in names):
        references = [(name, name.replace("/", "-")) for name in file.dependency if name in names]
        schema_id = registry.add((root / file.name).read_text(), "PROTOBUF", references, file.name.replace("/", "-"))
        cases += [(schema_id, message) for message in pool.FindFileByName(file.name).message_types_by_name.values()]
    assert len(cases) > 30
    for schema_id, message in extremes.sample(cases, len(cases) // 10):
        print(message.full_name)
        compare(registry, schema_id, message, 0, 10)


def test_an_index_that_counts_a_map_entry_leads_to_the_only_message_or_is_refused(registry):
    cart = 'syntax = "proto3"; message Cart { map<string, string> tags = 1; message Line { string sku = 1; } %s }'
    assert registry.decode(f"00{registry.add(cart % '', 'PROTOBUF'):08x}0400020a0178") == [{"sku": "x"}]
    assert "entries of maps" in registry.refusal("decode", input=f"00{registry.add(cart % 'message Note {}', 'PROTOBUF'):08x}0400040a0178")


def test_a_file_of_one_public_import_is_the_imported_file(registry):
    registry.add('syntax = "proto3"; message Event { string id = 1; } message Other { int32 n = 1; }', "PROTOBUF", subject="event")
    schema_id = registry.add('syntax = "proto3"; import public "event.proto";', "PROTOBUF", [("event.proto", "event")])
    assert registry.decode(f"00{schema_id:08x}02020805") == [{"n": 5}]
    assert registry.lines("encode", "--id", schema_id, "--message-type", "Other", input='{"n": 5}') == [f"00{schema_id:08x}02020805"]


def test_unknown_fields_are_counted_unless_a_reader_drops_them(registry):
    old, new = (registry.add(f'syntax = "proto3"; message U {{ int32 a = 1; {more} }}', "PROTOBUF") for more in ("", "int32 b = 2;"))
    done = registry.run("decode", input=f"00{old:08x}0008011002")
    assert (done.returncode, done.stdout) == (0, b'{"a":1}\n') and done.stderr.endswith("left out: 1\n")
    done = registry.run("decode", "--reader", f"id:{old}", input=f"00{new:08x}0008011002")
    assert (done.returncode, done.stdout, done.stderr) == (0, b'{"a":1}\n', "")
