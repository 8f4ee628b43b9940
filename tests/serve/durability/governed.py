"""Subjects of the kill test with drafts, states of versions, undeletes and DEKs.

A state is `(versions, extras)`, so that it is compared as those of `owned.py` are.
"""
import base64
from typing import NamedTuple

from owned import Owned, Step

from serve.http_client import segment

KEK = "/dek-registry/v1/keks/kek"
STATES = ("ENABLED", "DEPRECATED", "DISABLED")
MOST_DRAFTS = 5


class Extras(NamedTuple):
    """Each by its number: the texts of drafts, the states of versions that are not enabled, and `(material, live)` of DEKs."""

    drafts: dict
    states: dict
    deks: dict


def without(entries, number):
    return {other: value for other, value in entries.items() if other != number}


class Governed(Owned):
    """A subject of one client that gets its versions through drafts."""

    def __init__(self, name):
        super().__init__(name, "governed")
        self.state, self.last_draft = ({}, Extras({}, {}, {})), 0
        self.dek_path = f"{KEK}/deks/{segment(name)}"

    def step(self, dice):
        versions, extras = self.state
        live = [number for number, (_, _, lives) in versions.items() if lives]
        live_deks = [number for number, (_, lives) in extras.deks.items() if lives]
        dead_deks = [number for number in extras.deks if number not in live_deks]
        choices = [
            (self.draft, [None] * (len(extras.drafts) < MOST_DRAFTS)),
            (self.draft, [None] * (len(extras.drafts) < MOST_DRAFTS)),
            (self.approve, list(extras.drafts)),
            (self.discard, list(extras.drafts)[1:]),
            (lambda number: self.change_state(number, dice), live),
            (self.soft, [number for number in live if number not in extras.states]),
            (self.undelete, [number for number in versions if number not in live]),
            (self.create_dek, [max(extras.deks, default=0) + 1]),
            (lambda number: self.set_dek("DELETE", number, "", False), live_deks),
            (lambda number: self.set_dek("POST", number, "/undelete", True), dead_deks),
            (self.purge_dek, dead_deks),
        ]
        make, numbers = dice.choice([choice for choice in choices if choice[1]])
        return make(dice.choice(numbers))

    def change(self, method, path, body=None, versions=None, expect=lambda _: True, **extras):
        return Step(method, path, body, (versions or self.state[0], self.state[1]._replace(**extras)), expect)

    def draft(self, _):
        text, number = self.text(), self.last_draft + 1
        return self.change("POST", self.path + "/drafts", {"schema": text}, expect=lambda got: got["draft"] == number,
                           drafts={**self.state[1].drafts, number: text})

    def discard(self, number):
        return self.change("DELETE", f"{self.path}/drafts/{number}", drafts=without(self.state[1].drafts, number))

    def approve(self, number):
        versions, extras = self.state
        version = max(versions, default=0) + 1
        step = self.change("POST", f"{self.path}/drafts/{number}/approve", expect=lambda got: got["version"] == version,
                           versions={**versions, version: (None, extras.drafts[number], True)}, drafts=without(extras.drafts, number))
        # One for the version and one for the draft.
        step.events = 2
        return step

    def change_state(self, number, dice):
        states = self.state[1].states
        state = dice.choice([state for state in STATES if state != states.get(number, "ENABLED")])
        after = without(states, number) if state == "ENABLED" else {**states, number: state}
        return self.change("POST", f"{self.path}/versions/{number}/{state.lower()[:-1]}", states=after)

    def undelete(self, number):
        versions = self.state[0]
        return self.change("POST", f"{self.path}/versions/{number}/undelete", versions={**versions, number: (*versions[number][:2], True)})

    def create_dek(self, number):
        material = base64.b64encode(self.text().encode()).decode()
        return self.change("POST", self.dek_path, {"version": number, "encryptedKeyMaterial": material},
                           deks={**self.state[1].deks, number: (material, True)})

    def set_dek(self, method, number, action, lives):
        deks = self.state[1].deks
        return self.change(method, f"{self.dek_path}/versions/{number}{action}", deks={**deks, number: (deks[number][0], lives)})

    def purge_dek(self, number):
        return self.change("DELETE", f"{self.dek_path}/versions/{number}?permanent=true", deks=without(self.state[1].deks, number))

    @property
    def state(self):
        return self.known_state

    @state.setter
    def state(self, state):
        """The number of a draft is not given again, also after the draft is gone."""
        self.known_state = state
        self.last_draft = max([getattr(self, "last_draft", 0), *getattr(state[1], "drafts", ())])

    def observed(self, client):
        def found(path, otherwise):
            answer = client.get(path)
            assert answer.status in (200, 404), (path, answer)
            return answer.json if answer.status == 200 else otherwise

        summary = found(self.path + "?deleted=true", {})
        versions = {}
        for number in summary.get("versions", []) + summary.get("deletedVersions", []):
            row = client.get(f"{self.path}/versions/{number}?deleted=true").json
            versions[number] = (row["id"], row["schema"], number in summary["versions"])
        states = {number: state for state in STATES[1:] for number in summary.get(state.lower() + "Versions", [])}
        drafts = {entry["draft"]: client.get(f"{self.path}/drafts/{entry['draft']}").json["schema"]
                  for entry in found(self.path + "/drafts", [])}
        live = found(self.dek_path + "/versions", [])
        deks = {number: (client.get(f"{self.dek_path}/versions/{number}?deleted=true").json["encryptedKeyMaterial"], number in live)
                for number in found(self.dek_path + "/versions?deleted=true", [])}
        return versions, Extras(drafts, states, deks)
