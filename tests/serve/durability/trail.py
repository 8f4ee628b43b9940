"""The audit events of the kill test: a request has one if it has changed something, and none otherwise."""
from collections import Counter


class Trail:
    """How many events each request may have, by its id."""

    def __init__(self):
        self.counts = {}

    def note(self, step, has_changed, is_answered):
        """Setting the level that a subject has is a write, too, but no read shows whether it was made."""
        if has_changed or step.method != "PUT":
            self.counts[step.request_id] = {step.events * has_changed}
        else:
            self.counts[step.request_id] = {1} if is_answered else {0, 1}

    def problems(self, wire, shared):
        """`shared` has subject, version and id of the versions that several clients have raced for."""
        all_events = events(wire, "?limit=1000")
        found = Counter(event["requestId"] for event in all_events)
        wrong = ["request %s has %d events" % (name, found[name])
                 for name in {*found, *self.counts} if found[name] not in self.counts.get(name, {1})]
        subjects = {subject for subject, _, _ in shared}
        if sorted((e["subject"], e["version"], e["id"]) for e in all_events if e["subject"] in subjects) != sorted(shared):
            wrong.append("the shared versions do not have one event each")
        return wrong


def events(wire, query):
    answer = wire.get("/x/audit" + query)
    link = answer.headers.get("link")
    return answer.json + (events(wire, link[1:link.index(">")]) if link else [])
