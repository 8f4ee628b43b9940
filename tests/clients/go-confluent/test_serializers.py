"""The serializers of confluent-kafka-go in all three formats, and `registrar decode` of their messages."""
import json
import subprocess

import pytest

from serve.paths import TARGET
from serve.process import Serve, binary

pytestmark = [pytest.mark.long, pytest.mark.needs("go-confluent")]

ORDER = {"ID": 1, "Lines": [{"Sku": "a"}]}


def test_messages_go_there_and_back_and_are_decoded():
    with Serve("--in-memory", "--listen", "127.0.0.1:0") as server:
        ended = subprocess.run([TARGET / "clients-go-confluent", server.url], capture_output=True, text=True, timeout=600)
        assert ended.stderr == "32 passed, 0 failed\n"
        command = [binary(), "decode", "--url", server.url, "--format", "hex"]
        values = [json.loads(line) for line in subprocess.check_output(command, input=ended.stdout, env={}, text=True, timeout=600).splitlines()]
    assert len(values) == 26 and values.count(ORDER) == 10
    assert values[16:24] == [{"id": "x"}] * 4 + [{"value": 1, "next": {"value": 2}}] * 4
