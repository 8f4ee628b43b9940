"""After any series of pulls, a promotion has the references of the source, and `pull` names an owner that it would lose."""
import json

import pytest

from support.registry import Registry, reference
from support.schema_trees import record, said

MONEY, TAX = reference("Money", "Money"), reference("Tax", "Tax")


@pytest.fixture
def source(online):
    registry = Registry(online.url)
    registry.register("Currency", record("Currency", code="string"))
    registry.register("Money", record("Money", unit="Currency"), references=[reference("Currency", "Currency")])
    registry.register("orders", record("Order", total="Money"), references=[MONEY])
    return registry


@pytest.fixture
def promote(source, serve, registrar):
    """Pushes the folder `project` to an empty registry, and requires that these subjects arrive as the source has them."""

    def run(*subjects):
        target = Registry(serve().url)
        said(registrar("push", "project", "--url", target.url))
        for subject in subjects:
            original, copy = (one.get(f"/subjects/{subject}/versions/latest") for one in (source, target))
            assert (copy["schema"], copy.get("references")) == (original["schema"], original.get("references"))

    return run


def pull(online, *words):
    return said(online("pull", *words, "--to", "project"))


def texts_in(folder):
    return {file.name: file.read_text() for file in folder.iterdir()}


def with_tax(schema):
    return schema | {"fields": [*schema["fields"], {"name": "tax", "type": ["null", "Tax"], "default": None}]}


def add_tax_to_orders(source):
    source.register("Tax", record("Tax", rate="int"))
    source.register("orders", with_tax(record("Order", total="Money")), references=[MONEY, TAX])


@pytest.mark.parametrize(("first", "second"), [
    (["ord*"], ["ord*"]),
    (["*"], ["*"]),
    (["*"], ["ord*"]),
    (["*"], ["orders"]),
    (["*"], ["orders", "--replace"]),
    (["*"], ["*", "--keep-references"]),
    (["*", "--keep-references"], ["*"]),
], ids=" ".join)
def test_a_second_pull_changes_nothing(online, promote, tmp_path, first, second):
    pull(online, *first)
    before = texts_in(tmp_path / "project")
    pull(online, *second)
    assert texts_in(tmp_path / "project") == before
    promote("orders", "Money", "Currency")


def test_a_reformatted_file_keeps_its_references(online, promote, tmp_path):
    pull(online, "ord*")
    for file in (tmp_path / "project").glob("*.avsc"):
        file.write_text(json.dumps(json.loads(file.read_text())))
    pull(online, "ord*")
    promote("orders", "Money", "Currency")


def test_a_pull_of_another_selection_keeps_the_references_of_both(online, source, promote):
    source.register("refunds", record("Refund", total="Money"), references=[MONEY])
    pull(online, "ord*")
    pull(online, "ref*")
    promote("orders", "refunds", "Money", "Currency")


@pytest.mark.parametrize("selection", ["ord*", "orders"])
def test_a_new_version_brings_its_references(online, source, promote, selection):
    pull(online, "ord*")
    add_tax_to_orders(source)
    pull(online, selection, "--replace")
    promote("orders", "Money", "Currency", "Tax")


def test_a_file_without_an_entry_gets_one_for_its_first_reference(online, source, promote, tmp_path):
    pull(online, "ord*")
    source.register("Refund", record("Refund", id="int"))
    pull(online, "Ref*")
    assert "Refund" not in (tmp_path / "project/registrar.toml").read_text()

    source.register("Tax", record("Tax", rate="int"))
    source.register("Refund", with_tax(record("Refund", id="int")), references=[TAX])
    pull(online, "Ref*", "--replace")
    promote("Refund", "Tax", "orders")


def test_a_new_reference_that_an_edited_project_lacks_is_named(online, source, tmp_path):
    pull(online, "ord*")
    project = tmp_path / "project/registrar.toml"
    project.write_text("# ours\n" + project.read_text())
    assert "Avro references" not in pull(online, "ord*")
    add_tax_to_orders(source)
    assert "the Avro references of orders are not in registrar.toml" in pull(online, "ord*", "--replace")


@pytest.mark.parametrize("selection", ["lead*", "leads"])
def test_the_earlier_name_of_a_renamed_team_is_named(online, serve, registrar, tmp_path, selection):
    Registry(online.url).register("leads", record("Lead", id="int"), metadata={"properties": {"owner": "growth"}})
    said(online("config", "leads", "--owner", "marketing"))
    advice = pull(online, selection)
    assert "would show growth from the metadata in place of marketing" in advice and '`owner = "marketing"`' in advice

    with (tmp_path / "project/registrar.toml").open("a") as project:
        project.write('owner = "marketing"\n')
    assert "growth" not in pull(online, selection)
    target = serve().url
    said(registrar("push", "project", "--url", target))
    assert registrar("subjects", "--where", "owner:marketing", "--url", target).stdout.split() == ["leads"]


def test_a_pull_by_terms_names_no_pattern_that_was_not_typed(online):
    registry = Registry(online.url)
    for subject, owner in ("leads", "marketing"), (":.eu:bills", "finance"), ("ads", "brand"), (":.eu:ads", "brand"):
        registry.register(subject, record("Event"), metadata={"properties": {"owner": owner}})

    assert "other contexts" not in said(online("pull", "--where", "owner:marketing", "--to", "marketing"))
    advice = said(online("pull", "--where", "owner:brand", "--to", "brand"))
    assert "--where also matches in other contexts, as in :.eu:ads; to pull those too, add the pattern ':*:*'" in advice
    assert ":.eu:ads@1" in said(online("pull", ":*:*", "--where", "owner:brand", "--to", "all"))


def test_names_that_differ_in_case_are_pulled_only_into_a_folder_that_keeps_both(online, tmp_path):
    for subject in ("Loads", "loads"):
        Registry(online.url).register(subject, record(subject))
    (tmp_path / "probe").touch()
    ignores_case = (tmp_path / "PROBE").exists()

    assert "differ only in case" in said(online("pull", "Loads", "loads", "--to", "both"), 1 if ignores_case else 0)
    assert len(list(tmp_path.glob("both/*.avsc"))) == (0 if ignores_case else 2)
    assert not list(tmp_path.rglob(".registrar-*"))
    for number, subject in enumerate(("Loads", "loads")):
        said(online("pull", subject, "--to", f"own{number}"))
