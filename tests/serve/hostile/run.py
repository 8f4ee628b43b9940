"""Hostile input on every endpoint and format against a `serve` on disk, while another client sends ordinary requests.

    run.py             all kinds; the other client's latencies are printed and judged: `docs/internals/verification.md#hostile-input`
    run.py --latency   the same with more time for each kind, and with longer chains
    run.py --untimed   all kinds with few repetitions; latencies are not judged
    run.py KIND...     only these kinds
"""
import json
import os
import select
import socket
import sys
import tempfile
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
import bombs
import features
import felt
import members
import slow
import tables
from attack import Attack, Harmless
from chains import long_chains
from circles import circles
from limits import address, limits
from polite import Polite, requests, settle
from serve.raw_http import Bad, request
from references import references
from serve.checks import Checks
from serve.process import Serve
from serve.http_client import Http, segment

MEMORY = 256
TIMED = "--untimed" not in sys.argv[1:]
checks = Checks()


def checks_that_take_long(http, attack):
    bads = []
    for number, (what, kind, old, new) in enumerate(bombs.pairs()):
        subject = "check-%d" % number
        answer = http.post("/subjects/%s/versions" % subject, {"schemaType": kind, "schema": old})
        checks.equal(answer.status, 200, "registered, to be checked against: %s" % what)
        for path in ("/compatibility/subjects/%s/versions?verbose=true" % subject, "/subjects/%s/versions?normalize=false" % subject):
            bads.append(Bad(what, request("POST", path, {"schemaType": kind, "schema": new}), {200, 409, 422}))
    attack.kind("checks that take long", bads, threads=8)
    # On a busy machine the server may have closed it as idle meanwhile.
    http.connection.close()
    attack.kind("small texts with large trees", list(large_trees(http)))


def large_trees(http):
    """Checks of different texts, each short enough for the cache of parsed schemas."""
    repeated = {"type": ["object"] * 700, "required": [str(number) for number in range(1200)]}
    options = "option (a)={a:[%s]};" % ",".join(["{a{a{a:1}}}"] * 1500)
    for kind, text in (("JSON", lambda n: json.dumps({"title": str(n), **repeated})),
                       ("PROTOBUF", lambda n: 'syntax="proto3"; message A%d {} %s' % (n, options))):
        path = "/subjects/tree-%s/versions" % kind
        checks.equal(http.post(path, {"schemaType": kind, "schema": text(0)}).status, 200, "registered: a large tree of " + kind)
        for number in range(40):
            yield Bad("a large tree", request("POST", "/compatibility" + path, {"schemaType": kind, "schema": text(number)}), 200)


def large_answers(http, attack):
    """Schemas of 4 MB, read by many clients, some of which do not read the answer."""
    ids = []
    for number in range(12):
        text = '{"title":"%s"}' % (chr(97 + number) * 4_000_000)
        answer = http.post("/subjects/answer-%d/versions" % number, {"schemaType": "JSON", "schema": text})
        checks.true(answer.status == 200, "a schema of 4 MB is registered", repr(answer)[:300])
        ids.append(answer.json["id"])
    gzip = [("Accept-Encoding", "gzip")]
    reads = [Bad("a schema of 4 MB", request("GET", "/schemas/ids/%d" % one, headers=headers), {200, 429})
             for one in ids for headers in ([], gzip)]
    lists = [Bad("a list of 48 MB", request("GET", "/schemas?subjectPrefix=answer"), 422, "REGISTRAR_MAX_ANSWER_BYTES"),
             Bad("a list of 8 MB", request("GET", "/schemas?subjectPrefix=answer&limit=2"), {200, 429})]
    wires = slow.not_reading(attack.address, "/schemas/ids/%d" % ids[0], 20)
    attack.kind("large answers", reads + lists * 3, threads=8)
    for wire in wires:
        wire.close()
    large = [{"name": "A%d" % n, "subject": "answer-%d" % n, "version": 1} for n in range(12)]
    body = {"schemaType": "JSON", "schema": "{}", "references": large}
    attack.kind("references of 48 MB", [Bad("references of 48 MB", request("POST", "/subjects/refers/versions", body), 422,
                                           "REGISTRAR_MAX_REFERENCED_BYTES")] * 4)


