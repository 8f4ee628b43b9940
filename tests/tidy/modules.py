"""Which files of a crate use which: circles among them are found from `use` lines and paths in the code.

A file that only declares modules and re-exports their items is looked through: a use of `crate::Item` is a use of the file
that defines the item. Test modules do not count.
"""
import re

from rust_source import code_of

USE = re.compile(r"\b(pub(?:\([^)]*\))?\s+)?use\s+([^;]+);")
PATH = re.compile(r"\b([A-Za-z_]\w*(?:::\w+)+)")


def modules(source):
    """The files below a folder by the module each one is."""
    found = {}
    for file in sorted(source.rglob("*.rs")):
        parts = list(file.relative_to(source).with_suffix("").parts)
        found[tuple(parts[:-1] if parts[-1] in ("mod", "lib") else parts)] = file
    return found


def paths_of(tree):
    """The paths that a `use` tree names, each with the name it gets."""
    match = re.fullmatch(r"(.*?)\{(.*)\}", tree.strip(), re.S)
    if not match:
        path, _, alias = tree.strip().partition(" as ")
        parts = re.sub(r"::self$", "", path.strip()).split("::")
        return [(parts, alias.strip() or parts[-1])]
    depth, item, found = 0, "", []
    for character in match[2] + ",":
        depth += {"{": 1, "}": -1}.get(character, 0)
        if character == "," and depth == 0:
            found += paths_of(match[1] + item.strip()) if item.strip() else []
            item = ""
        else:
            item += character
    return found


class Crate:
    def __init__(self, source):
        self.files = modules(source)
        self.codes = {module: code_of(file.read_text(encoding="utf-8")) for module, file in self.files.items()}
        self.exports = {}
        for module, code in self.codes.items():
            self.exports[module] = {name: path for public, tree in USE.findall(code) if public for path, name in paths_of(tree)}

    def resolve(self, at, path):
        """The module that a path written in the module `at` leads to; None for another crate."""
        rest = list(path)
        if rest[0] == "crate":
            here, rest = (), rest[1:]
        elif rest[0] in ("self", "super"):
            here = at
            while rest and rest[0] in ("self", "super"):
                here = here[:-1] if rest.pop(0) == "super" else here
        elif at + (rest[0],) in self.files:
            here = at
        else:
            return None
        for name in rest:
            if here + (name,) in self.files:
                here += (name,)
                continue
            exported = self.exports[here].get(name)
            return (exported and self.resolve(here, exported)) or here
        return here

    def uses(self, module):
        code = self.codes[module]
        written = [path for _, tree in USE.findall(code) for path, _ in paths_of(tree)]
        body = re.sub(r"\bpub\([^)]*\)", "", USE.sub("", code))
        written += [path.split("::") for path in PATH.findall(body)]
        return {self.resolve(module, path) for path in written} - {None, module}


def circles(source):
    """The circles of files, each as a list of names."""
    crate = Crate(source)
    edges = {module: crate.uses(module) for module in crate.files}
    return [[crate.files[module].relative_to(source).as_posix() for module in circle] for circle in circles_in(edges)]


def folder_circles(source, split=()):
    """The circles that span folders, each as a list of uses: "a/x.rs uses b/y.rs".

    Each module at the top counts as one folder. So does each folder inside one that `split` names.
    """
    crate = Crate(source)

    def folder(module):
        return module[:2] if module[0] in split and source.joinpath(*module[:2], "mod.rs").exists() else module[:1]

    def name(module):
        return crate.files[module].relative_to(source).as_posix()

    edges = {}
    # The root of the crate only re-exports, and tests may use anything.
    for module in sorted(module for module in crate.files if module and "tests" not in module):
        for used in sorted(crate.uses(module) - {()}):
            if folder(used) != folder(module):
                edges.setdefault(folder(module), {}).setdefault(folder(used), "%s uses %s" % (name(module), name(used)))
    found = circles_in({user: set(used) for user, used in edges.items()})
    return [[edges[user][used] for user, used in zip(circle, circle[1:] + circle[:1])] for circle in found]


def circles_in(edges):
    """The circles of a graph. Nodes without uses are removed until only circles are left."""
    found = []
    while edges:
        ends = {module for module, used in edges.items() if not used & edges.keys()}
        if ends:
            edges = {module: used for module, used in edges.items() if module not in ends}
            continue
        at, way = next(iter(sorted(edges))), []
        while at not in way:
            way.append(at)
            at = min(edges[at] & edges.keys())
        circle = way[way.index(at):]
        found.append(circle)
        edges = {module: used for module, used in edges.items() if module not in circle}
    return found
