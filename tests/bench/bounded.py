"""The rows of the size benchmark for deep pages, filters, popular items and many references (docs/reference/performance.md).

Each part has a data folder of its own. A part loads its data, and returns a title and a function that makes one round of requests.
"""
import json
import os
import re
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import urljoin, urlsplit

from bench import Bench, say
from load import PROCESSES, VERSIONS, load, name, register
from measure import cost, middle
from trips import typical

TIMED_ROUNDS = 3
TRACED_ROUNDS = 2
NEXT = re.compile(r'<([^>]*)>\s*;\s*rel="next"')
KEY_SCHEMA = '"string"'


class Rows:
    """Sends requests, and keeps the figures of each under its name: times, or round trips and calls if there is a trace."""

    def __init__(self, client):
        self.client, self.trace = client, None
        self.answers, self.times, self.trips = {}, {}, {}

    def send(self, what, method, path, body=None, statuses=(200,)):
        """Returns the answer; an unexpected status ends the benchmark."""
        if self.trace:
            self.trace.take()
        began = time.perf_counter()
        answer = self.client.send(method, path, body)
        took = (time.perf_counter() - began) * 1000
        if answer.status not in statuses:
            raise RuntimeError("%s: %s %s: %r" % (what, method, path, answer))
        if self.trace:
            self.trips.setdefault(what, []).append(self.trace.take())
        else:
            self.times.setdefault(what, []).append(took)
        self.answers.setdefault(what, described(answer))
        return answer

    def get(self, what, path):
        return self.send(what, "GET", path)

    def leave_out(self, what, why):
        self.answers[what] = why

    def pages(self, what, path, length):
        """The first page of a list, a page at nine tenths of its length, and the page that follows by the `Link` header."""
        offset = length * 9 // 10
        self.get("%s, first page" % what, path + "?limit=10")
        deep = self.get("{}, page at offset {:,}".format(what, offset), "%s?limit=10&offset=%d" % (path, offset))
        link, following = NEXT.search(deep.headers.get("link", "")), "%s, next page by `Link`" % what
        if not link:
            self.leave_out(following, "no `Link` header")
            return
        url = urlsplit(urljoin(path, link.group(1)))
        answer = self.get(following, "%s?%s" % (url.path, url.query))
        if answer.json != self.client.get("%s?limit=10&offset=%d" % (path, offset + 10)).json:
            raise RuntimeError("%s: not the page of the next offset: %r" % (following, answer))

    def lines(self):
        lines = ["| | answer | round trips (calls) | ms at the median |", "|---|---|---|---:|"]
        for what, answer in self.answers.items():
            figures = "|"
            if what in self.times:
                figures = "≤ {:,} ({:,}) | {:.1f}".format(*typical(self.trips[what]), middle(self.times[what]))
            lines.append("| %s | %s | %s |" % (what, answer, figures))
        return lines


def described(answer):
    body = answer.json
    if answer.status != 200:
        return "refused, %d" % body["error_code"]
    return "list of {:,}".format(len(body)) if isinstance(body, list) else "200"


def for_each(bench, numbers, work):
    """Calls `work` with a client and each number, over several connections."""
    def share(part):
        client = bench.client()
        for number in numbers[part::PROCESSES]:
            work(client, number)

    with ThreadPoolExecutor(PROCESSES) as pool:
        list(pool.map(share, range(PROCESSES)))


def register_target(client, number):
    register(client, "target-%d" % number, json.dumps({"type": "record", "name": "T%d" % number, "fields": []}))


def referrer(number, targets):
    """The body of a registration that refers to the first `targets` targets; another schema for each number."""
    fields = [{"name": "f%d" % target, "type": "T%d" % target} for target in range(targets)]
    return {"schema": json.dumps({"type": "record", "name": "Holder%d" % number, "fields": fields}),
            "references": [{"name": "T%d" % target, "subject": "target-%d" % target, "version": 1}
                           for target in range(targets)]}


def versions_path(number):
    return "/subjects/%s/versions" % name(number)


