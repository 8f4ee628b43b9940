"""A command without an effect says what was probably meant, a correct one stays quiet, and a guess works or is corrected."""
import json
import re
from dataclasses import replace

import pytest

from serve.stub import Response, forward
from support.approving import approved
from support.schema_trees import record, said, write


@pytest.fixture
def orders(online, tmp_path):
    """Runs a line against a registry in which orders-value has two versions."""
    write(tmp_path, {"1.avsc": record("Order", id="int"), "2.avsc": record("Order", id="long"), "3.avsc": record("Order")})
    for file in ("1.avsc", "2.avsc"):
        said(online("register", "orders-value", file))
    said(online("config", "orders-value", "--level", "backward"))
    return lambda line: online(*line.split())


@pytest.mark.parametrize(("line", "words"), [
    ("register orders-value 1.avsc", "registrar delete orders-value --version 2"),
    ("register orders 1.avsc", "did you mean orders-value?"),
    ("register orders-value@3 3.avsc", "did you mean orders-value?"),
    ("validate orders 1.avsc", "did you mean orders-value?"),
    ("audit --subject orders", "did you mean orders-value?"),
    ("config orders --level full", "did you mean orders-value?"),
    ("rules add --preset evolution-lint --subject orders", "would match orders-value"),
])
def test_a_command_without_an_effect_says_so_in_its_last_line(orders, line, words):
    done = orders(line)
    assert done.returncode == 0 and words in done.stderr.splitlines()[-1], done.stderr


@pytest.mark.parametrize("line", ["check 1.avsc --subject orders", "lint 3.avsc --subject orders", "check 1.avsc --subject ordres-value"])
def test_a_check_against_a_topic_s_name_fails(orders, line):
    assert "did you mean orders-value?" in said(orders(line), 4)


def test_a_freeze_of_a_pattern_fails(orders):
    assert "no pattern" in said(orders("mode orders-* --set READONLY"), 4)
    assert "no pattern" in said(orders("config orders-* --level full"), 4)


def test_correct_commands_stay_quiet(orders):
    for line in ["register orders-value 2.avsc", "register orders-key 1.avsc", "check 3.avsc --subject orders-value",
                 "check 1.avsc --subject bills-value --new-subject", "config orders-value --level backward_transitive", "config --level backward_transitive",
                 "mode orders-value --set READWRITE", "rules add everywhere --preset evolution-lint"]:
        done = orders(line)
        assert (done.returncode, done.stderr) == (0, ""), line
    done = orders("rules add --preset evolution-lint --subject *-value")
    assert (done.returncode, done.stderr) == (0, "registrar: *-value matches 1 subject\n")


def test_a_setting_without_a_name_lists_the_contexts_that_it_leaves_out(orders):
    said(orders("register :.prod:orders-value 1.avsc"))
    for line in ("config --level full", "mode --set READONLY"):
        assert "leaves out .prod" in said(orders(line))
    assert "the context :.prod:?" in said(orders("mode prod --set READONLY"), 4)


@pytest.mark.parametrize(("given", "guarded"), [
    (":.prod:", ":.prod:a"), (":.prod", ":.prod:a"), (".prod", ":.prod:a"), ("prod", ":.prod:a"), (":.:", "a"), (":.empty:", ":.empty:a"),
    (":.__GLOBAL:", ":.prod:a"), (":*:", ":.prod:a"), ("orders-", "orders-key"), (":.prod:orders-", ":.prod:orders-key"),
])
def test_a_rule_for_a_context_or_prefix_without_a_star_gets_a_pattern_that_guards_it(orders, given, guarded):
    said(orders("register :.prod:orders-value 1.avsc"))
    is_refused = given.endswith(":") or given == ":.prod"
    added = said(orders(f"rules add --preset documented --subject {given}"), 1 if is_refused else 0)
    pattern = re.search(r"matches no subject.*; '?(\S+?)'? (?:would match|matches)", added)[1]
    # Every context begins with a dot, so these two patterns are equal.
    assert f"'{pattern}' would match" in said(orders(f"subjects --subject {given}")).replace(":.*:*", ":*:*")

    said(orders(f"register {guarded} 1.avsc"))
    said(orders(f"rules {'add --preset' if is_refused else 'set'} documented --subject {pattern}"))
    assert "content rule documented" in said(orders(f"register {guarded} 2.avsc"), 3)


def test_advice_keeps_the_environment(orders, tmp_path):
    write(tmp_path, {"registrar.toml": 'roots = ["avro"]\nenvironments.live = {context = "prod", level = "BACKWARD"}'})
    for kind in ("int", "long", "int"):
        write(tmp_path, {"avro/a.avsc": record("A", id=kind)})
        pushed = orders("push --env live")
    said(orders(re.search("`registrar (pull .*?)`", said(pushed, 3))[1]))
    assert "changes: 0" in said(orders("push --env live"))
    assert "only `registrar push`" in said(orders("register other avro/a.avsc --env live"))

    said(orders("delete other --env live"))
    said(orders(re.search("`registrar (undelete .*?)`", said(orders("get other --env live"), 4))[1]))
    said(orders(re.search("`registrar (mode .*?)`", said(orders("mode READONLY --env live")))[1]))
    assert ["READONLY" in orders(line).stdout for line in ("mode :.prod:", "mode")] == [True, False]


