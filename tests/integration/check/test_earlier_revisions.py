"""What `check --git` and `lint --git` say about revisions that they cannot read, and about very many."""
import json
import re
import subprocess

import pytest

CHECK, LINT = [(command, "--git", "HEAD") for command in ("check", "lint")]


@pytest.fixture
def write(tmp_path):
    """`None` deletes a file."""

    def write_files(files):
        for name, text in files.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            if text is None:
                (tmp_path / name).unlink()
            else:
                (tmp_path / name).write_text(text if isinstance(text, str) else json.dumps(text, indent=1))

    return write_files


@pytest.fixture
def commit(tmp_path, write):
    def git(*words):
        identity = ["-c", "user.name=a", "-c", "user.email=a@example.com", "-c", "maintenance.auto=false"]
        subprocess.run(["git", *identity, *words], cwd=tmp_path, check=True, capture_output=True)

    def commit_files(files):
        write(files)
        git("add", "--all")
        git("commit", "-m", "Change")

    git("init", "--template=", "-b", "main")
    write({".gitignore": "target\nsrc/generated\n", "registrar.toml": 'roots = ["src"]\n'})
    return commit_files


def avro(kind, version=0):
    return {"type": "record", "name": "Order", "doc": f"Version {version}", "fields": [{"name": "amount", "type": kind}]}


PACKAGE = {
    "target/meta.avdl": 'protocol Common { import schema "trace.avsc"; record Meta { Trace trace; } }',
    "target/trace.avsc": {"type": "fixed", "name": "Trace", "size": 8},
    "src/generated/meta.proto": 'syntax = "proto3"; message Meta {}',
}
RECORDS = 'import idl "../target/meta.avdl"; record Placed { Meta meta; long amount; } record Cancelled { Meta meta; }'
PROTOCOL = f"protocol Orders {{ {RECORDS} }}"
IMPORTER = 'syntax = "proto3"; import "generated/meta.proto"; message Order { Meta meta = 1; int64 amount = 2; }'


@pytest.mark.parametrize("text", [PROTOCOL, f"schema Placed; {RECORDS}"], ids=["protocol", "schema"])
def test_idl_takes_an_import_that_git_lacks_from_the_disk(registrar, commit, write, text):
    commit(PACKAGE | {"src/order.avdl": text})
    done = registrar(*CHECK)
    assert done.returncode == 0 and ": new" not in done.stdout and "warning" not in done.stderr, done

    for step, kind in ((CHECK, "string"), (LINT, "float")):
        write({"src/order.avdl": text.replace("long", kind)})
        done = registrar(*step)
        assert done.returncode == 3 and f"from long to {kind}" in done.stdout, done
        assert done.stderr.count("meta.avdl, which Git lacks") == 1 and "is removed" not in done.stderr, done


def test_an_idl_import_that_git_has_is_read_from_git(registrar, commit, write):
    commit(PACKAGE | {"src/order.avdl": PROTOCOL, ".gitignore": "meta.avdl"})
    write({"target/trace.avsc": {"type": "fixed", "name": "Trace", "size": 16}})
    done = registrar(*CHECK)
    assert done.returncode == 3 and "from 8 to 16" in done.stdout, done


def test_an_old_revision_cannot_import_a_file_that_is_no_schema(registrar, commit, write):
    commit(PACKAGE | {"src/order.avdl": PROTOCOL.replace("meta.avdl", "notes.txt"), "target/notes.txt": "private"})
    write({"src/order.avdl": PROTOCOL})
    done = registrar(*CHECK)
    assert "notes.txt is not an" in done.stderr and "private" not in done.stdout + done.stderr, done


UNREADABLE = {
    "lost import": ("order.avdl", PROTOCOL.replace("meta.avdl", "gone.avdl"), PROTOCOL),
    "idl": ("order.avdl", PROTOCOL[:-1], PROTOCOL),
    "protocol": ("order.avpr", "{", {"protocol": "Orders", "types": [avro("long")]}),
    "avro": ("order.avsc", "{", avro("long")),
    "unknown type": ("order.avsc", avro("Money"), avro("long")),
    "binary": ("order.avsc", "\x01\x02\0\0\0\x03\0", avro("long")),
    "protobuf": ("order.proto", "message {", IMPORTER),
    "json": ("order.json", '{"enum": [', {"type": "object"}),
    "yaml": ("order.yaml", "properties: [", "type: object"),
}