def slow_clients(attack, polite, wanted):
    """Clients that send a byte now and then, until the other client has made enough requests."""
    wires = slow.open_many(attack.address, 300)
    attack.tried += len(wires)
    begun = polite.count.value
    slow.drip(wires, lambda: polite.since(begun) >= wanted)
    said = [slow.said(wire) for wire in wires]
    checks.true(all(status is None or status < 500 for status in said), "300 slow clients")
    for wire in wires:
        wire.close()


def crowd(attack):
    """Many concurrent bodies of 10 MB: more than fit into memory."""
    body = tables.padded(tables.LIMIT)
    bads = [Bad("a body of 10 MB among many", request("POST", "/subjects/large/versions", body), {200, 429})] * 20
    values = json.dumps({"schema": '"int"', "x": ["0"] * 110_000, "y": "a" * 9_000_000})
    bads += [Bad("a body of many values among many", request("POST", "/subjects/large/versions", values), {200, 429})] * 10
    attack.kind("many bodies of 10 MB", bads, threads=16)


def survey(http):
    """No partial change: each subject has versions, each version has its schema, and each schema is found by its content."""
    partial, versions = [], 0
    for subject in http.get("/subjects?subjectPrefix=:*:&deleted=true").json:
        path = "/subjects/%s/versions" % segment(subject)
        numbers = http.get(path + "?deleted=true")
        if numbers.status != 200 or not numbers.json:
            partial.append("%s: %r" % (subject, numbers))
            continue
        for number in numbers.json:
            versions += 1
            one = http.get("%s/%d?deleted=true" % (path, number))
            by_id = one.status == 200 and http.get("/schemas/ids/%d?subject=%s" % (one.json["id"], segment(subject)))
            if not by_id or by_id.status != 200 or by_id.json["schema"] != one.json["schema"]:
                partial.append("%s, version %d: %r, %r" % (subject, number, one, by_id))
    checks.true(not partial, "nothing is there in part: %d versions looked at" % versions, "; ".join(partial[:5]))


def odd_schemas(attack):
    with socket.create_server(("127.0.0.1", 0)) as listener:
        attack.kind("bombs", tables.odd("http://%s:%d/schema" % listener.getsockname()))
        attack.checks.equal(select.select([listener], [], [], 0)[0], [], "the URL of a $ref gets no connection")


def wrong_types(http, attack):
    """Some of these bodies are valid. Which one is stored last is a race, so later kinds must not inherit the settings."""
    attack.kind("wrong types, each member", members.wrong_types())

    for rule in http.get(features.RULES).json:
        http.delete(f"{features.RULES}/{segment(rule['name'])}")
    checks.equal(http.get(features.RULES).json, [], "no content rule is left")
    checks.equal(http.delete("/config").status, 200, "the top-level config is removed")


def kinds(server, attack, polite, wanted):
    """The kinds of hostile input, by name."""
    http = lambda: Http(server.url, timeout=120)
    return [
        ("bodies of 10 MB", lambda: (attack.kind("large bodies", tables.large(), threads=2), crowd(attack))),
        ("100,000 deep", lambda: attack.kind("deep", tables.deep())),
        ("a million fields", lambda: attack.kind("full", tables.full())),
        ("bombs", lambda: odd_schemas(attack)),
        ("long checks", lambda: checks_that_take_long(http(), attack)),
        ("bad bodies", lambda: attack.kind("bad bodies, each call", members.bodies(), threads=2)),
        ("wrong types", lambda: wrong_types(http(), attack)),
        ("numbers", lambda: attack.kind("numbers out of range", members.numbers())),
        ("paths", lambda: attack.kind("paths and names", tables.paths())),
        ("framing", lambda: attack.kind("framing and headers", tables.framing())),
        ("slow clients", lambda: slow_clients(attack, polite, wanted)),
        ("large answers", lambda: large_answers(http(), attack)),
        ("references", lambda: references(http(), attack, checks)),
        ("circles", lambda: circles(http(), attack, checks)),
        ("pages", lambda: features.pages(http(), attack)),
        ("messages", lambda: features.messages(http(), attack)),
        ("content rules", lambda: features.content_rules(http(), attack)),
        ("search terms", lambda: features.search_terms(http(), attack)),
    ]