def test_apply_names_a_level_that_it_weakens(orders, online, stub, tmp_path):
    for line in ("config orders-value --level none", "export --folder out", "config orders-value --level full"):
        said(orders(line))
    refusal = said(orders("apply out --dry-run"), 3)
    assert "FULL" in refusal and "NONE" in refusal

    # A folder with only settings needs no permission to read versions.
    write(tmp_path, {"settings/orders-value/subject.json": {"subject": "orders-value", "settings": {"config": {"compatibilityLevel": "NONE"}}}})
    denied = Response({"error_code": 40301, "message": "denied"}, 403)
    proxy = stub(lambda request: denied if request.path.endswith("/versions") and request.method == "GET" else forward(online.url, request))
    assert "from FULL to NONE" in approved(online, "apply", "settings", "--url", proxy.url)
    assert "NONE" in orders("config orders-value").stdout


def test_a_guess_does_what_the_usual_form_does(orders):
    for guess, usual in [
        ("diff orders-value 1 2", "diff orders-value@1 orders-value@2"),
        ("get orders-value 1", "get orders-value@1"),
        ("versions --subject orders-value", "versions orders-value"),
        ("register 2.avsc --subject orders-value", "register orders-value 2.avsc"),
        ("check orders-value 3.avsc", "check 3.avsc --subject orders-value"),
        ("audit orders-value", "audit --subject orders-value"),
        ("subjects orders-*", "subjects --prefix orders-"),
        ("search --field id", "search field:id"),
        ("config set orders-value --compatibility FULL", "config orders-value --level full"),
        ("config orders-value --set compatibilityLevel=NONE", "config orders-value --level none"),
        ("config orders-value FORWARD", "config orders-value --level forward"),
        ("mode orders-value --set mode=READONLY", "mode orders-value --set READONLY"),
    ]:
        assert said(orders(guess)) == said(orders(usual)), guess


@pytest.mark.parametrize(("line", "words"), [
    ("rollback orders-value", "registrar delete"), ("promote", "registrar push"), ("register a 1.avsc --allow-loss", "--force"),
    ("get a --context staging", ":.staging:"),
    ("keys create --principal a --subject a", "--role"), ("keys create --principal a --role viewer", "stop the server"),
])
def test_a_wrong_guess_is_told_the_right_command(online, line, words):
    done = online(*line.split())
    assert done.returncode != 0 and words in done.stderr


def test_undelete_reverses_only_the_last_delete_of_a_subject(orders):
    for line in ("register orders-value 3.avsc", "delete orders-value@2", "delete orders-value", "undelete orders-value"):
        said(orders(line))
    assert json.loads(orders("versions orders-value --json").stdout) == [1, 3]

    for line in ("delete orders-value", "register orders-value 2.avsc", "delete orders-value", "undelete orders-value"):
        said(orders(line))
    assert json.loads(orders("versions orders-value --json").stdout) == [4]


def test_undelete_revives_no_rollback_on_a_server_that_ignores_its_filter(orders, online, stub):
    older = stub(lambda request: forward(online.url, replace(request, path=request.path.replace("deletedWithSubject", "unknown"))))
    said(orders("delete orders-value@2"))

    refused = orders(f"undelete orders-value --url {older.url}")
    assert refused.returncode == 7 and "upgrade the server first" in refused.stderr
    assert json.loads(orders("versions orders-value --json").stdout) == [1]


@pytest.mark.parametrize("command", ["serve", "register", "config"])
def test_the_short_help_is_short_and_points_to_the_long_one(registrar, command):
    short, long = (registrar(command, flag).stdout for flag in ("-h", "--help"))
    assert short.count("\n") < min(45, long.count("\n")) and "--help" in short


def test_validate_points_a_message_to_encode(orders, tmp_path):
    write(tmp_path, {"order.json": {"id": 1}, "schema.json": {"id": "order", "type": "object"}})
    said(orders(re.search("looks like a message.* run: registrar (.*)", orders("validate orders-value order.json").stderr)[1]))
    assert "message" not in orders("validate orders-value schema.json").stderr


def test_a_missing_git_is_named_with_its_cure(registrar, tmp_path):
    write(tmp_path, {"a.avsc": '"int"'})
    assert "--git needs Git" in said(registrar("check", "--git", "main", env={"PATH": str(tmp_path)}), 1)


def test_an_ordinary_copy_names_the_audit_trail_only_in_its_json(orders, online, serve):
    for flags, is_mentioned in (("", True), ("--only orders-value", False)):
        done = orders(f"import --from {online.url} --url {serve().url} {flags} --json")
        assert "audit events" not in done.stderr and ("audit events" in said(done)) == is_mentioned


def test_push_names_the_subjects_of_other_projects_only_on_request(orders, tmp_path):
    for name in "abc":
        said(orders(f"register {name} 1.avsc"))
    write(tmp_path, {"registrar.toml": 'roots = ["own"]', "own/a.avsc": record("Own")})
    assert "which stay" not in said(orders("push")) and "which stay: a, b, c, orders-value" in said(orders("push --verbose"))
