"""Every count and list of the pages and commands about many subjects equals that of a plain model.

The company is larger than each page of the routes and of the web UI. It is seen by an administrator, and by a team's key
that may read only the team's subjects and the common ones.
"""
import html
import itertools
import json
import os
import re
import subprocess
import urllib.parse
from collections import Counter
from dataclasses import dataclass

import pytest

from serve.process import Serve, binary, clean_env
from support import company
from support.browsing import Browser
from support.company import MONEY, MONEY_VERSIONS
from support.made_up import MADE_UP_AWS
from support.registry import Registry

SEED = int(os.environ.get("REGISTRAR_SEED", "1"))
SIZE = 2900
# The most subjects of a response of `GET /x/subjects`, and the most rows of a table of importers.
LONGEST_RESPONSE, LONGEST_TABLE = 2000, 200
# The rows of a page of the list of subjects.
ROWS = 25
TYPE_NAMES = {"AVRO": "Avro", "JSON": "JSON Schema"}


def run(*words, env=None):
    done = subprocess.run([binary(), *map(str, words)], env=clean_env(MADE_UP_AWS | (env or {})), capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return done


def text_of(markup):
    return html.unescape(re.sub("<.*?>", "", markup))


@dataclass
class Visitor:
    url: str
    key: str
    model: company.Company

    def __post_init__(self):
        self.browser = Browser(self.url)
        self.browser.sign_in(self.key)

    def command(self, *words):
        return run(*words, env={"SCHEMA_REGISTRY_URL": self.url, "REGISTRAR_API_KEY": self.key})

    def json(self, *words):
        return json.loads(self.command(*words, "--json").stdout)

    def page(self, address):
        return self.browser.send("GET", f"/ui/{address}").html

    def rows(self, address, label):
        """The subject and the texts of the cells of each row of a table, over all its pages."""
        found = []
        while address:
            page = self.page(address)
            table = re.search(f'aria-label="{label}".*?</table>', page, re.S)
            for row in re.findall("<tr[^>]*><td.*?</tr>", table[0] if table else "", re.S):
                cells = [text_of(cell) for cell in re.findall("<td.*?</td>", row, re.S)]
                found.append((subject_of(row), *cells))
            pages = re.search(f'aria-label="Pages: {label}".*?</nav>', page)
            following = pages and re.search(r'rel="next" href="/ui/(.*?)"', pages[0])
            address = following and html.unescape(following[1]).partition("#")[0]
        return found


def subject_of(row):
    return urllib.parse.unquote(re.search(r"[?&;]subject=([^&\"#]*)", row)[1])


@pytest.fixture(scope="module")
def visitors(tmp_path_factory):
    data = tmp_path_factory.mktemp("company") / "data"
    key = run("keys", "create", "--data", data, "--principal", "admin", "--role", "administrator").stdout.strip()
    with Serve("--listen", "127.0.0.1:0", "--data", str(data), env=MADE_UP_AWS) as server:
        registry = Registry(server.url, {"Authorization": f"Bearer {key}"})
        model = company.build(registry, SEED, SIZE)
        roles = ["developer=:*:orders*", "viewer=common.*"]
        team_key = registry.do("POST", "/x/keys", {"principal": "orders", "roles": roles})["key"]
        yield {"administrator": Visitor(server.url, key, model), "team": Visitor(server.url, team_key, model.seen_by(("orders", "common.")))}


@pytest.fixture(params=["administrator", "team"])
def visitor(visitors, request):
    one = visitors[request.param]
    assert len(one.model.live()) > LONGEST_RESPONSE
    # The server has closed the connection if it was idle for long.
    one.browser.connection.close()
    return one


def names(subjects):
    return sorted(subject.qualified for subject in subjects)


def count(number, noun="subject"):
    return f"{number} {noun}{'s' * (number != 1)}"


def total(visitor, address):
    return text_of(re.search('class="actions total"><p>(.*?)</p>', visitor.page(address))[1])


def test_the_list_has_each_subject_with_its_details(visitor):
    live = visitor.model.live()
    expected = sorted((one.qualified, one.type, one.level, len(one.imports), one.state) for one in live)
    columns = ("subject", "schemaType", "compatibilityLevel", "versionCount", "state")
    assert sorted(tuple(row[column] for column in columns) for row in visitor.json("subjects", "--details")) == expected

    shown = [(subject, kind, level.split()[0], int(versions)) for subject, _, kind, level, versions, *_ in visitor.rows("subjects", "Subjects")]
    assert sorted(shown) == [(subject, TYPE_NAMES[kind], level, versions) for subject, kind, level, versions, _ in expected]
    assert total(visitor, "subjects").startswith(count(len(live)))


FILTERS = {
    "level=FULL&type=JSON": ("--level FULL --type JSON", lambda one: one.level == "FULL" and one.type == "JSON" and one.state != "DELETED"),
    "level=NONE&state=deprecated": ("--level NONE --state deprecated", lambda one: one.level == "NONE" and one.state == "DEPRECATED"),
    "state=disabled": ("--state disabled", lambda one: one.state == "DISABLED"),
    "state=deleted&hideInternal=true": ("--state deleted --hide-internal", lambda one: one.state == "DELETED" and not one.is_internal),
}


@pytest.mark.parametrize("query", FILTERS)
def test_a_filter_selects_among_all_subjects(visitor, query):
    flags, is_selected = FILTERS[query]
    expected = names(filter(is_selected, visitor.model.subjects))
    assert expected and sorted(visitor.json("subjects", *flags.split())) == expected
    assert sorted(row[0] for row in visitor.rows(f"subjects?{query}", "Subjects")) == expected
    assert total(visitor, f"subjects?{query}").startswith(count(len(expected)))


def test_a_sorted_list_begins_with_the_greatest_of_all(visitor):
    expected = sorted((len(one.imports) for one in visitor.model.live()), reverse=True)
    listed = visitor.json("subjects", "--sort", "versions")
    assert [row["versionCount"] for row in listed] == expected

    longest = expected.count(expected[0])
    page = visitor.page(f"subjects?sort=versions&descending=true&page={longest // ROWS + 1}")
    shown = [int(number) for number in re.findall(r'data-label="Versions"[^>]*>(?:<[^>]*>)*(\d+)', page)]
    assert shown == expected[longest // ROWS * ROWS:][:ROWS] and len(set(shown)) > 1


def test_groups_count_every_subject(visitor):
    groups = Counter((one.context.strip(":") or ".", one.group) for one in visitor.model.live())
    assert {(row["context"], row["group"]): row["subjects"] for row in visitor.json("subjects", "--groups")} == groups

    overview = re.search('aria-label="Groups of subjects".*?</nav>', visitor.page("subjects"))[0]
    links = [html.unescape(link) for link in re.findall(r'href="/ui/([^"]*group=[^"]*)"', overview)]
    assert len(links) == sum(size > 1 for size in groups.values())
    for link in links:
        query = dict(urllib.parse.parse_qsl(link.partition("?")[2]))
        size = groups[query.get("context", "."), query["group"]]
        assert total(visitor, link).startswith(count(size)) and f"{query['group']} {size}" in text_of(overview)


def test_an_exact_name_is_first_and_a_search_has_every_name_with_the_word(visitor):
    live = visitor.model.live()
    for one in live[:: len(live) // 5]:
        assert visitor.json("subjects", one.qualified)[0] == one.qualified
        first_row = re.search("<tr[^>]*><td.*?</tr>", visitor.page(f"subjects?typing=true&q={urllib.parse.quote(one.qualified)}"))
        assert subject_of(first_row[0]) == one.qualified

    expected = names(one for one in live if "event12" in one.name)
    listed = visitor.json("subjects", "event12")
    assert sorted(listed[: len(expected)]) == expected
    assert [row[0] for row in visitor.rows("subjects?q=event12&typing=true", "Subjects")] == listed


def ranges(flags):
    """Returns the versions for which `flags` holds, as in `1–2, 4`."""
    runs = [[version for version, _ in run] for holds, run in itertools.groupby(enumerate(flags, 1), lambda pair: pair[1]) if holds]
    return ", ".join(str(run[0]) if len(run) == 1 else f"{run[0]}–{run[-1]}" for run in runs)


def test_a_search_inside_schemas_counts_subjects_and_dates_the_field(visitor):
    live = visitor.model.live()
    latest = [one for one in live if one.latest and one.coupons[one.latest - 1] and not one.is_internal]
    address = "subjects?q=coupon&by=field&hideInternal=true"
    assert sorted(row[0] for row in visitor.rows(address, "Matches inside schemas")) == names(latest)
    assert count(len(latest)) in text_of(visitor.page(address))

    rows = visitor.rows("subjects?q=coupon&by=field&older=true", "Matches inside schemas")
    dated = sorted((row[0], re.search(r"In versions? (.*?):", row[1])[1]) for row in rows)
    assert dated == sorted((one.qualified, ranges(one.coupons)) for one in live if any(one.coupons))


def test_importers_are_current_or_behind(visitor):
    importers = [(one.qualified, one.latest, one.imports[one.latest - 1]) for one in visitor.model.live() if one.latest]
    importers = [importer for importer in importers if importer[2]]
    # Those that are furthest behind come first.
    behind = sorted((one for one in importers if one[2] < MONEY_VERSIONS), key=lambda one: (one[2], one[0]))
    current = sorted(importer for importer in importers if importer[2] == MONEY_VERSIONS)
    assert min(len(behind), len(current)) > LONGEST_TABLE
    summary = f"{len(current)} current, {len(behind)} behind"

    done = visitor.command("referrers", MONEY, "--importers", "--json")
    listed = [(row["subject"], row["version"], row["importedVersion"]) for row in json.loads(done.stdout)]
    assert listed == behind + current and summary in done.stderr
    of_first = [row["subject"] for row in visitor.json("referrers", f"{MONEY}@1", "--importers")]
    assert of_first == [subject for subject, _, imported in behind if imported == 1]

    address = f"subject?subject={MONEY}&view=references"
    assert summary in text_of(visitor.page(address))
    for label, expected in [("Importers that are behind", behind), ("Current importers", current)]:
        shown = [(subject, version, imported) for subject, _, version, imported, _ in visitor.rows(address, label)]
        assert shown == [(subject, f"version {version}", f"version {imported}") for subject, version, imported in sorted(expected)]


def test_a_change_of_state_says_how_many_subjects_import_the_version(visitors):
    visitor = visitors["administrator"]
    visitor.browser.connection.close()
    importers = [one for one in visitor.model.live() if 2 in one.imports]
    sentence = f"{len(importers)} subjects refer to version 2 of {MONEY}"

    for state in ("DEPRECATED", "DISABLED"):
        asked = text_of(visitor.page(f"state?subject={MONEY}&version=2&state={state}"))
        warned = visitor.command("state", f"{MONEY}@2", "--set", state.lower()).stderr
        visitor.command("state", f"{MONEY}@2", "--set", "enabled")
        for said in (asked, warned):
            assert sentence in said and names(importers)[0] in said
            assert ("no longer decode" in said) == (state == "DISABLED")
