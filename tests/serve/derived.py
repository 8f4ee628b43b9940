"""Whether counts and search agree with the schemas that a server lists."""
import json
import re

TYPES = ("AVRO", "JSON", "PROTOBUF")
EVERYWHERE = "subjectPrefix=:*:&limit=1000"


def listed(wire, route, query):
    """All pages of a list."""
    rows, query = [], "?" + query
    while query:
        answer = wire.get(route + query)
        assert answer.status == 200, (route, answer)
        rows += answer.json
        link = answer.headers.get("link")
        query = link and link[1:link.index(">")]
    return rows


def wrong_counts(wire):
    """The members of /stats that differ from the list of all versions."""
    every = listed(wire, "/schemas", EVERYWHERE + "&deleted=true")
    live = [row for row in every if not row.get("deleted")]
    subjects, all_subjects = (len({row["subject"] for row in rows}) for rows in (live, every))
    types = list({(re.match(r"(:[^:]*:)?", row["subject"])[0], row["id"]): row.get("schemaType", "AVRO") for row in every}.values())
    expected = {"subjects": subjects, "deletedSubjects": all_subjects - subjects, "versions": len(live),
                "deletedVersions": len(every) - len(live), "schemas": {name: types.count(name) for name in TYPES}, "needsRecount": False}
    stats = wire.get("/stats").json
    return [f"/stats has {name} {stats[name]}, not {value}" for name, value in expected.items() if stats[name] != value]


def wrong_search(wire):
    """The Avro records that a search for their name does not find. There has to be one to look for."""
    records = {}
    for row in listed(wire, "/schemas", EVERYWHERE + "&deleted=true"):
        schema = json.loads(row["schema"]) if row.get("schemaType", "AVRO") == "AVRO" else None
        if isinstance(schema, dict) and schema["type"] == "record":
            records.setdefault(schema["name"], set()).add((row["subject"], row["version"]))
    wrong = [] if records else ["there is no record to search for"]
    for name, versions in records.items():
        found = {(row["subject"], row["version"]) for row in listed(wire, "/search", f"{EVERYWHERE}&deleted=true&q=record:{name}")}
        wrong += [f"no search finds {subject} {version}" for subject, version in sorted(versions - found)]
    return wrong
