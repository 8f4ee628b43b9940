"""`check --git` starts as many Git processes for a long history as for a short one, and still reads its oldest version."""
import os
import shutil

import pytest

from support.schema_trees import closed, commit, record, write


def avro(extra, number):
    fields = [{"name": "part", "type": "shop.Part"}, {"name": "money", "type": "shop.Money"}]
    fields += [{"name": "note", "type": ["null", extra], "default": None}] if extra else []
    return {"schemas/order.avsc": {"type": "record", "name": "shop.Order", "doc": str(number), "fields": fields},
            "schemas/parts/part.avsc": record("shop.Part", city="string") | {"doc": str(number)},
            "vendor/money.avsc": record("shop.Money", cents="long")}


def idl(extra, number):
    note = f"union {{ null, {extra} }} note = null;" if extra else ""
    imports = 'import schema "parts/part.avsc"; import schema "money.avsc";'
    text = f'@namespace("shop") protocol P {{ {imports} /** {number} */ record Order {{ Part part; Money money; {note} }} }}'
    return avro(extra, number) | {"schemas/order.avsc": record("shop.Other"), "schemas/order.avdl": text}


def protobuf(extra, number):
    note = f"{extra} note = 3;" if extra else ""
    head = f'syntax = "proto3";\npackage shop;\noption java_package = "v{number}";\n'
    order = f'import "parts/part.proto";\nimport "money.proto";\nmessage Order {{ Part part = 1; Money money = 2; {note} }}'
    return {"schemas/order.proto": head + order, "schemas/parts/part.proto": head + "message Part { string city = 1; }",
            "vendor/money.proto": 'syntax = "proto3";\npackage shop;\nmessage Money { int64 cents = 1; }'}


def json_schema(extra, number):
    note = {"note": {"type": "number" if extra == "double" else extra}} if extra else {}
    order = closed(part={"$ref": "parts/part.json"}, money={"$ref": "https://example.com/money"}, **note)
    return {"schemas/order.json": order | {"title": str(number)}, "schemas/parts/part.json": closed() | {"title": str(number)},
            "vendor/money.json": closed() | {"$id": "https://example.com/money"}}


@pytest.mark.parametrize("level", ["BACKWARD", "BACKWARD_TRANSITIVE"])
@pytest.mark.parametrize("files", [avro, idl, protobuf, json_schema])
def test_the_number_of_processes_does_not_grow_with_the_history(tmp_path, tmp_path_factory, registrar, files, level):
    wrapper = tmp_path_factory.mktemp("wrapper")
    write(wrapper, {"git": f'#!/bin/sh\necho "$@" >> "{wrapper}/calls"\nexec "{shutil.which("git")}" "$@"\n'})
    (wrapper / "git").chmod(0o755)

    # Git lacks the folder `vendor`, so each commit takes its imports from the disk.
    settings = f'roots = ["schemas"]\ninclude = ["vendor"]\nlevel = "{level}"'
    commit(tmp_path, {"registrar.toml": settings, ".gitignore": "vendor\n"} | files("double", 0))

    calls = []
    for numbers in range(1, 4), range(4, 12):
        for number in numbers:
            commit(tmp_path, files(None, number))
        write(tmp_path, files("string", numbers[-1]))
        done = registrar("check", "--git", "main", env={"PATH": f"{wrapper}:{os.environ['PATH']}"})
        # Only the first commit has `note`, with another type.
        if level == "BACKWARD_TRANSITIVE":
            assert done.returncode == 3 and "incompatible" in done.stdout, (done.stdout, done.stderr)
        assert done.returncode in (0, 3), done.stderr
        calls.append((wrapper / "calls").read_text().splitlines())
        (wrapper / "calls").unlink()
    assert 0 < len(calls[0]) == len(calls[1]), calls
