"""Builds the manual as a site with search, and fails on a broken link. The first run installs the pinned mdBook with micromamba."""
import argparse
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import pages
import site_links

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
TARGET = Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")).resolve()


def write_book(root: Path, book: Path) -> None:
    """Writes mdBook's sources. It leaves the unchanged files alone, because each write makes a preview reload."""
    for name, content in pages.sources(root, pages.read_files(root)).items():
        path = book / "src" / name
        if not path.exists() or path.read_bytes() != content:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(content)


def preview(mdbook: Path, root: Path, book: Path, port: int) -> int:
    with subprocess.Popen([mdbook, "serve", book, "--hostname", "127.0.0.1", "--port", str(port)]) as server:
        try:
            while server.poll() is None:
                time.sleep(1)
                write_book(root, book)
        except KeyboardInterrupt:
            return 0
        finally:
            server.terminate()
        return server.returncode


def build(mdbook: Path, root: Path, book: Path, site: Path) -> int:
    if subprocess.run([mdbook, "build", book, "--dest-dir", site]).returncode != 0:
        return 1

    unlisted = [name for name in pages.unlisted(pages.read_files(root)) if name.startswith("docs/")]
    problems = [f"{name}: {pages.CONTENTS} does not list it" for name in unlisted] + site_links.problems(site)
    print(*problems, f"{site / 'index.html'} is built; problems: {len(problems)}", sep="\n")
    return int(bool(problems))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--preview", action="store_true", help="serve the site, and rebuild it after each edit, until Ctrl-C")
    parser.add_argument("--port", type=int, default=3000, help="the port of the preview on 127.0.0.1 (default: 3000)")
    parser.add_argument("--site", type=Path, default=TARGET / "manual", help="the folder to replace with the site (default: target/manual)")
    parser.add_argument("--root", type=Path, default=ROOT, help="the folder that has docs/ (default: this clone)")
    parser.add_argument("--mdbook", dest="program", type=Path, help="an mdBook that you have installed yourself")
    options = parser.parse_args()

    # mdBook empties the folder that it builds into.
    if any(options.site.glob("*")) and not (options.site / "toc.html").exists():
        parser.error(f"{options.site} has files that are no site of mdBook; name a new folder")

    if not options.program:
        environment = os.environ | {"CARGO_TARGET_DIR": str(TARGET)}
        if subprocess.run([sys.executable, "-m", "runner.tools", "mdbook"], cwd=ROOT / "tests", env=environment).returncode != 0:
            parser.error("mdBook is not installed; install micromamba, or name your own mdBook 0.5 with --mdbook")
    mdbook = options.program or TARGET / "mdbook/bin/mdbook"

    with tempfile.TemporaryDirectory() as folder:
        book = Path(folder)
        shutil.copy(HERE / "book.toml", book)
        write_book(options.root, book)
        if options.preview:
            return preview(mdbook, options.root, book, options.port)
        return build(mdbook, options.root, book, options.site.resolve())


if __name__ == "__main__":
    sys.exit(main())
