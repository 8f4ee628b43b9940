"""Configurations at every scope, and what each of them does to a registration.

A trial changes its subject. So each stage of an upgrade has subjects of its own, which the last release has configured alike.
"""
import json
from itertools import product

from support.inheritance import GLOBAL, TOP, rule_set

STAGES = ("before", "during", "after")
# Releases up to 0.13.0 copy inherited values into a first configuration, so the order matters.
OWN_BEFORE_THE_WIDER_SCOPES = {"early": {"validateRules": True}}
WIDER_SCOPES = {
    ":.early:": {"validateFields": True},
    GLOBAL: {"compatibility": "FULL", "defaultMetadata": {"properties": {"from": "global"}}},
    TOP: {"compatibility": "BACKWARD", "normalize": True, "compatibilityGroup": "major"},
    ":.late:": {"compatibility": "FORWARD", "overrideRuleSet": rule_set("context")},
}
OWN_AFTER_THE_WIDER_SCOPES = {
    "late": {"validateRules": True},
    "own": {"compatibility": "NONE", "normalize": False, "overrideMetadata": {"properties": {"from": "subject"}}},
}
CONTEXTS = ("", ":.early:", ":.late:", ":.unconfigured:")
KINDS = (*OWN_BEFORE_THE_WIDER_SCOPES, *OWN_AFTER_THE_WIDER_SCOPES, "unconfigured")
# The subjects of the kind `new` do not exist before their trial.
SUBJECTS = [context + kind for context in CONTEXTS for kind in (*KINDS, "new")]


def item(kind, **properties):
    """The option `normalize` sorts the field's last two members."""
    field = {"name": "size", "type": kind, "unit": "mm", "origin": "scale"}
    schema = json.dumps({"type": "record", "name": "Item", "fields": [field]})
    return {"schema": schema} | ({"metadata": {"properties": properties}} if properties else {})


TRIALS = {
    "a restarted producer": item("long"),
    "only forward": item("int"),
    "only backward": item("double"),
    "a reserved field": item("long", **{"confluent:reserved": "size"}),
    "another major version": item("boolean", major="2"),
}


def configure(registry):
    def configure_subjects(configs):
        for context, kind, stage in product(CONTEXTS, configs, STAGES):
            registry.do("PUT", f"/config/{context}{kind}-{stage}", configs[kind])

    configure_subjects(OWN_BEFORE_THE_WIDER_SCOPES)
    for scope, config in WIDER_SCOPES.items():
        registry.do("PUT", "/config" if scope == TOP else f"/config/{scope}", config)
    configure_subjects(OWN_AFTER_THE_WIDER_SCOPES)
    for context, kind, stage in product(CONTEXTS, KINDS, STAGES):
        registry.do("POST", f"/subjects/{context}{kind}-{stage}/versions", item("long"))


def options(registry):
    """Asks only subjects. For a context, 0.13.0 also shows options of the top level that its unconfigured subjects do not get."""
    return {subject: registry.get(f"/config/{subject}-{STAGES[-1]}?defaultToGlobal=true") for subject in SUBJECTS}


def outcome(registry, subject, body):
    """Returns the error code of a registration, or the version that it has stored."""
    status, answer = registry.ask("POST", f"/subjects/{subject}/versions", body)
    return answer if status == 200 else {"error_code": answer["error_code"]}


def outcomes(registry, stage):
    found = {(subject, trial): outcome(registry, f"{subject}-{stage}", body) for subject in SUBJECTS for trial, body in TRIALS.items()}
    # Each option makes a difference.
    assert all(len({found[subject, trial].get("version") for subject in SUBJECTS}) > 1 for trial in list(TRIALS)[1:])
    for member in ("schema", "metadata", "ruleSet"):
        assert len({json.dumps(found[subject, "a restarted producer"].get(member)) for subject in SUBJECTS}) > 1, member
    return found
