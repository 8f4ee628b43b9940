"""Links lead somewhere: those of Markdown pages, and the paths below docs/ that help, messages and comments name.

Outside a page, a section is named by its anchor (`docs/operate/aws.md#deploy-a-stack`), or by its heading in quotes after a comma.
"""

import posixpath
import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from urllib.parse import unquote

Reader = Callable[[str], str | None]

# These files hold examples of dead links, and arbitrary bytes.
EXEMPT = ("tests/tidy/test_links.py", "tests/fuzz/corpus/")

FENCED = re.compile(r"^ *```.*?^ *```", re.S | re.M)
CODE = re.compile(r"`[^`\n]*`")
HEADING = re.compile(r"^#+ (.*)", re.M)
LINK = re.compile(r"\]\(\s*<?([^)\s>]+)|^ *\[[^\]\n]+\]: +(\S+)", re.M)
EXTERNAL = re.compile(r"[a-z][a-z+.-]*:")
# A path may begin with `../`, as in `include_str!`, but not with another folder or a host.
MENTION = re.compile(
    r"(?:(?<![\w/.-])|(?<=\.\./))(?P<path>docs/[\w./-]*[\w/])(?![\w./-]*[*{<%$])"
    r"(?:#(?P<anchor>[\w-]+)|`?,\s+(?:(?://[/!]?|#)\s*)?\"(?P<heading>[A-Z`][^\"]*)\")?"
)


def blanked(pattern: re.Pattern[str], text: str) -> str:
    """Removes the matches, and keeps the numbers of the lines."""
    return pattern.sub(lambda found: "\n" * found[0].count("\n"), text)


def anchor_of(heading: str) -> str:
    """The anchor that GitHub gives a heading."""
    words = re.sub(r"\]\([^)]*\)", "", heading).strip().lower()
    return re.sub(r"[^\w -]", "", words).replace(" ", "-")


def anchors(page: str) -> set[str]:
    """The second heading with one text has the suffix -1."""
    counts = Counter(map(anchor_of, HEADING.findall(blanked(FENCED, page))))
    return {f"{anchor}-{number}" if number else anchor for anchor, count in counts.items() for number in range(count)}


def links(name: str, page: str) -> Iterator[tuple[int, str, str]]:
    """Line, path from the top of the repository, and anchor of each link."""
    prose = blanked(CODE, blanked(FENCED, page))
    for found in LINK.finditer(prose):
        target = found[1] or found[2]
        if not EXTERNAL.match(target):
            path, _, anchor = unquote(target).partition("#")
            yield line_of(prose, found), posixpath.join(posixpath.dirname(name), path) if path else name, anchor


def mentions(text: str) -> Iterator[tuple[int, str, str]]:
    """Line, path and anchor of each path below docs/."""
    for found in MENTION.finditer(text):
        heading = re.sub(r"\s*\n\s*(?://[/!]?|#)?\s*", " ", found["heading"] or "")
        yield line_of(text, found), found["path"], found["anchor"] or anchor_of(heading)


def line_of(text: str, found: re.Match[str]) -> int:
    return text.count("\n", 0, found.start()) + 1


def check(files: Iterable[str], text_of: Reader) -> list[tuple[str, str]]:
    """All problems, as pairs of a place and a text. Only `files` count as targets, since a clone has no others."""
    names = set(files)
    folders = {name[: slash.start()] for name in names for slash in re.finditer("/", name)} | {"."}
    problems = set()
    for name in names:
        text = None if name.startswith(EXEMPT) else text_of(name)
        if text is None:
            continue
        targets = [*links(name, text), *mentions(LINK.sub("", text))] if name.endswith(".md") else mentions(text)
        for line, written, anchor in targets:
            path = posixpath.normpath(written)
            if path not in names and path not in folders:
                problems.add((f"{name}:{line}", f"{path} does not exist"))
            elif anchor and path.endswith(".md") and anchor not in anchors(text_of(path) or ""):
                problems.add((f"{name}:{line}", f"{path} has no section #{anchor}"))
    return sorted(problems)


def unlisted(files: Iterable[str], text_of: Reader) -> list[tuple[str, str]]:
    """The pages below docs/ that no chain of links from the README reaches."""
    pages = {name for name in files if name.endswith(".md")}
    reached, waiting = set(), ["README.md"]
    while waiting:
        name = waiting.pop()
        if name in pages and name not in reached:
            reached.add(name)
            waiting += [posixpath.normpath(path) for _, path, _ in links(name, text_of(name) or "")]
    return [(name, "no link leads here; add one to docs/README.md") for name in sorted(pages - reached) if name.startswith("docs/")]
