"""The web UI's list of the users of earlier versions leaves none out."""
import json
import re

from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient

from support.browsing import Browser
from support.schema_trees import record


def test_every_user_of_a_long_history_is_named(online):
    client = SchemaRegistryClient({"url": online.url})
    for version in range(1, 104):
        client.register_schema(":.team:place", Schema(json.dumps(record("Place") | {"doc": str(version)}), "AVRO"))
    used_versions = [1, 2, 3, *range(70, 103)]
    for version in used_versions:
        user = Schema(json.dumps(record(f"Trip{version}", to="Place")), "AVRO", [SchemaReference("Place", "place", version)])
        client.register_schema(f":.team:trip{version}", user)

    browser = Browser(online.url)
    pages = browser.send("GET", "/ui/subject?subject=:.team:place&view=references").html
    assert set(re.findall(r"trip\d+", pages)) == {f"trip{version}" for version in used_versions}
    assert f"0 current, {len(used_versions)} behind" in re.sub("<.*?>", "", pages)
