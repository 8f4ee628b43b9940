"""After `pull` has edited a `registrar.toml` with environments, each environment can still be pushed."""
import json
import re

import pytest

from support.schema_trees import record, said, write

RULE = 'files = "trip.avsc"\nsubjects = ["trips", "retries"]\n'
NEWER = json.dumps(record("Trip") | {"fields": [{"name": "stops", "type": "int", "default": 0}]})


@pytest.mark.parametrize("sections", [["environments.live."], ["environments.live.", "", "environments.dev."]])
def test_a_subject_that_differs_leaves_the_lists_of_environments(online, tmp_path, sections):
    project = "".join(f"[[{section}subjects]]\n{RULE}" for section in sections)
    write(tmp_path, {"trip.avsc": record("Trip"), "registrar.toml": project})
    said(online("push", "--env", "live"))
    said(online("register", "retries", "-", "--type=avro", input=NEWER))

    said(online("pull", "*", "--env", "live", "--replace"))
    assert (tmp_path / "registrar.toml").read_text().startswith(project.replace(', "retries"', ""))
    assert "changes: 0, unchanged: 2, refused: 0" in said(online("push", "--env", "live"))


def test_a_new_entry_follows_the_context_of_each_environment(online, tmp_path):
    project = f'[[subjects]]\n{RULE}[environments.live]\ncontext = "live"\n[environments.dev]\ncontext = "dev"\n'
    write(tmp_path, {"trip.avsc": record("Trip"), "registrar.toml": project})
    said(online("push", "--env", "live"))
    for subject in ":.live:retries", ":.live:tours":
        said(online("register", subject, "-", "--type=avro", input=NEWER))

    said(online("pull", "*", "--env", "live", "--replace"))
    assert "changes: 0, unchanged: 3, refused: 0" in said(online("push", "--env", "live"))
    plan = said(online("push", "--env", "dev", "--dry-run"))
    assert ":.dev:retries: create" in plan and ":.dev:tours: create" in plan and ":.live:" not in plan


@pytest.mark.parametrize("subject, in_dev", [(":.live:tours", ":.dev:tours: create"), (":.partner:tours", "changes: 0, unchanged: 1")])
def test_an_advised_entry_follows_the_context_of_each_environment(online, tmp_path, subject, in_dev):
    project = 'context = "live"\n[environments.dev]\ncontext = "dev"\n'
    write(tmp_path, {"registrar.toml": project})
    said(online("register", subject, "-", "--type=avro", input=NEWER))

    pulled = online("pull", subject, "--to", "schemas")
    advised = re.search(r"give it a rule with `(subjects = .*)`", pulled.stderr)[1]
    write(tmp_path, {"registrar.toml": f'{project}[[subjects]]\nfiles = "schemas/*.avsc"\n{advised}\n'})

    assert "changes: 0, unchanged: 1, refused: 0" in said(online("push"))
    assert in_dev in said(online("push", "--env", "dev", "--dry-run"))
