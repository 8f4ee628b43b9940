"""The recipes of the guide, with the real kcat. Its mock cluster on loopback stands in for a broker."""
import json
import re
import shlex
import subprocess

import pytest

from serve.paths import ROOT
from serve.process import binary

pytestmark = pytest.mark.needs("kcat")

ORDER = {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}, {"name": "note", "type": "string"}]}
VALUES = [{"id": 5, "note": "a\n"}, None, {"id": -(2**63), "note": "größer"}]
RECIPES = re.findall(r"^kcat .*\| registrar decode.*$", (ROOT / "docs/guides/codecs.md").read_text(), re.M)


@pytest.fixture(scope="module")
def broker(registry, tmp_path_factory):
    schema_id, file = registry.add(ORDER), tmp_path_factory.mktemp("kcat") / "message"
    command = ["kcat", "-b", "127.0.0.1:1", "-X", "test.mock.num.brokers=1", "-C", "-t", "idle"]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as cluster:
        try:
            address = next(found[1] for line in cluster.stderr if (found := re.search(r"replaced with (127\.0\.0\.1:\d+)", line)))
            produce = ["kcat", "-b", address, "-P", "-t", "orders", "-p", "0"]
            for number, value in enumerate(VALUES):
                if value is None:
                    subprocess.run([*produce, "-Z", "-K:"], input=f"k{number}:\n".encode(), check=True, timeout=60)
                    continue
                file.write_bytes(registry.run("encode", "--id", schema_id, "--format", "raw", input=json.dumps(value)).stdout)
                subprocess.run([*produce, "-k", f"k{number}", "-H", "trace=1", file], check=True, timeout=60)
            yield address
        finally:
            cluster.kill()


def test_the_guide_has_a_recipe_for_each_form():
    assert len(RECIPES) == 4


@pytest.mark.parametrize("recipe", RECIPES)
def test_a_recipe_prints_the_topic(registry, broker, recipe):
    command = recipe.replace("| registrar", "| " + shlex.quote(str(binary())))
    done = subprocess.run(["bash", "-o", "pipefail", "-c", command], env=registry.env | {"BROKER": broker}, capture_output=True, timeout=60)
    expected = [{"key": f"k{number}", "value": value} for number, value in enumerate(VALUES)] if "--keys" in recipe else VALUES
    assert (done.returncode, list(map(json.loads, done.stdout.splitlines()))) == (0, expected), done.stderr


def test_json_that_went_through_a_tool_for_texts_is_refused(registry, broker):
    printed = subprocess.run(["kcat", "-b", broker, "-C", "-t", "orders", "-e", "-J"], capture_output=True, check=True, timeout=60).stdout
    assert "bytes are lost" in registry.refusal("decode", input=printed.decode(errors="replace"))
