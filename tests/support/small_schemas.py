"""Small schemas in each language, for the tests of `accept` entries."""



def decimal(scale):
    return {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": scale}


def proto(*lines):
    return "\n".join(['syntax = "proto3";', "package depot;", *lines])


def record(name, **fields):
    return {"type": "record", "name": name, "fields": [{"name": field, "type": kind} for field, kind in fields.items()]}


def closed(**properties):
    return {"type": "object", "additionalProperties": False, "properties": properties}
