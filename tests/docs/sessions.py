"""Runs the ```console blocks of the pages below docs/. The output must be what a page shows.

    sessions.py [PAGE...]            checks
    sessions.py --update [PAGE...]   writes the outputs that differ into the pages

* The blocks of a page run in one bash, in a new folder that is also HOME, with a copy of `files/NAME/` for the page NAME.md.
  If a command names `examples/`, the folder has a copy of that too, like the top of a clone.
* If a page links to the section `#copy-the-shop` or `#start-the-shop` of docs/start/example.md before its first command, the
  commands of that page run first, up to the end of that section.
* A command starts with `$ `, and its further lines with `> `. What a terminal shows follows, then `[exit N]` unless N is 0.
* In the output, `…` stands for any text, also for several lines.
* A command that ends with ` &` runs until the page ends. Its first line on stdout is awaited and shown: `registrar serve &`.
* Each port of 127.0.0.1 is replaced by a free one.
* A line `<!-- test: COMMAND -->` runs a command that readers do not see: a server, a wait, or a check of what the text claims. It must
  succeed, and its output is not compared. A code block on the next line is its input, as after `<!-- test: cat > order.avsc -->`.
  test_hidden_steps.py says what such a command may do.
"""
import contextlib
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from serve.ports import reserved_address
from serve.process import ROOT, binary
from serve.terminal import terminal

BLOCK = re.compile(r"^```console\n(.*?)^```", re.S | re.M)
STEP = re.compile(r"^\$ (.*\n(?:>(?: .*)?\n)*)((?:(?!\$ ).*\n)*)", re.M)
HIDDEN = re.compile(r"^<!-- test: (.*) -->\n(?:```(?!console)\w*\n((?s:.*?))^```)?", re.M)
ADDRESS = re.compile(r"127\.0\.0\.1:[1-9]\d*")
DEFAULT_ADDRESS = "127.0.0.1:8081"
SECONDS = 300
EXAMPLE = ROOT / "docs/start/example.md"
START = re.compile(r"example\.md#(copy|start)-the-shop\)")


def readdressed(text, addresses):
    return ADDRESS.sub(lambda found: addresses.get(found[0], found[0]), text)


def script_of(command):
    if command.endswith(" &"):
        command = 'rm -f "$READY"; mkfifo "$READY"; %s >"$READY" 2>/dev/null & exec {held}<"$READY"; head -n 1 <&$held' % command[:-2]
    return "%s\nprintf '\\036%%d\\036' $?\n" % command


def play(commands, files=None):
    """Returns the output of each command, as a page shows it."""
    script = "".join(map(script_of, commands))
    addresses = {shown: reserved_address() for shown in {DEFAULT_ADDRESS, *ADDRESS.findall(script)}}
    with tempfile.TemporaryDirectory() as outer, tempfile.TemporaryFile("w+") as log:
        work = Path(outer, "work").resolve()
        work.mkdir()
        if files and files.is_dir():
            shutil.copytree(files, work, dirs_exist_ok=True)
        if "examples/" in script:
            shutil.copytree(ROOT / "examples", work / "examples")
        Path(outer, "registrar").symlink_to(os.path.abspath(binary()))
        env = {"PATH": outer + os.pathsep + os.environ["PATH"], "HOME": str(work), "USER": "ann", "LC_ALL": "C.UTF-8",
               "PYTHONPATH": os.environ.get("PYTHONPATH", ""), "READY": outer + "/ready", "REGISTRAR_LISTEN": addresses[DEFAULT_ADDRESS]}
        env |= {"NO_COLOR": "1", "TERM": "dumb", "GIT_PAGER": "cat", "AWS_EC2_METADATA_DISABLED": "true", "TMPDIR": outer}
        with terminal(log.buffer) as screen:
            shell = subprocess.Popen(["bash", "-c", readdressed(script, addresses)], cwd=work, env=env, stdin=subprocess.DEVNULL,
                                     stdout=screen, stderr=screen, start_new_session=True)
            try:
                shell.wait(SECONDS)
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(shell.pid, signal.SIGKILL)
        log.seek(0)
        printed = readdressed(log.read(), {real: shown for shown, real in addresses.items()}).replace(str(work), "~")
    *parts, rest = printed.split("\x1e")
    assert len(parts) == 2 * len(commands), "the shell ended early: " + rest
    return [(output and output.rstrip("\n") + "\n") + ("" if status == "0" else "[exit %s]\n" % status)
            for output, status in zip(parts[::2], parts[1::2])]


