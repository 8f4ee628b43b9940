"""An import and `apply` use a folder only if it is whole, and find its faults before they write."""
import json
import subprocess
from pathlib import Path
from typing import Any

import pytest
from registries import Front, Registry, record, referrer, run

from serve.process import binary


def write(path: str, content: Any) -> None:
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(content if isinstance(content, str) else json.dumps(content))


def test_an_import_of_a_folder_without_an_export_names_the_command_that_reads_it(source: Registry, target: Registry) -> None:
    source.register("s", record("R"))
    run("export", source, "--folder", "nested/monday")
    write("bundles/README", "")
    run("export", source, "--bundle", "bundles/all.jsonl")
    for words in "keys create --data data --principal admin", "backup --data data backup":
        subprocess.run([binary(), *words.split()], env={}, check=True, capture_output=True)
    write("by-hand/s/v1.avsc", record("R"))
    write("project/order.avsc", record("R"))
    Path("empty/.git").mkdir(parents=True)

    front = Front(target)
    for folder, advice in {"backup": "registrar restore", "data": "registrar serve --data data", "nested": "--from-folder nested/monday",
                           "bundles": "--from-bundle bundles/all.jsonl", "bundles/all.jsonl": "--from-bundle bundles/all.jsonl",
                           "by-hand": "registrar apply by-hand", "project": "registrar push", "empty": "it is empty"}.items():
        assert advice in run("import", front, "--from-folder", folder, status=1).notes
    assert front.writes == []


def test_the_export_of_an_empty_registry_is_imported(source: Registry, target: Registry) -> None:
    run("export", source, "--folder", "f")
    assert run("import", target, "--from-folder", "f").answer["differences"] == []


def test_only_an_export_that_covers_an_unfinished_one_ends_its_marker(source: Registry, target: Registry) -> None:
    source.register("a", record("A"))
    source.register("b", record("B"))
    run("export", source, "--folder", "f")
    write("f/export-unfinished.json", {"replace": True, "only": []})

    for command in ("export", source, "--folder", "f"), ("export", source, "--folder", "f", "--replace", "--only", "a"), ("apply", target, "f", "--only", "a"):
        assert "registrar export --folder f --replace\n" in run(*command, status=1).notes
    run("export", source, "--folder", "f", "--replace")
    run("import", target, "--from-folder", "f")


def test_replace_keeps_files_of_people_and_an_export_that_an_empty_registry_would_erase(source: Registry, target: Registry) -> None:
    source.register("s", '"int"')
    write("by-hand/s/v1.avsc", '"string"')
    assert "no export has written" in run("export", source, "--folder", "by-hand", "--replace", status=1).notes
    assert [path.read_text() for path in Path("by-hand").glob("*/*")] == ['"string"']

    run("export", source, "--folder", "f")
    assert "the earlier export is kept" in run("export", target, "--folder", "f", "--replace", status=1).notes
    assert Path("f/s/v1.avsc").exists()


def test_apply_finds_a_reverted_version_under_another_number(source: Registry, target: Registry) -> None:
    for doc, members in (("a", {}), ("b", {}), ("c", {}), ("a", {"version": -1})):
        source.register("s", json.dumps(json.loads(record("R")) | {"doc": doc}), **members)
    source.must("DELETE", "/subjects/s/versions/2")
    run("export", source, "--folder", "f")
    for _ in range(2):
        run("apply", target, "f")
        assert target.must("GET", "/subjects/s/versions") == [1, 2, 3]


def test_apply_names_the_keks_that_the_registry_lacks(source: Registry, target: Registry) -> None:
    kek = {"name": "shop", "kmsType": "local-kms", "kmsKeyId": "k"}
    source.register("s", record("R"))
    source.must("POST", "/dek-registry/v1/keks", kek)
    run("export", source, "--folder", "f")
    assert "the KEK shop" in run("apply", target, "f").notes
    target.must("POST", "/dek-registry/v1/keks", kek)
    assert "KEK" not in run("apply", target, "f").notes


BAD_RULES = {"domainRules": [{"name": "no spaces", "type": "CEL"}]}
FAULTS: dict[str, dict[str, Any]] = {
    "is no level": {"settings": {"config": {"compatibilityLevel": "FULL-TRANSITIVE"}}},
    "normalize": {"settings": {"config": {"normalize": "yes"}}},
    "is no compatibilityPolicy": {"settings": {"config": {"compatibilityPolicy": "STRIKT"}}},
    "overrideRuleSet": {"settings": {"config": {"overrideRuleSet": BAD_RULES}}},
    "version 2 in subject.json": {"versions": {"2": {"ruleSet": BAD_RULES}}},
    "tags": {"versions": {"2": {"metadata": {"tags": 5}}}},
    "reserved": {"settings": {"config": {"validateFields": True}}, "versions": {"2": {"metadata": {"properties": {"confluent:reserved": "a"}}}}},
    "READONLY mode": {},
    "IMPORT mode": {},
}


@pytest.mark.parametrize("fault", FAULTS)
def test_apply_and_its_dry_run_refuse_a_fault_before_any_write(target: Registry, fault: str) -> None:
    write("f/first/v1.avsc", record("R"))
    write("f/first/subject.json", {"settings": {"config": {"compatibilityLevel": "NONE"}}})
    write("f/last/v1.avsc", record("R"))
    write("f/last/v2.avsc", record("R", "a"))
    write("f/last/subject.json", FAULTS[fault])
    if fault.endswith(" mode"):
        target.set_mode("last", fault.split()[0])

    for flags in ["--dry-run"], []:
        plan = run("apply", target, "f", *flags, status=3).answer["plan"]
        assert any(step["subject"] == "last" and fault in step["message"] for step in plan), plan
    assert target.versions() == {} and target.get("/config/first").status == 404


def test_the_dry_run_applies_content_rules_to_a_version_that_follows_other_changes(target: Registry) -> None:
    subprocess.run([binary(), "rules", "add", "--preset", "documented", "--subject", "user", "--url", target.url], env={}, check=True)
    write("f/base/v1.avsc", record("R"))
    write("f/user/subject.json", {"versions": {"1": {"references": referrer("R", "base")["references"]}}})
    write("f/user/v1.avsc", {"type": "record", "name": "User", "fields": [{"name": "r", "type": "R"}]})

    for flags in ["--dry-run"], []:
        assert "v1: it breaks the content rule documented" in str(run("apply", target, "f", *flags, status=3).answer)
    assert target.versions() == {}
    write("f/user/v1.avsc", {"type": "record", "name": "User", "doc": "A user.", "fields": [{"name": "r", "type": "R", "doc": "Its R."}]})
    run("apply", target, "f")


@pytest.mark.parametrize("pattern", ["orders-value", "orders-*"])
@pytest.mark.parametrize("folder", ["orders-value", "named-by-hand"])
def test_apply_reads_only_its_selection_and_what_that_refers_to(target: Registry, pattern: str, folder: str) -> None:
    user = referrer("R", "Base")
    write(f"f/{folder}/v1.avsc", user["schema"])
    write(f"f/{folder}/subject.json", {"subject": "orders-value", "versions": {"1": {"references": user["references"]}}})
    write("f/Base/v1.avsc", record("R"))
    write("f/broken/subject.json", "{")
    write("f/misnamed/order.avsc", "{")

    run("apply", target, "f", "--only", pattern)
    assert set(target.versions()) == {("Base", 1), ("orders-value", 1)}
    assert "broken/subject.json" in run("apply", target, "f", "--only", "b*", status=1).notes
