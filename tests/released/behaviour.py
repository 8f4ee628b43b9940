"""Configurations at every scope, and what each of them does to a registration.

A trial changes its subject. So each stage of an upgrade has subjects of its own, which the last release has configured alike.
"""
import json

from support.inheritance import GLOBAL, TOP, rule_set
from support.registry import quoted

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


def item(kind, notes="ab", **properties):
    field = {"name": "size", "type": kind, **dict.fromkeys(notes, "note")}
    schema = json.dumps({"type": "record", "name": "Item", "fields": [field]})
    return {"schema": schema} | ({"metadata": {"properties": properties}} if properties else {})


TRIALS = {
    "a restarted producer": item("long"),
    "another spelling": item("long", notes="ba"),
    "only forward": item("int"),
    "only backward": item("double"),
    "a reserved field": item("long", **{"confluent:reserved": "size"}),
    "another major version": item("boolean", major="2"),
}


def configure(registry):
    def configure_subjects(configs):
        for name in (f"{context}{kind}-{stage}" for context in CONTEXTS for kind in configs for stage in STAGES):
            registry.do("PUT", f"/config/{quoted(name)}", configs[name.rpartition(":")[2].partition("-")[0]])

    configure_subjects(OWN_BEFORE_THE_WIDER_SCOPES)
    for scope, config in WIDER_SCOPES.items():
        registry.do("PUT", "/config" if scope == TOP else f"/config/{scope}", config)
    configure_subjects(OWN_AFTER_THE_WIDER_SCOPES)
    for name in (f"{context}{kind}-{stage}" for context in CONTEXTS for kind in KINDS for stage in STAGES):
        registry.do("POST", f"/subjects/{quoted(name)}/versions", item("long"))


def options(registry):
    scopes = [*WIDER_SCOPES, *(f"{subject}-{STAGES[-1]}" for subject in SUBJECTS)]
    return {scope: registry.get(f"/config/{quoted(scope)}?defaultToGlobal=true") for scope in scopes}


def outcome(registry, subject, body):
    """Returns the error code of a registration, or its version with the id, the metadata and the rules."""
    status, answer = registry.ask("POST", f"/subjects/{quoted(subject)}/versions", body)
    return {name: answer.get(name) for name in (("id", "version", "metadata", "ruleSet") if status == 200 else ("error_code",))}


def outcomes(registry, stage):
    found = {(subject, trial): outcome(registry, f"{subject}-{stage}", body) for subject in SUBJECTS for trial, body in TRIALS.items()}
    for trial in TRIALS:
        assert len({found[subject, trial].get("version") for subject in SUBJECTS}) > 1 or trial == "a restarted producer", trial
    return found
