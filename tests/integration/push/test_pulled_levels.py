"""`pull` says where a subject's own level belongs, and its advice fits the `registrar.toml` that is there."""
from support.schema_trees import record, said, write

RULE = '[[subjects]]\nfiles = "trip.avsc"\ntopic = "trips"\n'


def test_a_project_takes_the_level_without_init(online, tmp_path):
    write(tmp_path, {"trip.avsc": record("Trip"), "registrar.toml": RULE})
    said(online("push"))
    said(online("config", "trips-value", "--level", "FULL"))

    advice = said(online("pull", "*"))
    assert 'add `level = "FULL"` to their rules in registrar.toml' in advice and "`init`" not in advice
    write(tmp_path, {"registrar.toml": RULE + 'level = "FULL"\n'})
    assert "has the level" not in said(online("pull", "*"))


def test_the_rules_that_pull_writes_wait_for_init(online):
    said(online("register", "trips", "-", "--type=avro", input='{"type": "record", "name": "Trip", "fields": []}'))
    said(online("config", "trips", "--level", "FULL"))

    for flags in ["--to", "team"], [], []:
        assert "once `init` has completed registrar.toml" in said(online("pull", "*", *flags))
