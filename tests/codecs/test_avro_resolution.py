"""`decode --reader` against Java's Avro 1.12.1 over generated pairs: no value differs, and what only one side refuses is listed."""
import collections
import json
import os
import re
import subprocess
from pathlib import Path

import fastavro
import pytest

from clients.java.jvm import SECONDS, java, output
from serve.process import binary
from support.avro_pairs import Pair

pytestmark = [pytest.mark.long, pytest.mark.needs("java-avro-7.9.5")]

PAIRS = int(os.environ.get("REGISTRAR_PAIRS", "2000"))
# A pattern of the refusal, and the reason for it. The group of a pattern is a type of the writer, which the reader must not name.
ONLY_WE_REFUSE = {
    r"a string is not valid UTF-8": "we refuse bytes that are no text, where Java puts U+FFFD",
    r"the writer's (n\d+\.\w)": "we refuse a record that the reader names neither itself nor by an alias, where Java goes by its fields",
}
ONLY_JAVA_REFUSES = {
    r"Found (n\d+\.\w), expecting \S+ missing required field was_": "Java ignores the field aliases of a record in another namespace",
    r"Found (n\d+\.\w), expecting union": "Java finds no branch for a type in another namespace; the specification compares simple names",
}


def decode(folder, seed):
    pair, stem = Pair(seed), folder / str(seed)
    stem.with_suffix(".avsc").write_text(json.dumps(pair.reader))
    with stem.with_suffix(".avro").open("wb") as file:
        fastavro.writer(file, pair.writer, [pair.value])
    command = [binary(), "decode", f"{stem}.avro", "--reader", f"{stem}.avsc", "--avro-json", "standard"]
    ended = subprocess.run(command, env={}, capture_output=True, text=True, timeout=SECONDS)
    assert ended.returncode in (0, 1, 3), (seed, ended.stderr)
    if ended.returncode == 0:
        stem.with_suffix(".json").write_text(ended.stdout)
    return ended


def outcome(ours, theirs, reader):
    """Returns None for a difference that is not listed."""
    def listed(kinds, text):
        for pattern, reason in kinds.items():
            if (found := re.search(pattern, text)) and not any(f'"{name}"' in reader for name in found.groups()):
                return reason
        return None

    match theirs.split()[0]:
        case "same":
            return "the same value"
        case "refused":
            return "both refuse" if ours.returncode else listed(ONLY_JAVA_REFUSES, theirs)
        case "read":
            return listed(ONLY_WE_REFUSE, ours.stderr)
    return None


def test_a_reader_gets_the_value_that_java_gives_it(tmp_path):
    decoded = [decode(tmp_path, seed) for seed in range(PAIRS)]
    verdicts = output(*java("avro-7.9.5", Path(__file__).with_name("Resolve.java"), tmp_path, str(PAIRS))).decode().splitlines()
    counts = collections.Counter()
    for seed, (ours, theirs) in enumerate(zip(decoded, verdicts, strict=True)):
        counts[kind := outcome(ours, theirs, (tmp_path / f"{seed}.avsc").read_text())] += 1
        if kind is None:
            print(f"{tmp_path}/{seed}.avro: Java: {theirs}; registrar: {(ours.stdout + ours.stderr).strip()}")
    print(*(f"{count:5} {kind or 'NOT LISTED'}" for kind, count in counts.most_common()), sep="\n")
    assert counts[None] == 0
    assert counts["the same value"] > PAIRS / 2
