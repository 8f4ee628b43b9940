"""The web UI with many subjects and long schemas: what it folds, sorts or groups is all still there."""
import html
import json
import random
import re

import pytest

from support.registry import Registry, reference
from support.schema_trees import record, said


@pytest.fixture
def registry(online):
    return Registry(online.url)


def text_of(markup):
    return html.unescape(re.sub("<.*?>", "", markup))


def rows(registry, address):
    """The cells of a table, over all its pages."""
    while address:
        page = registry.page(address)
        yield from ([text_of(cell) for cell in re.findall("<td.*?</td>", row)] for row in re.findall("<tr><td.*?</tr>", page))
        following = re.search(r'rel="next" href="/ui/(.*?)"', page)
        address = following and html.unescape(following[1])


def test_every_order_has_each_subject_once(registry):
    chance, names = random.Random(1), [f"s{number:02}" for number in range(55)]
    for name in chance.sample(names, len(names)):
        registry.do("PUT", f"/config/{name}", {"compatibility": chance.choice(["NONE", "FULL", "FORWARD"])})
        for version in range(chance.choice([1, 1, 1, 2, 11])):
            registry.register(name, record("A") | {"doc": str(version)})
    registry.register("json", {}, schemaType="JSON")
    assert "56 subjects" in text_of(registry.page("subjects"))
    for at, column in enumerate(["name", "type", "level", "versions", "change"]):
        for is_descending in (False, True):
            found = list(rows(registry, f"subjects?sort={column}&descending={json.dumps(is_descending)}"))
            keys = [int(row[at]) if column == "versions" else row[at] for row in found]
            assert sorted(row[0] for row in found) == ["json", *names] and keys == sorted(keys, reverse=is_descending)


def test_a_list_that_is_not_read_whole_is_neither_sorted_nor_cut(serve):
    registry = Registry(serve(env={"REGISTRAR_SUBJECT_MAX_LIMIT": "1", "REGISTRAR_SUBJECT_DEFAULT_LIMIT": "1"}).url)
    names = [f"s{number:03}" for number in range(205)]
    for name in names:
        registry.register(name, record("A"))
    assert [row[0] for row in rows(registry, "subjects?sort=name&descending=true")] == names
    assert "the first 200 subjects; the registry has 205" in text_of(registry.page("subjects")) and "sort=" not in registry.page("subjects")


def test_each_result_says_what_matches(registry):
    registry.register("field", record("A", trace_id="int"))
    registry.register("trace-id", record("A"))
    registry.register("owned", record("A"), metadata={"properties": {"owner": "trace id"}})
    registry.register("apart", record("Trace", id="int"))
    close = ["trace-id", "fieldA.trace_id", "ownedIts owner is trace id."]
    assert [row[0] for row in rows(registry, "subjects?q=trace_id")] == close
    more = re.search(r'href="/ui/([^"]*)">1 more', registry.page("subjects?q=trace_id"))[1]
    assert len(list(rows(registry, html.unescape(more)))) == 4


def test_a_comparison_has_one_order_and_shows_only_lines_near_a_change(registry):
    old, new = (record("A", **{f"f{number}": "int" for number in range(200)}) for _ in range(2))
    new["fields"].insert(70, {"name": "added", "type": "int", "default": 0})
    for schema in (old, new):
        registry.register("s", schema)
    page = registry.page("difference?subject=s")
    lines = re.findall(r"<i>(\d*)</i><i>(\d*)</i>(.*?)</code>", page)
    assert json.loads("".join(text_of(text) for _, number, text in lines if number)) == new
    unfolded = re.sub("<details.*?</details>", "", page)
    assert unfolded.count("</i><i>") == 5 + 2 * 3 and page.count("Upgrade ") == 1 and "FORWARD" not in unfolded


def test_a_comparison_says_why_a_compatible_change_is_not_safe(registry):
    for name in ("url", "page"):
        registry.register("s", record("A") | {"fields": [{"name": name, "type": "string", "default": ""}]})
    page = registry.page("difference?subject=s")
    assert "No order of upgrades is safe" in page and "Values that are lost" in page


def test_a_push_is_one_row_of_the_audit_and_a_delete_is_never_folded(registry):
    for number in range(85):
        registry.register(f"s{number}", record("A"))
    registry.do("PUT", "/config/s9", {"compatibility": "NONE"})
    for number in range(6):
        registry.do("DELETE", f"/subjects/s{number}")
    found = list(rows(registry, "audit"))
    assert [row[2] for row in found] == ["subject deleted"] * 6 + ["config changed", "85 registered"] and found[-1][3].count(", version 1") == 85


def test_the_diagram_has_whole_names(registry):
    registry.register("google/longrunning/operations.proto", record("Operation"))
    registry.register("s", record("A", a="Operation"), references=[reference("Operation", "google/longrunning/operations.proto")])
    texts = re.findall("<text.*?>(.*?)<", registry.page("subject?subject=s&view=references"))
    assert "google/longrunning/operations.proto" in "".join(texts)


def test_the_index_of_a_real_file_has_each_of_its_types(online, registry, shared):
    root, name = shared / "real/googleapis", "google/pubsub/v1/pubsub.proto"
    said(online("register", "pubsub", root / name, "--include", root))
    page = registry.page("subject?subject=pubsub")
    index = re.findall(r'href="#(.*?)"><bdi>(.*?)<', re.search('<nav class="index".*?</nav>', page)[0])
    declared = re.findall(r"^ *(?:message|enum) (\w+) \{", (root / name).read_text(), re.M)
    assert {text.split(".")[-1] for _, text in index} >= set(declared) and all(f' id="{anchor}"' in page for anchor, _ in index)
