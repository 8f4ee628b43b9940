"""The remedies that an import, an exporter and a served backup print are followed, and work."""
import re
import shlex

import pytest

from serve.stub import forward
from support.registry import Registry, until
from support.schema_trees import said


def follow(registrar, text, beginning, *flags):
    """Runs each printed command that has this beginning."""
    commands = re.findall(f": registrar ({beginning} .*)", text)
    assert commands, text
    for command in commands:
        said(registrar(*shlex.split(command), *flags))


@pytest.mark.parametrize("level", [None, "FORWARD"])
def test_an_import_replaces_a_level_that_the_target_has_as_a_setting(serve, registrar, level):
    source, target = Registry(serve().url), Registry(serve(env={"REGISTRAR_COMPATIBILITY_LEVEL": "FULL"}).url)
    for subject in ("a", ":.team:a"):
        source.register(subject, "int")
    if level:
        source.do("PUT", "/config", {"compatibility": level})
    command = ("import", "--from", source.url, "--url", target.url)

    follow(registrar, said(registrar(*command), 3), "config")
    assert "clients can switch" in said(registrar(*command))
    for subject in ("a", ":.team:a"):
        assert target.get(f"/config/{subject}?defaultToGlobal=true") == source.get(f"/config/{subject}?defaultToGlobal=true")
    said(registrar(*command))


@pytest.mark.parametrize("keeps_subject", [False, True])
def test_a_content_rule_that_a_leftover_subject_blocks_is_copied_or_said_to_be_missing(serve, registrar, keeps_subject):
    source, target = Registry(serve().url), Registry(serve().url)
    for registry, subject in [(source, "a"), (target, "leftover")]:
        registry.register(subject, "int")
    said(registrar("rules", "add", "--preset", "evolution-lint", "--url", source.url))
    command = ("import", "--from", source.url, "--url", target.url)
    refusal = said(registrar(*command), 3)

    if keeps_subject:
        flags = re.search("add: (--keep-config .*)", refusal)[1].split()
        assert "clients can switch, but the source's content rules are not copied" in said(registrar(*command, *flags))
    else:
        follow(registrar, refusal, "delete", "--yes")
        assert said(registrar(*command)).rstrip().endswith("clients can switch")
    assert len(target.get("/config/validation/rules")) == (0 if keeps_subject else 1)


def test_an_exporter_names_the_setting_for_its_ca_certificates(serve, stub, tls, tmp_path):
    certificate, context = tls
    target = Registry(serve().url)
    front = stub(lambda request: forward(target.url, request), context)
    settings = {"REGISTRAR_EXPORTER_DESTINATIONS": front.url}

    server = serve("--data", tmp_path / "data", env=settings)
    source = Registry(server.url)
    source.register("a", "int")
    source.export(front.url)
    until(lambda: "certificate" in source.status().get("trace", ""), source.status)
    setting = re.search(r"; (\S+) names the CA certificates", source.status()["trace"])[1]
    server.stop()

    source = Registry(serve("--data", tmp_path / "data", env=settings | {setting: str(certificate)}).url)
    source.ask("PUT", "/exporters/copy/resume")
    until(lambda: target.get("/subjects") == ["a"], source.status)


def test_a_write_to_a_served_backup_does_not_blame_the_disk(serve, registrar, tmp_path):
    Registry(serve("--data", tmp_path / "data").url).register("a", "int")
    said(registrar("backup", "--data", "data", "copy"))
    with (tmp_path / "log").open("wb") as log:
        backup = Registry(serve("--data", tmp_path / "copy", log=log).url)
        status, answer = backup.ask("POST", "/subjects/b/versions", {"schema": '"long"'})

    until(lambda: "because it is a backup" in (tmp_path / "log").read_text())
    assert status == 500 and "registrar restore" in answer["message"] and "disk" not in (tmp_path / "log").read_text()