# They take long enough in one round.
ONCE = {"references", "pages", "messages", "content rules"}
# These store enough to fill the caches, which come on top of the memory of requests. Each gets a server with small ones.
FILLING = {"pages", "messages", "content rules", "search terms"}
SMALL_CACHES = {"REGISTRAR_CACHE_BYTES": "8000000", "REGISTRAR_SCHEMA_CACHE_BYTES": "8000000", "REGISTRAR_RESPONSE_CACHE_BYTES": "4000000"}
# The default is an eighth of the machine's memory, so this is the default of a machine that has only MEMORY.
DEFAULT_CACHES = {"REGISTRAR_RESPONSE_CACHE_BYTES": str(MEMORY * 1_000_000 // 8)}


def normal(where, polite, wanted):
    """Normal load: as many clients as attack otherwise, with good requests."""
    good = [(method, path, body) for method, path, body, _ in requests(0) if "/s-" not in path]
    with Harmless(where, good) as others:
        polite.wait(polite.enter(felt.NORMAL), wanted)
        polite.enter(felt.BETWEEN)
    checks.true(not others.wrong, "other good clients are answered well", "; ".join(others.wrong[:5]))


def attacked(server, where, only, long):
    """Runs the kinds in `only`, each after as much time of normal load. Returns the attack, the latencies, and the peak by kind."""
    http, wanted = Http(server.url, timeout=120), felt.ENOUGH * (6 if long else 1) if TIMED else 20
    checks.equal(settle(http), 200, "the other client has what it asks for")
    attack, polite, resident = Attack(where, checks), Polite(where), {}
    polite.wait(polite.enter("start"), 50)
    polite.wait(polite.enter(felt.ALONE), felt.ENOUGH)
    for name, step in kinds(server, attack, polite, wanted):
        if name not in only:
            continue
        normal(where, polite, felt.SLICE if TIMED else wanted)
        begun, began = polite.enter(name), time.monotonic()
        checks.run(step)
        while name not in ONCE and polite.since(begun) < wanted:
            checks.run(step)
        polite.enter(felt.BETWEEN)
        polite.collect()
        resident[name] = (int(server.memory()[1]), time.monotonic() - began)
    wrong = polite.finish()
    checks.true(not wrong, "the other client was answered well", "; ".join(wrong[:5]))
    http = Http(server.url)
    checks.equal(http.delete("/mode?recursive=true").status, 200, "the mode as it was")
    survey(http)
    return attack, polite.times, resident


def on_a_server(settings, wanted, long):
    """Runs the kinds whose names are `wanted`. Returns the bad inputs, the server errors, the peak, and the worst latency."""
    with tempfile.TemporaryDirectory() as work:
        log = open(os.path.join(work, "log"), "wb")
        env = {"REGISTRAR_CODECS": "true", **settings}
        with Serve("--listen", "127.0.0.1:0", "--data", os.path.join(work, "data"), env=env, log=log) as server:
            idle = int(server.memory()[0])
            attack, times, resident = attacked(server, address(server), wanted, long)
            checks.true(server.process.poll() is None, "the process is alive")
            peak = int(server.memory()[1])
            checks.equal(server.stop(), 0, "it ends with status 0")
        log.close()
        panics = [line for line in Path(log.name).read_text().splitlines() if "panic" in line or "failed" in line]
        checks.true(not panics, "no panic and no failure in the log", "; ".join(panics[:3]))
    checks.true(peak < MEMORY, "memory: %d MB at the start, %d MB at the peak, at most %d MB" % (idle, peak, MEMORY))
    return attack.tried, attack.faults, peak, felt.judge(checks, times, resident) if TIMED else 0


def main():
    long = "--latency" in sys.argv[1:]
    only = {one for one in sys.argv[1:] if one not in ("--latency", "--untimed")}
    names = {name for name, _ in kinds(None, None, None, None)}
    if only - names:
        sys.exit(f"there is no kind {sorted(only - names)}; there are {sorted(names)}")
    groups = [(DEFAULT_CACHES, (only or names) - FILLING), *((SMALL_CACHES, {name}) for name in sorted((only or names) & FILLING))]
    tried, faults, peaks, worst = zip(*(on_a_server(settings, wanted, long) for settings, wanted in groups if wanted), strict=True)
    tried, peak = sum(tried), max(peaks)
    if not only:
        tried += limits(checks)
        chained, highest = long_chains(checks, long)
        checks.true(highest < MEMORY, f"memory along long chains: {highest} MB at the peak, at most {MEMORY} MB")
        tried, peak = tried + chained, max(peak, highest)
    latency = ", 99th percentile of other clients at most %.1f times normal" % max(worst) if TIMED else ""
    print("proof: %d bad inputs tried, %d server errors, peak memory %d MB%s" % (tried, sum(faults), peak, latency))
    checks.finish("hostile")


if __name__ == "__main__":
    main()
