"""What a command cannot check, or a compatibility check cannot see, is refused or named. Its advice can be followed."""
import json

import pytest

from support.approving import STEPS, Project, entries
from support.small_schemas import closed, decimal, proto, record

CHECK, LINT, DRY_RUN = STEPS


@pytest.mark.parametrize("between", ["string door_code = 3;", "reserved 3;", ""])
def test_a_renamed_message_cannot_reuse_a_number(online, tmp_path, between):
    def files(name, last):
        return {"a.proto": proto(f"message {name} {{ string id = 1; int64 total = 2; {last} }}")}

    project = Project(online, tmp_path, files("Order", "string door_code = 3;"))
    project.write(files("Order", between))
    project.must("register", "a.proto", "a.proto", "--force", "--normalize")
    project.merge()
    project.write(files("Purchase", between))
    project.accept(entries(project.refusal(*DRY_RUN)))
    project.must(*LINT)

    project.write(files("Purchase", "string pickup_note = 3;"))
    assert "evolution-lint" in project.refusal(*DRY_RUN).stdout
    refusal = project.refusal(*LINT)
    assert "Purchase.pickup_note" in refusal.stdout
    project.accept(entries(refusal))
    project.merge()


@pytest.mark.parametrize("place", [lambda kind: kind, lambda kind: {"oneOf": [{"type": "null"}, kind]}, lambda kind: {"items": kind}],
                         ids=["plain", "nullable", "array"])
def test_a_renumbered_enum_of_c_sharp_is_a_loss(online, tmp_path, place):
    def files(names):
        kind = {"type": "integer", "x-enumNames": names.split(), "enum": list(range(len(names.split())))}
        return {"a.json": closed(Kind=place({"$ref": "#/definitions/Kind"})) | {"definitions": {"Kind": kind}}}

    project = Project(online, tmp_path, files("New Paid Sent"))
    project.write(files("Created Paid Sent Held"))
    project.must(*LINT)
    project.merge()

    for names, moved in (("Created Sent Paid Held", "Paid from 1 to 2"), ("Created Sent Paid Lost Held", "Held from 3 to 4"),
                         ("Created Paid Held", "Held from 3 to 2")):
        project.write(files(names))
        assert "in any order" not in project.run(*CHECK).stdout
        for step in (LINT, DRY_RUN):
            assert moved in project.refusal(*step).stdout
        project.accept(entries(project.refusal(*DRY_RUN)))
        project.must(*LINT)


def test_an_empty_submodule_is_named_unless_it_is_excluded(online, tmp_path):
    project = Project(online, tmp_path, {"a.avsc": record("Trip", id="int")})
    (tmp_path / "billing").mkdir()
    project.git("update-index", "--add", "--cacheinfo", f"160000,{'1' * 40},billing")
    for step in STEPS:
        done = project.must(*step, "--format", "github")
        assert "the submodule billing is empty" in done.stderr and "::warning file=billing" in done.stdout
        assert "submodule" not in project.must(*step, "--exclude", "billing").stderr


def test_a_submodule_that_git_refuses_gets_the_reason_of_git(online, tmp_path):
    project = Project(online, tmp_path, {"a.avsc": record("Trip", id="int")})
    project.write({"lib/b.avsc": record("Bill", id="int")})
    for words in (["init"], ["add", "."], ["commit", "-m", "First"]):
        project.git("-C", "lib", *words)
    project.merge()
    project.git("-C", "lib", "config", "core.repositoryformatversion", "99")
    done = project.run(*CHECK)
    assert done.returncode != 0 and "99" in done.stderr and "lacks the commit" not in done.stderr, done.stderr


@pytest.mark.parametrize(("env", "cause"), [({"GIT_TEST_ASSUME_DIFFERENT_OWNER": "1", "GIT_CONFIG_NOSYSTEM": "1"}, "dubious ownership"),
                                            ({"PATH": "/nowhere"}, "not on the PATH")])
def test_ignored_files_are_not_read_in_silence_when_git_fails(online, registrar, tmp_path, env, cause):
    (tmp_path / "a.avsc").write_text('"int"')
    assert "Git" not in registrar(*DRY_RUN, "--url", online.url, env=env).stderr

    Project(online, tmp_path, {".gitignore": "build/", "build/b.avsc": record("Foreign", id="int")})
    done = registrar(*DRY_RUN, "--url", online.url, env=env)
    assert done.returncode == 0 and done.stderr.count("Git ignores") == 1 and cause in done.stderr, done.stderr


def test_the_advice_for_a_removed_field_with_an_unreadable_default_leads_on(online, tmp_path):
    def files(*unions):
        return {"a.avsc": {"type": "record", "name": "A", "fields": [{"name": "note", "type": union, "default": None} for union in unions]}}

    project = Project(online, tmp_path, files(["string", "null"]), 'level = "FULL"')
    project.write(files())
    assert "Keep A.note until all consumers have a version that corrects its default" in project.refusal("push").stdout
    for version in (files(["null", "string"]), files()):
        project.write(version)
        project.must(*LINT)
        project.merge()


def test_forcing_is_not_advised_beside_a_rule_that_cannot_be_forced(online, tmp_path):
    project = Project(online, tmp_path, {"a.avsc": record("Fare", price=decimal(2))})
    project.write({"a.avsc": record("Fare", price=decimal(3)) | {"doc": "token-77"}})
    assert "If this is intended" in project.refusal("validate", "Fare", "a.avsc").stdout
    project.must("rules", "add", "no-secrets", "--type", "Regex", "--config", '{"pattern": "token-[0-9]+"}')
    assert "intended" not in project.refusal("validate", "Fare", "a.avsc").stdout


def test_a_rule_is_not_blamed_for_a_check_that_it_lacks(online, tmp_path):
    def files(kind, rest):
        return {"a.proto": proto("message A {", *(f"{kind} f{n} = {n};" for n in range(1, 26)), rest, "}")}

    project = Project(online, tmp_path, files("int64", "string old = 30; string gone = 31;"))
    project.write(files("int32", "string new = 30;"))
    [step] = json.loads(project.refusal(*DRY_RUN, "--json").stdout)["plan"]
    [renamed] = [finding for finding in step["findings"] + step.get("warnings", []) if finding["path"] == "A.new"]
    assert "evolution-lint" not in json.dumps(renamed)


def test_a_url_with_a_context_hides_no_break_and_no_rule(online, tmp_path):
    (tmp_path / "a.avsc").write_text('"int"')
    (tmp_path / "registrar.toml").write_text('[environments.live]\n[environments.test]\ncontext = "test"\n')
    team = ["--url", f"{online.url}/contexts/.team"]
    for command in (["check", "a.avsc", "--subject", "a"], ["validate", "a", "a.avsc"], DRY_RUN):
        done = online(*command, "--env", "live", *team)
        assert done.returncode == 2 and ":.team:" in done.stderr, done

    online("rules", "add", "--preset", "evolution-lint", "--subject", ":.other:*")
    assert [len(json.loads(online("rules", "list", "--json", *flags).stdout)) for flags in (team, ["--env", "test"])] == [1, 0]
