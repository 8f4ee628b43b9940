"""Replays the recordings of other registries in `recorded/peers`, and judges a copy as clients see it.

Both registries are read by the plain routes that clients use, and never by `GET /schemas`. They agree if these are equal:
the live subjects, the live versions of each subject with their ids, its latest version, its level and mode in force, and the schema of each id.
A new schema must then get an id that the source never gave out.

A warning of the import will do in two cases: if no read reveals the source's highest id, one that names REGISTRAR_ID_RANGE; and
if the source still serves an id that no version has, one that names the id or speaks of permanent deletes.

A request that was not recorded gets 501.

A recording has these members:
  product, release  what answered
  serverSettings    what differed from its defaults, apart from addresses and storage
  basePath          what stands between the host and each route
  skipped           subjects that the manual says to skip for this product, with their ids; these are not compared
  highestIds        the highest id that each context gave out, even if it was deleted permanently
  history           the writes that filled the registry, with their responses; not replayed
  answers           each distinct response (status, headers, and `body` as JSON or else `text`), with the GET requests that got it
  laterWrites       trials of modes, policies and rules after the reads, each with its exchanges in order; not replayed
"""

import gzip
import json
import re
import threading
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from functools import partial
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, quote, urlsplit

TIMEOUT_SECONDS = 120
ID_WARNING = "REGISTRAR_ID_RANGE"

RequestKey = tuple[str, tuple[tuple[str, str], ...]]
Reader = Callable[[str], Any]  # Returns the JSON of a route, or None for 404.


class Failure(Exception):
    """Ends the comparison of one recording."""


@dataclass(frozen=True)
class Answer:
    status: int
    headers: dict[str, str]
    body: bytes

    def value(self, route: str) -> Any:
        if self.status == 404:
            return None
        if self.status != 200:
            raise Failure(f"{route} gets {self.status}: {self.body.decode()}")
        return json.loads(self.body)


NOT_RECORDED = Answer(501, {"Content-Type": "application/json"}, b'{"error_code":501,"message":"not recorded"}')


def request_key(target: str) -> RequestKey:
    """Ignores the order and encoding of the query. The path stays as it is, because AxonOps does not decode `%3A`."""
    path, _, query = target.partition("?")
    return path, tuple(sorted(parse_qsl(query, keep_blank_values=True)))


class Recording:
    def __init__(self, file: Path) -> None:
        content = json.loads(gzip.decompress(file.read_bytes()))
        self.base_path: str = content["basePath"]
        self.skipped: list[str] = list(content["skipped"])
        self.skipped_ids: set[int] = {number for ids in content["skipped"].values() for number in ids}
        self.highest_ids: dict[str, int] = content["highestIds"]
        self.answers: dict[RequestKey, Answer] = {}
        for entry in content["answers"]:
            text = entry["text"] if "text" in entry else json.dumps(entry["body"], separators=(",", ":"))
            for target in entry["requests"]:
                self.answers[request_key(target)] = Answer(entry["status"], entry["headers"], text.encode())

    def answer(self, target: str) -> Answer:
        return self.answers.get(request_key(target), NOT_RECORDED)

    def read(self, route: str) -> Any:
        return self.answer(self.base_path + route).value(route)


@contextmanager
def replay(recording: Recording, unrecorded: set[str]) -> Iterator[str]:
    class Handler(BaseHTTPRequestHandler):
        def respond(self) -> None:
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            answer = recording.answer(self.path) if self.command == "GET" else NOT_RECORDED
            if answer is NOT_RECORDED:
                unrecorded.add(f"{self.command} {self.path}")
            self.send_response_only(answer.status)
            for name, value in answer.headers.items():
                self.send_header(name, value)
            self.send_header("Content-Length", str(len(answer.body)))
            self.end_headers()
            self.wfile.write(answer.body)

        do_GET = do_HEAD = do_OPTIONS = do_POST = do_PUT = do_PATCH = do_DELETE = respond

    class Server(ThreadingHTTPServer):
        request_queue_size = 128  # The import opens 32 connections at once.

    with Server(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}{recording.base_path}"
        finally:
            server.shutdown()


