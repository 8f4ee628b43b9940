"""One registry for all tests of `encode` and `decode`. REGISTRAR_LONG=1 makes the property tests take all their cases."""
import itertools
import json
import re
import subprocess

import pytest

from serve.http_client import Http
from serve.paths import SHARED
from serve.process import Serve, binary, clean_env


class Codecs:
    """The commands `encode` and `decode`, with a registry of their own."""

    def __init__(self, url, home):
        self.url, self.numbers = url, itertools.count()
        self.env = clean_env({"SCHEMA_REGISTRY_URL": url, "HOME": str(home), "AWS_EC2_METADATA_DISABLED": "true"})

    def post(self, path, body):
        return Http(self.url).post(path, body)

    def add(self, schema, language="AVRO", references=(), subject=None):
        """Registers a schema, and returns its id. `references` has pairs of a name and a subject."""
        body = {"schema": schema if isinstance(schema, str) else json.dumps(schema), "schemaType": language,
                "references": [{"name": name, "subject": other, "version": 1} for name, other in references]}
        answer = self.post(f"/subjects/{subject or f's{next(self.numbers)}'}/versions", body)
        assert answer.status == 200, answer
        return answer.json["id"]

    def run(self, *words, input=b""):
        data = input if isinstance(input, bytes) else input.encode()
        done = subprocess.run([binary(), *map(str, words)], input=data, env=self.env, capture_output=True, timeout=120)
        done.stderr = done.stderr.decode()
        return done

    def lines(self, *words, input=b""):
        done = self.run(*words, input=input)
        assert done.returncode == 0, done.stderr
        return [line.decode() for line in done.stdout.splitlines()]

    def decode(self, data, *flags):
        return [json.loads(line) for line in self.lines("decode", *flags, input=data)]

    def decode_bare(self, schema_id, payloads, *flags):
        data = "".join(payload.hex() + "\n" for payload in payloads)
        return self.decode(data, "--id", schema_id, "--bare", "--format", "hex", *flags)

    def encode_bare(self, schema_id, values, *flags):
        data = "\n".join(map(json.dumps, values))
        return [bytes.fromhex(line) for line in self.lines("encode", "--id", schema_id, "--framing", "bare", *flags, input=data)]

    def refusal(self, *words, input=b"", status=3):
        done = self.run(*words, input=input)
        assert done.returncode == status, (done.stdout, done.stderr)
        return done.stderr

    def failed(self, *words, input):
        """Returns the numbers of the records that fail, and the output of the others."""
        done = self.run(*words, "--keep-going", input=input)
        numbers = [int(number) for number in re.findall(r"^registrar: stdin, (?:value|line|record) (\d+)", done.stderr, re.M)]
        assert done.returncode == (3 if numbers else 0) and done.stderr.endswith(f", {len(numbers)} failed\n"), done.stderr
        return numbers, done.stdout.splitlines()


@pytest.fixture(scope="session")
def registry(tmp_path_factory):
    env = {"REGISTRAR_CODECS": "true", "AWS_EC2_METADATA_DISABLED": "true"}
    with Serve("--listen", "127.0.0.1:0", "--in-memory", env=env) as server:
        yield Codecs(server.url, tmp_path_factory.mktemp("home"))


@pytest.fixture(scope="session")
def real():
    """The schemas of other projects. A test that needs them is left out, and says so, if they are absent."""
    folder = SHARED / "real"
    if not folder.is_dir():
        pytest.skip(f"left out: there is no {folder}")
    return folder
