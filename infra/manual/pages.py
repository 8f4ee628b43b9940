"""Makes mdBook's sources from pages that are written for GitHub.

The headings of docs/README.md become the parts of the site, and its links give the order of the pages. A file outside docs/ that a page
links to, such as the changelog or an example, goes into the site's folder `repository`.
"""
import posixpath
import re
from pathlib import Path

CONTENTS = "docs/README.md"
# Code is matched too, so that a link inside it is left alone.
CODE_OR_LINK = re.compile(
    r"^ *```.*?^ *```|`[^`\n]*`|\[(?P<label>[^\]`]*(?:`[^`]*`[^\]`]*)*)\]\((?P<path>[^)#:\s]+)(?P<anchor>#[^)\s]*)?\)", re.S | re.M)
# GitHub shows a picture smaller only in this form.
SIZED_PICTURE = re.compile(rb'<img src="([^"]*)" width="\d+" alt="([^"]*)">')
COMMENT = re.compile(r"^<!-- .* -->$", re.M)


def site_path(name: str) -> str:
    """Returns the place in the site of a file of the repository. Source files get the suffix .txt, so that a browser shows them."""
    name = re.sub(r"(^|/)README\.md$", r"\1index.md", name)
    if name.startswith("docs/"):
        return name.removeprefix("docs/")
    return f"repository/{name}" if name.endswith(".md") else f"repository/{name}.txt"


def links_in(text: str) -> list[re.Match[str]]:
    return [found for found in CODE_OR_LINK.finditer(text) if found["path"]]


def target_of(page: str, link: re.Match[str]) -> str:
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), link["path"]))


def read_files(root: Path) -> dict[str, bytes]:
    """Reads the pages below docs/, and every file that a chain of links from them reaches."""
    files: dict[str, bytes] = {}
    waiting = [page.relative_to(root).as_posix() for page in root.glob("docs/**/*.md")]
    while waiting:
        name = waiting.pop()
        if name in files or name.startswith(("../", "/")) or not (root / name).is_file():
            continue

        files[name] = (root / name).read_bytes()
        if name.endswith(".md"):
            files[name] = SIZED_PICTURE.sub(rb"![\2](\1)", files[name])
            waiting += [target_of(name, link) for link in links_in(files[name].decode())]
    return files


def parts_of(contents: str) -> dict[str, list[str]]:
    """Returns the pages under each heading of the contents. A page stands where the contents first link to the whole of it."""
    parts: dict[str, list[str]] = {}
    seen = {CONTENTS}
    for section in contents.split("\n## ")[1:]:
        pages = parts.setdefault(section.partition("\n")[0], [])
        for link in links_in(section):
            name = target_of(CONTENTS, link)
            if name.endswith(".md") and not link["anchor"] and name not in seen:
                seen.add(name)
                pages.append(name)
    return parts


def unlisted(files: dict[str, bytes]) -> list[str]:
    """Returns the pages that the contents do not list."""
    listed = {CONTENTS}.union(*parts_of(files[CONTENTS].decode()).values())
    return sorted(name for name in files if name.endswith(".md") and name not in listed)


def summary(files: dict[str, bytes]) -> str:
    """Returns mdBook's table of contents, in which each page has the title of its first line."""
    lines = [f"[Contents]({site_path(CONTENTS)})"]
    for heading, pages in (parts_of(files[CONTENTS].decode()) | {"Further pages": unlisted(files)}).items():
        lines += ["", f"# {heading}", ""]
        for name in pages:
            if name in files:
                title = files[name].decode().splitlines()[0].removeprefix("# ")
                lines.append(f"- [{title}]({site_path(name)})")
    return "\n".join(lines) + "\n"


def for_the_site(root: Path, page: str, text: str) -> str:
    """Points each link of a page to its target's place in the site, and drops the steps for the tests. A link to a folder becomes text."""
    def relinked(link: re.Match[str]) -> str:
        if not link["path"]:
            return link[0]

        target = target_of(page, link)
        if (root / target).is_dir():
            return link["label"]
        path = posixpath.relpath(site_path(target), posixpath.dirname(site_path(page)) or ".")
        return f"[{link['label']}]({path}{link['anchor'] or ''})"

    return CODE_OR_LINK.sub(relinked, COMMENT.sub("", text))


def sources(root: Path, files: dict[str, bytes]) -> dict[str, bytes]:
    """Returns the content of each file of mdBook's source folder."""
    made = {"SUMMARY.md": summary(files).encode()}
    for name, content in files.items():
        made[site_path(name)] = for_the_site(root, name, content.decode()).encode() if name.endswith(".md") else content
    return made
