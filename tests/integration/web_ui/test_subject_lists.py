"""The list of subjects, the importers, the list of versions and What changed show what is there, also while others write."""
import html
import re
import urllib.parse

import pytest

from support.browsing import Browser, Page
from support.registry import Registry, record, reference


@pytest.fixture
def registry(serve):
    return Registry(serve().url)


def tagged(tag, field="email"):
    return {"type": "record", "name": "User", "fields": [{"name": field, "type": "string", "confluent:tags": [tag] if tag else []}]}


def rows(page, label):
    """Returns the texts of the cells of each row of a table."""
    table = re.search(f'aria-label="{label}".*?</table>', page, re.S)
    found = re.findall("<tr[^>]*><td.*?</tr>", table[0] if table else "", re.S)
    return [[html.unescape(re.sub("<p.*?</p>|<.*?>", "", cell)) for cell in re.findall("<td.*?</td>", row, re.S)] for row in found]


def names(page, label="Subjects"):
    return [row[0] for row in rows(page, label)]


def next_page(page, label=""):
    pager = re.search(f'aria-label="Pages{label and ": " + label}".*?</nav>', page)
    link = pager and re.search(r'rel="next" href="/ui/(.*?)"', pager[0])
    return link and html.unescape(link[1])


def walk(registry, address, label, between=lambda seen: None):
    seen = []
    while address:
        page = registry.page(address.partition("#")[0])
        seen += names(page, label)
        address = next_page(page, label)
        between(seen)
    return seen


def inside(registry, text, more=""):
    return names(registry.page(f"subjects?q={urllib.parse.quote(text)}{more}"), "Matches inside schemas")


def test_a_term_is_exact_and_can_be_negated(registry):
    registry.register("a", tagged("PII"), metadata={"properties": {"owner": "blue"}})
    registry.register("b", tagged("PII_FREE"))
    registry.register("c", tagged(None, "email_2"))
    assert inside(registry, "tag:PII") == inside(registry, "PII", "&by=tag") == ["a"]
    assert inside(registry, "tag:PII*") == inside(registry, "field:email") == ["a", "b"]
    assert inside(registry, "field:email -tag:PII") == ["b"]
    assert inside(registry, "-owner:*") == ["b", "c"]
    assert "negate a term with a minus, as in -tag:PII" in registry.page("subjects?q=field:email%20NOT%20tag:PII")


def test_a_search_for_a_tag_says_where_imported_types_are_found(registry):
    registry.register("user", tagged("PII"))
    registry.register("order", record("Order", "User"), references=[reference("User", "user")])
    note = "found only in the subject that defines it"
    assert inside(registry, "tag:PII") == ["user"] and note in registry.page("subjects?q=tag:PII")
    assert note not in registry.page("subjects?q=order")


def test_the_list_shows_owners_and_own_settings(registry):
    registry.register("inherits", record("A"), metadata={"properties": {"owner": "blue"}})
    for subject, setting, body in [("level", "config", {"compatibility": "BACKWARD"}), ("mode", "mode", {"mode": "READONLY"})]:
        registry.register(subject, record("A"))
        registry.do("PUT", f"/{setting}/{subject}", body)
    shown = [(name, level, owner) for name, _, level, _, _, owner in rows(registry.page("subjects"), "Subjects")]
    assert shown == [("inherits", "BACKWARD", "blue"), ("level", "BACKWARD (own)", ""), ("mode READONLY (own)", "BACKWARD", "")]
    assert [len(names(registry.page(f"subjects?own={own}"))) for own in ("any", "level", "mode")] == [2, 1, 1]


@pytest.mark.parametrize(("address", "label"), [
    ("subjects", "Subjects"), ("subjects?sort=name&descending=true", "Subjects"), ("subjects?sort=change&descending=true", "Subjects"),
    ("subjects?q=topic&typing=true", "Subjects"), ("subjects?q=field:f0", "Matches inside schemas"),
])
@pytest.mark.parametrize("write", ["add", "delete"])
def test_paging_shows_each_subject_once_while_others_write(registry, address, label, write):
    subjects = [f"topic{number:02}" for number in range(60)]
    for subject in subjects:
        registry.register(subject, record("A", "int"))

    def between(seen):
        if write == "add":
            registry.register(f"{seen[1]}-{len(seen)}", record("A", "int"))
        else:
            # The last row is the cursor itself.
            for subject in (seen[-1], seen[-3]):
                registry.do("DELETE", f"/subjects/{subject}")

    assert sorted(name for name in walk(registry, address, label, between) if "-" not in name) == subjects