def call(url: str, route: str, body: object = None) -> Any:
    """Sends GET, or POST if there is a body."""
    parts = urlsplit(url)
    with closing(HTTPConnection(parts.netloc, timeout=TIMEOUT_SECONDS)) as connection:
        if body is None:
            connection.request("GET", parts.path + route)
        else:
            connection.request("POST", parts.path + route, json.dumps(body), {"Content-Type": "application/json"})
        response = connection.getresponse()
        return Answer(response.status, {}, response.read()).value(route)


def qualified(context: str, name: str) -> str:
    return name if context == "." or name.startswith(":.") else f":{context}:{name}"


def in_context(context: str, route: str) -> str:
    return route if context == "." else f"/contexts/{context}{route}"


def subjects(read: Reader, contexts: list[str], query: str = "") -> set[str]:
    return {qualified(one, name) for one in contexts for name in read(in_context(one, f"/subjects{query}")) or []}


def subject_facts(read: Reader, subject: str) -> dict[str, object]:
    name = quote(subject, safe=":")
    versions = f"/subjects/{name}/versions"
    latest = read(f"{versions}/latest")
    # Old releases answer 404 for what a subject inherits.
    config = read(f"/config/{name}?defaultToGlobal=true") or read("/config")
    mode = read(f"/mode/{name}?defaultToGlobal=true") or read("/mode")
    return {
        f"versions of {subject}": {one: (read(f"{versions}/{one}") or {}).get("id") for one in read(versions) or []},
        f"latest of {subject}": latest and {latest["version"]: latest["id"]},
        f"level of {subject}": config.get("compatibilityLevel"),
        f"mode of {subject}": mode["mode"],
    }


def schema_of(response: Any) -> object:
    """Ignores white space and the order of keys, since the target stores texts in canonical form."""
    if response is None:
        return None
    kind, text = response.get("schemaType") or "AVRO", response["schema"]
    parsed = " ".join(re.findall(r"\w+|\S", text)) if kind == "PROTOBUF" else json.loads(text)
    return kind, parsed, response.get("references") or [], (response.get("metadata") or {}).get("properties") or {}


def client_view(read: Reader, names: set[str], ids: dict[str, list[int]], skipped: list[str]) -> dict[str, object]:
    live = subjects(read, list(ids)).difference(skipped)
    facts: dict[str, object] = {f"listing of {name}": "live" for name in live}
    for name in names:
        facts |= subject_facts(read, name)
    for context, numbers in ids.items():
        for number in numbers:
            facts[f"id {number} in {context}"] = schema_of(read(in_context(context, f"/schemas/ids/{number}")))
    return facts


def next_id_faults(source: Reader, target: str, highest_ids: dict[str, int], output: str) -> Iterator[str]:
    for context, highest in highest_ids.items():
        route = in_context(context, "/schemas/ids")
        shown = max(number for number in range(1, highest + 1) if source(f"{route}/{number}"))
        told = source(f"{route}/{shown}?fetchMaxId=true").get("maxId")
        floor = shown if told is None and ID_WARNING in output else highest
        given = call(target, f"/subjects/{qualified(context, 'next-value')}/versions", {"schema": '"double"'})["id"]
        if given <= floor:
            yield f"next id in {context}: {given}, but the source gave out {highest}"


def is_announced_loss(source: Reader, number: int, output: str) -> bool:
    """Karapace goes on serving the id of a permanently deleted version, which an import has no subject for."""
    route = f"/schemas/ids/{number}"
    has_no_version = source(route) and not source(f"{route}/versions?deleted=true")
    return bool(has_no_version and re.search(rf"(?m)^registrar: .*(permanent|\bids?\b.*\b{number}\b)", output))


def compare(source: Reader, target: str, recording: Recording, output: str) -> tuple[int, list[str]]:
    """Returns how many facts were compared, and the differences."""
    ids = {context: list(range(1, highest + 1)) for context, highest in recording.highest_ids.items()}
    ids["."] = [one for one in ids["."] if one not in recording.skipped_ids and not is_announced_loss(source, one, output)]
    names = subjects(source, list(ids), "?deleted=true").difference(recording.skipped)
    old, new = (client_view(read, names, ids, recording.skipped) for read in (source, partial(call, target)))
    facts = sorted(old.keys() | new.keys())
    faults = [f"{fact}: {old.get(fact)} became {new.get(fact)}" for fact in facts if old.get(fact) != new.get(fact)]
    return len(facts) + len(ids), faults + list(next_id_faults(source, target, recording.highest_ids, output))