def fits(shown, real):
    """A `…` does not hide a failure."""
    pattern = ".*".join(map(re.escape, shown.split("…")))
    return ("[exit " in shown) == ("[exit " in real) and re.fullmatch(pattern, real, re.S)


def command_of(step):
    if step.re is STEP:
        return re.sub(r"\n> ?", "\n", step[1]).rstrip()
    return step[1] if step[2] is None else "%s <<'END_OF_BLOCK'\n%sEND_OF_BLOCK" % (step[1], step[2])


def expected(step):
    """A hidden server that does not start has no exit status, so its first line tells."""
    if step.re is STEP:
        return step[2]
    return "…listening…" if step[1].endswith(" &") else "…"


def steps_of(page):
    text = page.read_text()
    shown = [step for block in BLOCK.finditer(text) for step in STEP.finditer(text, *block.span(1))]
    hidden = list(HIDDEN.finditer(text))
    assert len(hidden) == text.count("<!-- test"), "%s: a hidden command must have a line of its own" % page
    return sorted(shown + hidden, key=re.Match.start)


def start_of(page):
    """The commands that a reader runs first, because the page links to them before its own."""
    steps = steps_of(page)
    link = START.search(page.read_text(), 0, steps[0].start()) if steps else None
    if not link:
        return []
    text = EXAMPLE.read_text()
    end = text.index("\n## ", text.index("## %s the shop" % link[1].capitalize()))
    return [command_of(step) for step in steps_of(EXAMPLE) if step.start() < end]


def check(page, update, before=(), keep=lambda step: True):
    """Returns the number of commands, and of those with another output. The commands `before` run first, and are not compared.
    The page does not start a server that they have started. Only the steps that `keep` accepts are run."""
    text = page.read_text()
    before = [*before, *start_of(page)]
    steps = [step for step in filter(keep, steps_of(page)) if not (command_of(step).endswith(" &") and command_of(step) in before)]
    outputs = play([*before, *map(command_of, steps)], Path(__file__).parent / "files" / page.stem)[len(before):]
    wrong = [(step, real) for step, real in zip(steps, outputs) if not fits(expected(step), real)]
    for step, real in wrong:
        print("%s: $ %s\n--- expected\n%s\n--- as it runs\n%s" % (os.path.relpath(page), step[1].rstrip(), expected(step).rstrip(), real))
    if update:
        assert all(step.re is STEP for step, _ in wrong), "%s is not updated, because a hidden command fails" % page
        for step, real in reversed(wrong):
            text = text[:step.start(2)] + real + text[step.end(2):]
        page.write_text(text)
    return len(steps), len(wrong)


def has_commands(page):
    text = page.read_text()
    return BLOCK.search(text) or HIDDEN.search(text)


def main():
    update = "--update" in sys.argv
    pages = [Path(name) for name in sys.argv[1:] if name != "--update"]
    pages = pages or [page for page in sorted((ROOT / "docs").rglob("*.md")) if has_commands(page)]
    counts = [check(page, update) for page in pages]
    total, wrong = sum(count for count, _ in counts), sum(count for _, count in counts)
    print("sessions: %d commands on %d pages, %d with another output" % (total, len(pages), wrong))
    return 0 if total and (update or not wrong) else 1


if __name__ == "__main__":
    sys.exit(main())