def test_the_next_page_inside_schemas_opens_at_its_table(registry):
    for number in range(30):
        registry.register(f"topic{number}", record("A", "int"))
    assert next_page(registry.page("subjects?q=field:f0"), "Matches inside schemas").endswith("#inside")


def test_a_changed_filter_keeps_the_order_and_the_subject(registry):
    registry.register("a", record("A", "int"))
    page = Browser(registry.url).send("GET", "/ui/subjects?q=field:f0&sort=versions&descending=true")
    fields = next(fields for _, _, fields in page.forms if "q" in fields and "sort" in fields)
    assert (fields["sort"], fields["descending"]) == ("versions", "true")


def test_a_mistyped_topic_leads_and_the_start_of_a_name_ignores_case(registry):
    for subject in ("identity.user.created-value", "user-created-value", "user-value", "Users"):
        registry.register(subject, record("A"))
    assert names(registry.page("subjects?q=uesr"))[0] == "user-value"
    assert sorted(names(registry.page("subjects?q=USER&by=name"))) == ["Users", "user-created-value", "user-value"]


def importer(registry, subject, version, **members):
    registry.register(subject, record("A", "Money") | {"doc": f"{subject} {version}"}, references=[reference("Money", "money", version)], **members)


@pytest.fixture
def money(registry):
    for version in (1, 2, 3):
        registry.register("money", record("Money") | {"doc": str(version)})


def test_importers_are_shown_and_counted_by_owner(registry, money):
    for subject, version, owner in [("a", 1, "blue"), ("b", 3, "blue"), ("c", 2, None)]:
        importer(registry, subject, version, metadata={"properties": {"owner": owner} if owner else {}})
    page = registry.page("subject?subject=money&view=references")
    assert rows(page, "Importers by owner") == [["blue", "1", "1"], ["No owner", "0", "1"]]
    assert [(row[0], row[-1]) for row in rows(page, "Importers that are behind")] == [("a", "blue"), ("c", "")]


def test_an_importer_that_changes_its_import_between_pages_is_listed_once(registry, money):
    subjects = [f"s{number}" for number in range(9)]
    for subject in subjects:
        importer(registry, subject, 2)

    seen, query = [], "limit=2"
    while query:
        response = registry.send("GET", f"/x/subjects/money/importers?{query}")
        seen += [row["subject"] for row in response.json]
        query = "link" in response.headers and re.search(r"<\?(.*?)>", response.headers["link"])[1]
        importer(registry, seen[-1], 3)
        importer(registry, subjects[-1], 1)
    assert seen == subjects


def test_the_table_of_importers_loses_no_row_when_some_catch_up(registry, money):
    subjects = [f"s{number:03}" for number in range(210)]
    for subject in subjects:
        importer(registry, subject, 1)

    def between(seen):
        importer(registry, seen[0], 3)
        importer(registry, seen[1], 2)

    assert walk(registry, "subject?subject=money&view=references", "Importers that are behind", between) == subjects


def test_the_soft_deleted_versions_have_no_empty_page(registry):
    deleted = {*range(100, 210), 420}
    for number in range(530):
        registry.register(f"s{number:03}", record("A"))
        if number in deleted:
            registry.do("DELETE", f"/subjects/s{number:03}")

    links = Page(registry.download("statistics")).links
    address, pages = next(link for link in links if "versions?" in link and "state=deleted" in link).removeprefix("/ui/"), []
    while address:
        page = registry.page(address)
        pages.append(names(page, "Versions"))
        address = next_page(page)
    assert [len(page) for page in pages] == [100, 11] and sum(pages, []) == [f"s{number:03}" for number in sorted(deleted)]


def test_what_changed_shows_rules_tags_and_metadata(registry):
    rules = {"domainRules": [{"name": "short", "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "expr": "true"}]}
    registry.register("a", tagged(None), metadata={"properties": {"owner": "blue"}})
    registry.register("a", tagged(None), metadata={"properties": {"owner": "red"}, "tags": {"User.email": ["PII"]}}, ruleSet=rules)
    assert rows(registry.page("difference?subject=a"), "Changes of rules, tags and metadata") == [
        ["rule short", "added", "", "type CEL, expr true"],
        ["User.email", "changed tags in the metadata", "", "PII"],
        ["metadata owner", "changed", "blue", "red"],
    ]
