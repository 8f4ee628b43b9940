"""Registries, fronts and commands for the tests of import and export. Nothing here uses the code under test to compare."""
import json
import re
import select
import subprocess
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from serve.http_client import Http, segment
from serve.process import binary, clean_env

SECONDS = 600
STATE = Path("registrar-import.json")


def record(name, *fields):
    fields = [{"name": field, "type": "int", "default": 0} for field in fields]
    return json.dumps({"type": "record", "name": name, "fields": fields}, separators=(",", ":"))


def referrer(name, subject, version=1):
    """The members of a schema that uses the record `name`."""
    return {"schema": '["null","%s"]' % name, "references": [{"name": name, "subject": subject, "version": version}]}


class Registry(Http):
    def __init__(self, url):
        super().__init__(url)
        self.url = url

    def send(self, *request, **options):
        # The server closes a connection that is idle during a long import.
        if self.connection.sock and select.select([self.connection.sock], [], [], 0)[0]:
            self.connection.close()
        return super().send(*request, **options)

    def must(self, method, path, body=None):
        answer = self.send(method, path, body)
        assert answer.status == 200, (method, path, answer)
        return answer.json

    def register(self, subject, schema, query="", **members):
        return self.must("POST", "/subjects/%s/versions%s" % (segment(subject), query), {"schema": schema, **members})["id"]

    def configure(self, scope, **members):
        self.must("PUT", "/config/" + segment(scope), members)

    def set_mode(self, scope, mode):
        self.must("PUT", "/mode/%s?force=true" % segment(scope), {"mode": mode})

    def mode(self, scope):
        return self.get("/mode/" + segment(scope)).json.get("mode")

    def purge(self, path):
        self.must("DELETE", path)
        self.must("DELETE", path + "?permanent=true")

    def versions(self):
        # A write between two pages can repeat a version, so the offset counts rows and not distinct versions.
        rows = []
        while page := self.must("GET", "/schemas?deleted=true&subjectPrefix=:*:&offset=%d" % len(rows)):
            rows += page
        return {(one["subject"], one["version"]): without(one, "ts", "createTs", "createdBy") for one in rows}

    def everything(self):
        versions, contexts = self.versions(), self.must("GET", "/contexts")
        scopes = {subject for subject, _ in versions} | {":%s:" % name for name in contexts} | {":.__GLOBAL:", "nickname"}
        paths = [form % segment(scope) for scope in scopes for form in ("/config/%s", "/config/%s?defaultToGlobal=true", "/mode/%s")]
        paths += ["/contexts/" + name for name in contexts[1:]]
        associations = [without(one, "guid", "createTs", "updateTs") for one in self.must("GET", "/associations")]
        return {**versions, **{path: self.get(path).json for path in paths}, "associations": associations}


def without(members, *names):
    return {name: value for name, value in members.items() if name not in names}


class Command:
    """A running `registrar` command with JSON output."""

    def __init__(self, name, target, *words, env=None):
        self.log = Path("%d.log" % id(self))
        with self.log.open("w") as log:
            self.process = subprocess.Popen([binary(), name, "--url", target.url, "--output", "json", "--retries", "0", *words],
                                            env=clean_env(env), stdout=subprocess.PIPE, stderr=log, text=True)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    @property
    def notes(self):
        return self.log.read_text()

    def end(self, *statuses):
        printed = self.process.communicate(timeout=SECONDS)[0]
        assert self.process.returncode in statuses, printed[:3000] + self.notes
        self.answer = json.loads(printed or "{}")
        return self

    def finish(self, source, target, *statuses):
        """Ends a watch while its source is frozen, and then makes both registries writable again."""
        source.set_mode(":.__GLOBAL:", "READONLY")
        self.process.terminate()
        self.end(*statuses)
        for registry in source, target:
            if registry.mode(":.__GLOBAL:") == "READONLY":
                registry.must("DELETE", "/mode/:.__GLOBAL:")
        return self

    def until(self, holds):
        """Polls, and fails if the command ends first."""
        deadline = time.monotonic() + SECONDS
        while not holds():
            assert self.process.poll() is None and time.monotonic() < deadline, self.notes
            time.sleep(0.02)

    def kinds(self, member):
        return {(one["subject"], one["kind"]) for one in self.answer[member]}


def run(name, target, *words, status=0, env=None):
    with Command(name, target, *words, env=env) as command:
        return command.end(status)


class Front(ThreadingHTTPServer):
    """A server whose `answer(call)` returns status and JSON. `call.forward()` asks the registry behind it."""
    request_queue_size = 64

    def __init__(self, behind, answer=None):
        super().__init__(("127.0.0.1", 0), Call)
        self.behind, self.answer, self.writes = behind, answer or Call.forward, []
        self.url = "http://127.0.0.1:%d" % self.server_port
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, *where):
        # The tests kill their clients.
        if not isinstance(sys.exception(), ConnectionError):
            super().handle_error(*where)


class Call(BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm, wbufsize, upstream = "HTTP/1.1", True, -1, None

    def forward(self, path=None):
        self.upstream = self.upstream or Http(self.server.behind.url)
        answer = self.upstream.send(self.command, path or self.sent_path, self.body)
        return answer.status, answer.json

    def do_GET(self):
        # The tests know a write by its path without the conditions and the permission for plain text.
        self.sent_path, self.path = self.path, re.sub(r"[?&](ifId|ifMode|ifMatch|allowPlain)=[^&]*", "", self.path)
        self.bytes = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.body = json.loads(self.bytes or "null")
        if self.command != "GET":
            self.server.writes.append((self.command, self.path, self.body))
        status, body = self.server.answer(self)
        data = body if isinstance(body, bytes) else json.dumps(body).encode()
        self.send_response_only(status)
        self.send_header("Content-Length", len(data))
        self.end_headers()
        self.wfile.write(data)

    do_PUT = do_POST = do_DELETE = do_GET
