"""After an edit of an imported file, the commands about its importer name that file."""
import re
import shlex

from support.schema_trees import closed, commit, said, write

MONEY = 'syntax = "proto3";\npackage shop;\nmessage Money {\n  int64 cents = 1;\n}\n'
BILL = 'syntax = "proto3";\npackage shop;\nimport "money.proto";\nmessage Bill {\n  Money total = 1;\n}\n'


def test_check_leads_to_the_fix_of_the_import(online, tmp_path):
    write(tmp_path, {"money.proto": MONEY, "bill.proto": BILL})
    said(online("push"))
    write(tmp_path, {"money.proto": MONEY.replace("int64 cents = 1;", "string currency = 1;\n  int64 cents = 2;")})

    report = said(online("check", "bill.proto", "--subject", "bill.proto"), 3)
    assert "No edit was found" not in report
    [command] = re.findall("run: registrar (check .*)", report)
    said(online(*shlex.split(command), "--fix"))
    said(online("check", "bill.proto", "--subject", "bill.proto"))
    assert "the edited money.proto" in said(online("validate", "bill.proto", "bill.proto"), 4)


def test_diff_names_a_changed_file_of_a_ref(online, tmp_path):
    write(tmp_path, {"money.json": closed(), "bill.json": closed(total={"$ref": "money.json"})})
    said(online("push"))
    assert not said(online("diff", "bill.json", "--subject", "bill.json"))

    write(tmp_path, {"money.json": closed(cents={"type": "integer"})})
    assert "money.json (imported file)" in said(online("diff", "bill.json", "--subject", "bill.json"))


def test_lint_ignores_a_field_by_its_full_name(registrar, tmp_path):
    commit(tmp_path, {"money.proto": MONEY})
    write(tmp_path, {"money.proto": MONEY.replace("int64", "int32")})
    for name, status in ("Money.cents", 0), ("shop.Money.cents", 0), ("other.Money.cents", 3):
        said(registrar("lint", "--git", "main", "--ignore", name), status)


def test_the_level_none_names_the_change_that_leaves_no_safe_order(online, tmp_path):
    write(tmp_path, {"money.proto": MONEY, "bill.proto": BILL})
    said(online("push"))
    for subject in "money.proto", "bill.proto":
        said(online("config", subject, "--level", "NONE"))
    write(tmp_path, {"money.proto": MONEY.replace("int64", "string")})

    for subject in "money.proto", "bill.proto":
        report = said(online("check", subject, "--subject", subject))
        assert report.index("compatible (NONE)") < report.index("cents") < report.index("No order of upgrades")
        assert ("in the reference money.proto" in report) == (subject == "bill.proto")
