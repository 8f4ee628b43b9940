"""Associations of topics, for the tests of what an import leaves behind."""



def associate(registry, topic, **one):
    registry.must("POST", "/associations", {"resourceName": topic, "resourceNamespace": "n", "resourceId": topic, "associations": [one]})


def associated(registry):
    return {one["resourceId"]: one["subject"] for one in registry.must("GET", "/associations")}
