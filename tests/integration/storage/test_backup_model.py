"""A seeded model of an operator, who registers, deletes, backs up, moves and loses data and restores, sometimes with the wrong data and with kills.

The invariant: an id or a (subject, version) that was ever acknowledged resolves to the same schema, with the same references, or to an
error. A version is excused only if it was deleted permanently, or is missing after a warning that version numbers may be used again.
"""
import contextlib
import itertools
import json
import os
import random
import re
import shutil
import sqlite3
import subprocess
import time

import pytest

from serve.process import NotReady, binary, clean_env
from serve.stub import forward
from support.made_up import MADE_UP_AWS
from support.registry import Registry
from support.tables import Tables

SEEDS = range(6 if os.environ.get("REGISTRAR_LONG") == "1" else 1)


class Operator:
    def __init__(self, seed, serve, registrar, stub, home):
        self.random, self.serve, self.registrar, self.stub, self.home = random.Random(seed), serve, registrar, stub, home
        self.names = (f"n{number}" for number in itertools.count())
        # What each path has meant, and the paths of versions that were deleted permanently.
        self.meanings, self.excused, self.highest = {}, set(), 0
        self.subjects = ["a", "b"]
        self.place = self.server = self.registry = None

    def start(self, place):
        """Returns whether the server has accepted the data."""
        if self.server:
            self.server.kill()
        try:
            self.server = self.serve(*self.flags(place))
        except NotReady:
            return False
        self.place, self.registry = place, Registry(self.server.url)
        return True

    def register(self, subject, target=None):
        """Each schema is new, and compatible with all others. Returns its version; None if it is refused."""
        name = next(self.names)
        references = [{"name": "Ra", "subject": "a", "version": target}] if target else []
        fields = [{"name": "f", "type": ["null", "Ra"], "default": None}] if target else []
        text = json.dumps({"type": "record", "name": "R" + subject[-1], "doc": name, "fields": fields})
        status, answer = self.registry.ask("POST", f"/subjects/{subject}/versions", {"schema": text, "references": references})
        if status != 200:
            return None
        self.highest = max(self.highest, answer["id"])
        context = subject[:-1] or ":.:"
        for path in {f"/schemas/ids/{answer['id']}?subject={context}", f"/subjects/{subject}/versions/{answer['version']}"} - self.excused:
            assert self.meanings.setdefault(path, (name, references)) == (name, references), f"{path} is given out again"
        return answer["version"]

    def work(self):
        target = self.register("a")
        self.register("b", self.random.choice([None, target]))
        for subject in self.subjects[2:][-1:]:
            self.register(subject)
        if self.random.random() < 0.4 and (version := self.register("c")):
            path = f"/subjects/c/versions/{version}"
            self.registry.do("DELETE", path)
            if self.random.random() < 0.5:
                self.registry.do("DELETE", path + "?permanent=true")
                self.excused.add(path)
        return target

    def work_that_is_lost(self):
        self.subjects.append(f":.{next(self.names)}:d")
        assert self.work()

    def check(self):
        for path in sorted(self.meanings.keys() - self.excused):
            status, answer = self.registry.ask("GET", path)
            # An id that the default context lacks is searched in the others.
            if status == 200 and answer.get("subject", "").startswith(":") == (":.n" in path):
                assert (json.loads(answer["schema"])["doc"], answer.get("references", [])) == self.meanings[path], path

    def heed(self, done):
        assert done.returncode == 0, done
        if "version numbers" in done.stderr:
            present = {f"/subjects/{subject}/versions/{version}" for subject, version in self.registry.versions()}
            self.meanings = {path: meaning for path, meaning in self.meanings.items() if "/ids/" in path or path in present}

    def first_id(self):
        return ["--first-id", str(self.highest + self.random.randint(3, 9))]

    def restore(self, words, place, old):
        """Names the old data, and follows the advice if they are refused."""
        done = self.registrar("restore", *words, *self.flags(place), "--old", old)
        if done.returncode:
            assert "--first-id" in done.stderr, done
            done = self.registrar("restore", *words, *self.flags(place), *self.first_id())
        assert self.start(place), done
        self.heed(done)

    def spawn(self, *words):
        return subprocess.Popen([os.path.abspath(binary()), *map(str, words)], cwd=self.home, env=clean_env(MADE_UP_AWS),
                                stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def kill_after_writes(self, url, is_write, words_for):
        """Runs a command through a proxy, and kills it after one of its first writes. Returns its words."""
        left = [self.random.randint(1, 6)]

        def answer(request):
            response = forward(url, request)
            left[0] -= is_write(request)
            if left[0] == 0:
                process.kill()
            return response

        words = words_for(self.stub(answer).url)
        process = self.spawn(*words)
        process.wait(120)
        return words

    def load_bundle(self):
        bundle = next(self.names)
        assert self.registrar("export", "--bundle", bundle, "--url", self.server.url).returncode == 0
        self.work_that_is_lost()
        ids = self.first_id()
        assert self.start(self.empty())
        part = self.random.choice([[], ["--only", "b"]])
        words = self.kill_after_writes(self.server.url, lambda request: request.method != "GET",
                                       lambda url: ["import", "--from-bundle", bundle, *part, *ids, "--url", url])
        self.register(f":.{next(self.names)}:e")
        self.heed(self.registrar(*words))

    def play(self, incidents):
        assert self.start(self.empty()) and self.work()
        for incident in incidents:
            print(incident.__name__)
            incident()
            assert self.work(), "the registry takes no schema"
            self.check()


class FolderOperator(Operator):
    def flags(self, place):
        return ["--data", self.home / place]

    def empty(self):
        return next(self.names)

    def back_up(self):
        backup = next(self.names)
        assert self.registrar("backup", "--data", self.place, backup).returncode == 0
        self.work_that_is_lost()
        return backup

    def damage(self, harm):
        backup, old = self.back_up(), self.place
        log = self.home / old / "items.db-wal"
        sound = log.stat().st_size
        self.work()
        self.server.kill()
        harm(log, sound)
        if not self.start(old):
            self.restore([backup], self.empty(), old)

    def flip_a_byte(self):
        def flip(log, sound):
            data = bytearray(log.read_bytes())
            data[self.random.randrange(sound)] ^= 1 << self.random.randrange(8)
            log.write_bytes(data)

        self.damage(flip)

    def cut_the_log(self):
        def cut(log, sound):
            os.truncate(log, self.random.randrange(sound))
            log.with_name(self.random.choice(["lock", "items.db-shm"])).unlink()

        self.damage(cut)

    def lose_the_database(self):
        harm = self.random.choice([os.remove, lambda file: os.truncate(file, 0)])
        self.damage(lambda log, _: harm(log.with_name("items.db")))

    def move_in_two_passes(self):
        """The first pass copies a served folder, and the second removes nothing. A refusal advises a copy that does."""
        source, moved = self.home / self.place, self.home / self.empty()
        shutil.copytree(source, moved)
        self.work_that_is_lost()
        self.server.stop()
        if self.random.random() < 0.3:
            assert self.start(self.place) and self.work()
            self.server.kill()
        shutil.copytree(source, moved, dirs_exist_ok=True)
        if not self.start(moved.name):
            assert "rsync -a --delete" in self.registrar("verify", "--data", moved).stderr
            shutil.rmtree(moved)
            assert self.start(shutil.copytree(source, moved).name)

    def corrupt_a_page(self):
        """Once a read has met the damage, neither this server nor the next one writes."""
        backup, old = self.back_up(), self.place
        self.registry.register("large", {"type": "record", "name": "L", "doc": self.random.randbytes(30_000).hex(), "fields": []})
        self.highest = max(self.highest, self.registry.get("/subjects/large/versions/latest")["id"])
        self.server.stop()
        database = self.home / old / "items.db"
        with contextlib.closing(sqlite3.connect(database)) as connection:
            items = connection.execute("SELECT attributes FROM items WHERE length(attributes) > 20000").fetchall()
        data = bytearray(database.read_bytes())
        for (item,) in items:
            # One of the two pieces lies within a page, whose first bytes point to the item's next page.
            for piece in (item[10_000:10_032], item[10_100:10_132]):
                for found in re.finditer(re.escape(piece), bytes(data)):
                    page = found.start() // 4096 * 4096
                    data[page:page + 4] = b"\xff" * 4
        database.write_bytes(data)
        assert self.start(old) and "damaged" in self.registry.ask("GET", "/subjects/large/versions/latest")[1]["message"]
        assert not self.register("a")
        assert self.start(old) and not self.register("a")
        self.server.stop()
        self.restore([backup], self.empty(), old)

    def name_a_drill(self):
        backup, drill = self.back_up(), self.back_up()
        self.serve(*self.flags(drill), env=self.random.choice([{}, {"REGISTRAR_ID_RANGE": "1-999999999"}])).stop()
        self.restore([backup], self.empty(), drill)

    def restore_in_place(self):
        backup = self.back_up()
        self.server.stop()
        self.restore([], backup, self.place)

    def kill_a_restore(self):
        backup, old, new = self.back_up(), self.place, self.empty()
        self.server.stop()
        process = self.spawn("restore", backup, *self.flags(new), "--old", old)
        files = self.random.randint(1, 5)
        while process.poll() is None and len(list((self.home / new).glob("*"))) < files:
            time.sleep(0.0002)
        process.kill()
        process.wait()
        if not self.start(new):
            self.restore([backup], new, old)

    def name_a_copy(self):
        self.server.stop()
        backup, copy = (shutil.copytree(self.home / self.place, self.home / next(self.names)).name for _ in range(2))
        assert self.start(self.place)
        self.work_that_is_lost()
        self.restore([backup], self.empty(), copy)


class TableOperator(Operator):
    tables = None

    def flags(self, place):
        return self.tables.flags(place)

    def empty(self):
        return self.tables.new()

    def back_up(self):
        items = self.tables.items(self.place)
        self.work_that_is_lost()
        return items

    def name_a_copy(self):
        items = self.back_up()
        self.restore([], self.tables.new(items), self.tables.new(items))

    def kill_a_restore_under_a_server(self):
        old, new = self.place, self.tables.new(self.back_up())
        assert self.start(new)
        words = self.kill_after_writes(self.tables.endpoint, lambda request: request.headers["X-Amz-Target"].endswith(("UpdateItem", "WriteItems")),
                                       lambda url: ["restore", "--table", new, "--endpoint", url, "--old", old])
        if not self.work():
            self.heed(self.registrar(*words))

    def lose_meta(self):
        self.tables.remove(self.place, [("META", "#")])
        self.work()
        self.registrar("upgrade", *self.flags(self.place))
        if not self.start(self.place):
            self.restore([], self.place, self.place)

    def copy_half(self):
        """The schemas have arrived, and perhaps the counters, but no item that has the layout."""
        arrived = self.random.choice([(".", "G/"), (".", "G/", "CTX")])
        items = {key: item for key, item in self.back_up().items() if key[0].startswith(arrived)}
        half = self.tables.new({key: item for key, item in items.items() if "CTX" in arrived or not key[0].endswith("/N")})
        assert "--first-id" in self.registrar("upgrade", *self.flags(half)).stderr
        assert not self.start(half)
        self.restore([], half, half)

    def tear_a_transaction(self):
        """A later transaction, which refers to the torn one, has arrived whole."""
        before = self.tables.items(self.place)
        target = self.register("a")
        torn = {key: item for key, item in self.tables.items(self.place).items() if before.get(key) != item}
        assert self.register("b", target)
        items = self.tables.items(self.place)
        share = self.random.choice([0.5, 1])
        for key in sorted(torn):
            if self.random.random() < share and not key[0].endswith("/N"):
                items[key] = before.get(key)
        new = self.tables.new({key: item for key, item in items.items() if item})
        done = self.registrar("verify", "--repair", *self.flags(new))
        assert done.returncode == 0 and self.start(new), done


@pytest.mark.parametrize("seed", SEEDS)
def test_nothing_gets_a_second_meaning_in_a_folder(seed, serve, registrar, stub, tmp_path):
    operator = FolderOperator(seed, serve, registrar, stub, tmp_path)
    incidents = [operator.flip_a_byte, operator.lose_the_database, operator.name_a_drill, operator.name_a_copy, operator.restore_in_place,
                 operator.kill_a_restore, operator.move_in_two_passes, operator.corrupt_a_page, operator.cut_the_log]
    operator.play([*operator.random.sample(incidents, len(incidents)), operator.load_bundle, *operator.random.sample(incidents, 2)])


@pytest.mark.parametrize("seed", SEEDS)
def test_nothing_gets_a_second_meaning_in_a_table(seed, serve, registrar, stub, tmp_path, dynamodb):
    operator = TableOperator(seed, serve, registrar, stub, tmp_path)
    operator.tables = Tables(dynamodb)
    incidents = [operator.name_a_copy, operator.kill_a_restore_under_a_server, operator.lose_meta, operator.copy_half]
    # An import refuses a schema whose reference is lost, so the tear comes last.
    operator.play([*operator.random.sample(incidents, len(incidents)), operator.load_bundle, operator.tear_a_transaction])
