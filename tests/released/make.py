"""Writes the archive of a release with that release's own program. Run it in `tests/`:

    .venv/bin/python -m released.make NAME PROGRAM
"""
import json
import os
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

from released import contents, deliveries
from released.archive import BEFORE_0_3, BEFORE_0_6, BEFORE_0_14, FOLDER, Recorder, dump_table, shortened
from released.contents import Call
from serve.paths import ROOT
from serve.process import Serve, clean_env

FIRST = "7d27e7c"
MADE_UP_AWS = {"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "AWS_REGION": "us-east-1", "AWS_EC2_METADATA_DISABLED": "true"}


class Release:
    def __init__(self, name: str, program: str, work: Path, destination: str) -> None:
        self.program, self.out, self.is_first = program, work / "out", name == FIRST
        self.out.mkdir()
        self.key_file = work / "keys"
        self.key_file.write_text(contents.METADATA_KEY)
        self.key_file.chmod(0o600)
        self.writes = contents.SINCE_THE_FIRST_RELEASE + (
            contents.ONLY_IN_THE_FIRST_RELEASE if self.is_first else contents.SINCE_THE_SECOND_RELEASE)
        self.lists = contents.LISTS + ([] if self.is_first else contents.LISTS_OF_THE_SECOND_RELEASE)
        self.destination, self.is_0_3_or_later = destination, name not in BEFORE_0_3
        self.writes += contents.SINCE_0_3 if self.is_0_3_or_later else []
        self.writes += [] if name in BEFORE_0_6 else contents.SINCE_0_6
        self.writes += [] if name in BEFORE_0_14 else contents.SINCE_0_14
        self.lists += [] if name in BEFORE_0_14 else contents.LISTS_SINCE_0_14

    def serve(self, *place: str, delivers: bool = False) -> Serve:
        flags = ("--listen", "127.0.0.1:0", "--key-file", str(self.key_file), *place)
        more = deliveries.settings(self.destination) if delivers else {}
        return Serve(*flags, command=[self.program], env=MADE_UP_AWS | contents.SETTINGS | more)

    def run(self, *words: str, key: str | None = None) -> str:
        env = clean_env(MADE_UP_AWS | contents.SETTINGS | ({"REGISTRAR_API_KEY": key} if key else {}))
        return subprocess.check_output([self.program, *words], env=env, cwd=self.out.parent, text=True)

    def record(self, name: str, registry: Recorder, key: str | None) -> None:
        calls: list[Call] = [("GET", path, None) for path in self.lists + (contents.LISTS_OF_ACCESS if key else [])]
        calls += [("GET", path, None) for path in contents.LISTS_OF_DELIVERIES if key and self.is_0_3_or_later]
        for version in registry.must(("GET", "/schemas?deleted=true&subjectPrefix=:*:", None)):
            calls += contents.reads_of(version)
        exchanges = [{"request": call, "response": shortened(registry.ask(call))} for call in calls]
        (self.out / f"{name}.json").write_text(json.dumps({"key": key, "exchanges": exchanges}, indent=1))

    def fill(self, name: str, place: tuple[str, ...]) -> None:
        key = None
        if not self.is_first:
            made = self.run("keys", "create", *place, "--principal", "ann", "--role", "administrator", "--output", "json")
            key = json.loads(made)["key"]
        calls = [contents.CHUNKED, *self.writes, *(contents.ACCESS if key else [])]
        half = len(calls) // 2
        with self.serve(*place, delivers=self.is_0_3_or_later) as server:
            for call in calls[:half]:
                Recorder(server.url, key).must(call)
            server.stop()
        # This server is killed, so the second half is only in the write-ahead log of a folder.
        with self.serve(*place, delivers=self.is_0_3_or_later) as server:
            registry = Recorder(server.url, key)
            for call in calls[half:]:
                registry.must(call)
            if self.is_0_3_or_later:
                if name == "folder":
                    self.run("export", "--complete", "--bundle", str(self.out / "complete.jsonl"), "--url", server.url, key=key)
                deliveries.settle(registry, self.destination)
            self.record(name, registry, key)

    def table(self) -> None:
        command = [sys.executable, str(ROOT / "tests/conformance/moto/server.py")]
        with subprocess.Popen(command, env=clean_env(MADE_UP_AWS), stdout=subprocess.PIPE, text=True) as moto:
            try:
                assert moto.stdout
                url = f"http://127.0.0.1:{int(moto.stdout.readline())}"
                place = ("--table", "registrar", "--endpoint", url)
                with self.serve(*place, "--create-table") as creator:
                    creator.stop()
                self.fill("table", place)
                (self.out / "table.jsonl").write_text(dump_table(url, "registrar"))
            finally:
                moto.kill()

    def bundle(self) -> None:
        bundle = str(self.out / "bundle.jsonl")
        with self.serve("--in-memory") as source, self.serve("--in-memory") as target:
            for call in self.writes:
                Recorder(source.url, None).must(call)
            self.run("export", "--bundle", bundle, "--url", source.url, "--also", "no-versions")
            self.run("import", "--from-bundle", bundle, "--url", target.url)
            self.record("bundle", Recorder(target.url, None), None)


def anonymous(member: tarfile.TarInfo) -> tarfile.TarInfo:
    return member.replace(uid=0, gid=0, uname="", gname="", deep=False)


def main(name: str, program: str) -> None:
    program = os.path.abspath(program)
    with tempfile.TemporaryDirectory() as work, Serve("--in-memory", "--listen", "127.0.0.1:0", command=[program]) as destination:
        release = Release(name, program, Path(work), destination.url)
        release.fill("folder", ("--data", str(release.out / "folder")))
        release.table()
        if not release.is_first:
            release.bundle()
        with tarfile.open(FOLDER / f"{name}.tar.xz", "w:xz") as archive:
            archive.add(release.out, ".", filter=anonymous)


if __name__ == "__main__":
    main(*sys.argv[1:])