def lists(bench, count):
    def associate(client, number):
        cost(client, "associate", "POST", "/associations",
             {"resourceName": name(number), "resourceNamespace": "bench", "resourceId": name(number),
              "associations": [{"associationType": "value", "subject": name(number)}]})

    load(bench.server.url, 0, count)
    for_each(bench, range(25, count, 100), associate)
    for_each(bench, range(75, count, 100),
             lambda client, number: cost(client, "delete", "DELETE", "/subjects/" + name(number), None))
    prefixes = ["subjectPrefix=" + name(count // 2)[:-2], "subjectPrefix=subject-"]
    filters = {"/subjects": [*prefixes, "deleted=true", "deletedOnly=true"],
               "/schemas": [*prefixes, "deleted=true", "latestOnly=true", "latestOnly=true&offset=%d" % (count * 9 // 10),
                            "resourceType=topic", "associationType=value", "lifecycle=STRONG"]}

    def requests(rows, _):
        for path, length in ("/subjects", count), ("/schemas", count * VERSIONS):
            rows.pages("`%s`" % path, path, length)
            for query in filters[path]:
                rows.get("`%s?%s`, page" % (path, query), "%s?%s&limit=10" % (path, query))
        rows.get("`/schemas?latestOnly=true&limit=1000`", "/schemas?latestOnly=true&limit=1000")

    return "Lists of {:,} subjects".format(count), requests


def referrers(bench, count):
    register_target(bench.client(), 0)
    for_each(bench, range(count),
             lambda client, number: cost(client, "refer", "POST", versions_path(number), referrer(number, 1)))

    def requests(rows, turn):
        rows.pages("`referencedby`", "/subjects/target-0/versions/1/referencedby", count)
        rows.send("delete the version", "DELETE", "/subjects/target-0/versions/1", statuses=[422])
        rows.send("delete its subject", "DELETE", "/subjects/target-0", statuses=[422])
        rows.send("one more referrer", "POST", versions_path(count + turn), referrer(count + turn, 1))

    return "{:,} referrers of one version".format(count), requests


def users(bench, count):
    by_id = "/schemas/ids/%d" % register(bench.client(), name(0), KEY_SCHEMA)["id"]
    for_each(bench, range(1, count), lambda client, number: register(client, name(number), KEY_SCHEMA))

    def requests(rows, turn):
        rows.pages("subjects of the id", by_id + "/subjects", count)
        rows.pages("versions of the id", by_id + "/versions", count)
        rows.get("schema by id", by_id)
        rows.get("schema by id, of a subject", "%s?subject=%s" % (by_id, name(count - 1)))
        rows.send("one more user", "POST", versions_path(count + turn), {"schema": KEY_SCHEMA})

    return "{:,} users of one content".format(count), requests


def references(bench, count):
    for_each(bench, range(count), register_target)

    def requests(rows, turn):
        path, body = "/subjects/" + name(turn), referrer(turn, count)
        answer = rows.send("register", "POST", path + "/versions", body, statuses=[200, 422])
        for what, *request in [("register, already there", "POST", path + "/versions", body),
                               ("latest version", "GET", path + "/versions/latest"),
                               ("schema by id", "GET", "/schemas/ids/%s" % answer.json.get("id")),
                               ("soft-delete", "DELETE", path),
                               ("permanent delete", "DELETE", path + "?permanent=true")]:
            if answer.status == 200:
                rows.send(what, *request)
            else:
                rows.leave_out(what, "not registered")

    return "One schema with {:,} references".format(count), requests


PARTS = {"lists": (lists, 10_000), "referrers": (referrers, 20_000), "users": (users, 50_000),
         "references": (references, 1_000)}


def section(part, scale):
    """Loads and measures a part at `scale` times its size; returns its tables as lines of Markdown."""
    prepare, count = PARTS[part]
    with tempfile.TemporaryDirectory() as work:
        bench = Bench(os.path.join(work, "data"), os.path.join(work, "log"))
        bench.start()
        try:
            title, requests = prepare(bench, max(1, round(count * scale)))
            say("loaded: " + title)
            rows = Rows(bench.client())
            for turn in range(TIMED_ROUNDS + TRACED_ROUNDS):
                if turn == TIMED_ROUNDS:
                    rows.client, rows.trace = bench.traced()
                requests(rows, turn)
        finally:
            bench.stop()
    return ["", "### " + title, "", *rows.lines()]
