"""Compares the responses of a release with those of this tree."""
# The last use of a key and the time of the counts change by reading. An import gives new times, and new guids to associations.
VARIES = {"lastUsed", "asOf"}
# An import of a file also leaves a gap above its highest id.
VARIES_AFTER_IMPORT = VARIES | {"maxId", "ts", "since", "createTs", "updateTs"}


def differences(old, new, varies, place=""):
    """The places where `new` lacks something of `old`. It may have further members."""
    if isinstance(old, dict) and isinstance(new, dict):
        for name in old.keys() - varies:
            yield from differences(old[name], new.get(name, "<absent>"), varies, f"{place}/{name}")
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for at, pair in enumerate(zip(old, new, strict=True)):
            yield from differences(*pair, varies, f"{place}/{at}")
    elif (type(old), old) != (type(new), new):
        yield f"{place}: {old!r:.200} has become {new!r:.200}"
