"""Tests the `registrar` commands that README and docs show outside of ```console blocks.

The program must know each command and its flags. The commands for a data folder are also run; `ministack/start.py` runs those for a table.
`tests/serve/access/commands.py` runs the session of docs/security/authentication.md.
"""
import re
import shlex
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from docs.sessions import BLOCK, play
from serve.process import ROOT, binary

FENCED = re.compile(r"^ *```\w*\n(.*?)^ *```", re.S | re.M)
INLINE = re.compile(r"`(?:target/release/)?registrar ([a-z][^`]*)`")
IN_BLOCK = re.compile(r"(?:^|; |release/)(?:\w+=(?:'[^']*'|\S+) )*(?:registrar|cargo run --release --) ([a-z][^>&|#\n]*)", re.M)
FOR_A_FOLDER = re.compile(r"serve( --in-memory| --help| --data \S+)?|upgrade( --data \S+)?|backup --data \S+ \S+")


def mentions():
    for page in [ROOT / "README.md", *(ROOT / "docs").rglob("*.md")]:
        text = BLOCK.sub("", page.read_text()).replace("\\\n", " ")
        for found in INLINE.findall(FENCED.sub("", text)) + IN_BLOCK.findall("".join(FENCED.findall(text))):
            yield " ".join(found.split())


def is_known(command):
    words = re.match(r"([a-z]+( |$))*", command)[0].split()
    done = subprocess.run([binary(), *words, "--help"], capture_output=True, text=True)
    flags = {word.split("=")[0] for word in shlex.split(command) if word.startswith("--")}
    return done.returncode == 0 and flags <= set(re.findall(r"--[\w-]+", done.stdout))


def runs(command):
    command = "registrar " + re.sub(r"--data \S+", "--data registrar-data", command)
    prepare = "registrar keys create --data registrar-data --principal ann"
    if " serve" in command and "--help" not in command:
        return "listening" in play([command + " &"])[0]
    return "[exit " not in play([prepare, command])[1]


def main():
    commands = sorted(set(mentions()))
    runnable = list(filter(FOR_A_FOLDER.fullmatch, commands))
    wrong = [one for one in commands if not is_known(one)] + [one for one in runnable if not runs(one)]
    for command in wrong:
        print("fails: registrar " + command)
    print("mentions: %d commands, %d of them run, %d failed" % (len(commands), len(runnable), len(wrong)))
    return 0 if runnable and not wrong else 1


if __name__ == "__main__":
    sys.exit(main())
