"""What other registries send and registrar does not know reaches `--output json` and exports."""
import http.server
import json
import threading
from urllib.parse import urlsplit

import pytest

METADATA = {"labels": {"team": "a"}, "properties": {"owner": "ann", "unset": None}}
RULES = {"laterRules": [{"disabled": False, "kind": "CONDITION", "mode": "WRITE", "name": "r", "priority": 3}]}
VERSION = {"x": [1], "ts": "today", "subject": "a", "version": 1, "id": 7, "schema": '"int"', "metadata": METADATA, "ruleSet": RULES}
ANSWERS = {"/subjects": ["a"], "/subjects/a/versions": [1], "/subjects/a/versions/1": VERSION, "/subjects/a": VERSION}


class Foreign(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        answer = ANSWERS.get(urlsplit(self.path).path)
        body = json.dumps(answer or {"error_code": 404}).encode()
        self.send_response(200 if answer else 404)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET

    def log_message(self, *_):
        pass


@pytest.fixture
def url():
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Foreign) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


@pytest.mark.parametrize("command", ["get a --version 1", "lookup a - --type avro"])
def test_json_output_has_every_member_in_its_order(registrar, url, command):
    done = registrar(*command.split(), "--url", url, "--output", "json", input='"int"')
    assert done.returncode == 0, done.stderr
    assert list(json.loads(done.stdout).items()) == list(VERSION.items())


def test_an_export_has_unknown_members_of_metadata_and_rules(registrar, url, tmp_path):
    done = registrar("export", "--folder", "out", "--url", url)
    assert done.returncode == 0, done.stderr
    assert json.loads((tmp_path / "out/a/subject.json").read_text())["versions"] == {"1": {"id": 7, "metadata": METADATA, "ruleSet": RULES}}
