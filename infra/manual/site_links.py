"""Checks the links of a built site, because mdBook does not."""
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit


class Page(HTMLParser):
    """The anchors of an HTML page, and the URLs that it names, each with its element."""

    def __init__(self, path: Path) -> None:
        super().__init__()
        self.anchors: set[str] = set()
        self.urls: list[tuple[str, str]] = []
        self.feed(path.read_text(encoding="utf-8"))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        for name, value in attrs:
            if value and name == "id":
                self.anchors.add(value)
            elif value and name in ("href", "src") and tag != "base":
                self.urls.append((tag, value))


def problems(site: Path) -> list[str]:
    """Names each link that leads nowhere, and each picture, script or style that a page would load from another host."""
    site = site.resolve()
    pages = {path: Page(path) for path in sorted(site.rglob("*.html"))}
    found = []
    for path, page in pages.items():
        for tag, written in page.urls:
            url = urlsplit(written)
            target = (path.parent / unquote(url.path)).resolve() if url.path else path
            if url.scheme or url.netloc:
                if tag != "a":
                    found.append(f"{path.relative_to(site)}: {written} is loaded from another host")
            elif not (target.is_file() and target.is_relative_to(site)):
                found.append(f"{path.relative_to(site)}: {written} does not exist")
            elif url.fragment and target in pages and unquote(url.fragment) not in pages[target].anchors:
                found.append(f"{path.relative_to(site)}: {written} names no section")
    return found
