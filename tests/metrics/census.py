"""The counters against the list of all schemas, after each of many random changes and across stops; `verify --data`."""
import contextlib
import json
import random
import sqlite3
import subprocess
import tempfile
from pathlib import Path

from watched import ANY, TRAFFIC, Watched, checks
from serve.process import binary, clean_env

TEXTS = {"AVRO": '{"type":"fixed","name":"F","size":%d}', "JSON": '{"maximum":%d}', "PROTOBUF": "message M%d {}"}
STARTS, STEPS = 4, 150


def change(rng):
    subject, kind, number = rng.choice(["a", "b", "c", ":.x:a"]), rng.choice(list(TEXTS)), rng.randint(1, 2)
    path, schema = "/subjects/" + subject, {"schemaType": kind, "schema": TEXTS[kind] % number}
    return rng.choice([
        *[("register", "POST", path + "/versions", schema)] * 4,
        *[("import", "POST", path + "/versions", schema | {"id": rng.randint(1, 99), "version": rng.randint(1, 3)})] * 2,
        ("delete version", "DELETE", "%s/versions/%d" % (path, number)),
        ("purge version", "DELETE", "%s/versions/%d?permanent=true" % (path, number)),
        ("delete", "DELETE", path),
        ("purge", "DELETE", path + "?permanent=true"),
        ("mode", "PUT", "/mode/%s?force=%s" % (subject, json.dumps(number == 1)), {"mode": rng.choice(["IMPORT", "READWRITE"])}),
    ])


def listed(http):
    live, every = (http.get("/schemas?subjectPrefix=:*:&deleted=" + deleted).json for deleted in ("false", "true"))
    subjects, all_subjects = (len({row["subject"] for row in rows}) for rows in (live, every))
    types = list({(row["subject"].startswith(":"), row["id"]): row.get("schemaType", "AVRO") for row in every}.values())
    return {"subjects": subjects, "deletedSubjects": all_subjects - subjects, "versions": len(live),
            "deletedVersions": len(every) - len(live), "schemas": {kind: types.count(kind) for kind in TEXTS}, "needsRecount": False,
            "total_schemas": len(types), "total_subjects": subjects, "total_versions": len(live),
            "schemas_by_type": {kind: types.count(kind) for kind in TEXTS}}


def verify(data, *flags):
    """Returns the exit status, and whether the census was right."""
    done = subprocess.run([binary(), "verify", "--data", data, "--output", "json", *flags], env=clean_env(), capture_output=True, timeout=60)
    census = json.loads(done.stdout or "{}").get("census")
    return done.returncode, census and census["stored"] == census["counted"]


def remove(data, pattern):
    with contextlib.closing(sqlite3.connect(Path(data, "items.db"))) as database, database:
        assert database.execute("DELETE FROM items WHERE pk LIKE ?", [pattern]).rowcount


def only_a_recount_of_a_sound_table_writes():
    metadata = {"properties": {"a": "b"}, "sensitive": ["a"]}
    with tempfile.TemporaryDirectory() as data, tempfile.NamedTemporaryFile("w") as file:
        print("k", "A" * 43 + "=", file=file, flush=True)
        keys = ("--key-file", file.name)
        with Watched(*ANY, "--data", data, *keys) as server:
            for *call, status in [*TRAFFIC, ("POST", "/subjects/sealed/versions", {"schema": '"int"', "metadata": metadata}, 200),
                                  ("PUT", "/config/:.bare:", {"defaultMetadata": metadata}, 200)]:
                assert server.http.send(*call).status == status, call
            server.stop()
        checks.equal(verify(data), (1, None), "a missing key is no finding")
        remove(data, "CNT/%")
        checks.equal([verify(data, *keys, *more) for more in ([], ["--recount"], [])], [(0, False), (0, False), (0, True)], "a lost census")
        remove(data, "./I/1")
        checks.equal([verify(data, *keys, "--recount") for _ in range(2)], [(3, False)] * 2, "a lost schema")


def the_counters_follow_every_change():
    rng, done = random.Random(1), []
    with tempfile.TemporaryDirectory() as data:
        for _ in range(STARTS):
            with Watched(*ANY, "--data", data) as server:
                server.http.put("/config/:.__GLOBAL:", {"compatibility": "NONE"})
                for _ in range(STEPS):
                    name, *call = change(rng)
                    if server.http.send(*call).status == 200:
                        done.append(name)
                        expected, stats = listed(server.http), server.http.get("/stats").json
                        assert all(stats[member] == value for member, value in expected.items()), (call, expected, stats)
                server.stop()
            checks.equal(verify(data), (0, True), "the items are sound, and give the same numbers")
    checks.equal(len(set(done)), 7, "equal after each of %d changes of all kinds" % len(done))


if __name__ == "__main__":
    checks.run(the_counters_follow_every_change, only_a_recount_of_a_sound_table_writes)
    checks.finish("census")