@pytest.mark.parametrize("was_deleted", [False, True])
@pytest.mark.parametrize(("name", "old", "new"), UNREADABLE.values(), ids=UNREADABLE)
def test_a_file_without_a_readable_revision_is_never_new_in_silence(registrar, commit, write, name, old, new, was_deleted):
    path = f"src/{name}"
    commit(PACKAGE | {path: old})
    if was_deleted:
        commit({path: None})

    write({path: new})
    for step in (CHECK, LINT):
        done = registrar(*step, "--format", "github")
        assert done.returncode == 0 and done.stdout.count(f"::warning file={path},title=NOT_COMPARED::") == 1, done
        assert f"{path} is not compared" in done.stderr and done.stderr.count(f":{path}") == 1, done
        assert "is removed" not in done.stderr and "more like this" not in done.stderr, done


@pytest.mark.parametrize(("path", "old", "between"), [("src/order.avdl", PROTOCOL, "protocol {"), ("src/order.proto", IMPORTER, None)])
def test_a_repaired_or_returning_file_is_compared_although_git_lacks_its_import(registrar, commit, write, path, old, between):
    commit(PACKAGE | {path: old})
    commit({path: between})
    write({path: old.replace("long", "string").replace("int64", "string")})
    done = registrar(*CHECK)
    assert done.returncode == 3 and "amount" in done.stdout and "not compared" not in done.stderr, done


def bounded(maximum, version=0):
    return {"type": "object", "description": f"Version {version}", "properties": {"amount": {"type": "integer", "maximum": maximum}}}


HISTORIES = {
    "avro": ("src/order.avsc", lambda version: avro("long", version), avro("string")),
    "json": ("src/order.json", lambda version: bounded(100, version), bounded(5)),
    "ignored import": ("src/order.proto", lambda version: f"{IMPORTER} // {version}", IMPORTER.replace("int64", "string")),
    "other language": ("src/order.json", lambda version: avro("long", version), bounded(5)),
    "growing limit": ("src/order.json", lambda version: bounded(100 + version), bounded(5)),
}


@pytest.mark.parametrize("count", [12, pytest.param(100, marks=pytest.mark.long)])
@pytest.mark.parametrize(("path", "old", "new"), HISTORIES.values(), ids=HISTORIES)
def test_a_report_is_as_short_for_many_versions_as_for_three(registrar, commit, write, path, old, new, count):
    def lengths_after(versions):
        for version in versions:
            commit({path: old(version)})
        write({path: new})
        runs = [registrar(*check, "--format", style) for style in ("text", "github")]
        assert [done.returncode for done in runs] == [3, 3], runs
        # An approval needs an id for each old value.
        return [len(re.sub("--accept [0-9a-f_]+", "", done.stdout + done.stderr)) for done in runs]

    write(PACKAGE | {"registrar.toml": None})
    check = [*CHECK, "src", "--level", "FULL_TRANSITIVE"]
    for short, long in zip(lengths_after(range(3)), lengths_after(range(3, count)), strict=True):
        assert long < short + 60

    [report] = json.loads(registrar(*check, "--output", "json").stdout)
    assert len({finding["against"] for finding in report["findings"]}) == count


def test_the_symbols_that_a_growing_enum_loses_are_one_finding(registrar, commit, write):
    def version(symbols):
        return {"src/order.avsc": avro({"type": "enum", "name": "Size", "symbols": list(symbols)})}

    for count in range(2, 7):
        commit(version("ABCDEF"[:count]))
    write(version("A"))
    report = registrar(*CHECK, "--level", "BACKWARD_TRANSITIVE").stdout
    assert report.count(" loses ") == 1 and "loses B, C, D, E, F" in report and "also against 4 more versions" in report, report
