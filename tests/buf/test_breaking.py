"""`check` and `lint` together find all that `buf breaking` finds with its WIRE rules, after random edits of real files.

They may find more: a renamed field looks like a reused number, and Confluent's rules refuse a removed message.
"""
import os
import random
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from serve.paths import SHARED
from serve.process import binary

pytestmark = [pytest.mark.long, pytest.mark.needs("node-buf")]

BUF = Path(__file__).parent / "node_modules/.bin/buf"
TREE = SHARED / "real/opentelemetry"
SCALARS = ["int32", "int64", "uint32", "uint64", "sint32", "sint64", "fixed32", "fixed64", "sfixed64", "bool", "string", "bytes", "double"]
FIELD = r"[\w.]+ \w+ = \d+;"
# A pattern for the start of a line, and what may replace it.
EDITS = {
    "scalar": (rf"({'|'.join(SCALARS)}) ", [f"{name} " for name in SCALARS]),
    "named type": (r"[A-Z]\w+ (\w+ = \d+;)", [r"int32 \1", r"bytes \1"]),
    "other enum": (r"(?:SpanKind|StatusCode|SeverityNumber|AggregationTemporality) (\w+ = \d+;)", [r"enum Other { OTHER = 0; } Other \1"]),
    "single": ("repeated ", [""]),
    "repeated": (FIELD, [r"repeated \g<0>"]),
    "oneof": (FIELD, [r"oneof added { \g<0> }"]),
    "removed field": (FIELD, [""]),
    "number": (r"([\w. ]+) = [1-9]\d*;", [r"\1 = 777;"]),
    "removed value": (r"[A-Z_0-9]+ += [1-9]\d*;", [""]),
    "reservation": (r"reserved .*;", [""]),
    "stream": (r"rpc \w+\(", [r"\g<0>stream "]),
    "package": (r"package (.*collector.*);", [r"package \1.next;"]),
}


@pytest.mark.skipif(not TREE.is_dir(), reason=f"left out: there is no {TREE}")
@pytest.mark.parametrize("kind", EDITS)
def test_what_buf_finds_is_found(tmp_path, kind):
    def status(*words):
        return subprocess.run(words, cwd=tmp_path, capture_output=True, env={"PATH": os.environ["PATH"], "HOME": str(tmp_path)}).returncode

    for name in ("old", "new"):
        shutil.copytree(TREE, tmp_path / name)
        (tmp_path / name / "buf.yaml").write_text("version: v2\nbreaking:\n  use: [WIRE]\n")
    chance, (pattern, replacements) = random.Random(kind), EDITS[kind]
    files = sorted((tmp_path / "new").rglob("*.proto"))
    places = [(file, found) for file in files for found in re.finditer(f"^ *{pattern}", file.read_text(), re.MULTILINE)]
    commands = [(os.path.abspath(binary()), command, "new", "--against", "old") for command in ("lint", "check")]
    assert [status(*words) for words in commands] == [0, 0]
    breaks = 0
    for file, found in chance.sample(places, min(6, len(places))):
        edit = found.expand(chance.choice(replacements))
        file.write_text(found.string[:found.start()] + edit + found.string[found.end():])
        if status(BUF, "build", "new") == 0 and status(BUF, "breaking", "new", "--against", "old") == 100:
            breaks += 1
            assert any(status(*words) == 3 for words in commands), f"{file.name}: {found[0]} -> {edit}"
        file.write_text(found.string)
    print(f"{kind}: {breaks} breaks")
    assert breaks
