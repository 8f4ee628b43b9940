"""Prints how the CPU time of `check --git` and `lint --git` grows on Protobuf files that import each other deeply."""
import argparse
import json
import os
import random
import tempfile
from pathlib import Path

from large_tree import BUF, commit, seconds

from serve.process import binary


def path_of(number: int) -> str:
    return f"api/p{number // 3}/f{number}.proto"


def text_of(number: int, imports: list[int]) -> str:
    lines = ['syntax = "proto3";', f"package api.p{number // 3};", *(f'import "{path_of(one)}";' for one in imports)]
    for message in range(4):
        kinds = ["string", "int64", "repeated bytes", *(f"api.p{one // 3}.M{one}x{message}" for one in imports)]
        lines += [f"message M{number}x{message} {{", *(f"  {kind} f{at} = {at};" for at, kind in enumerate(kinds, 1)), "}"]
    return "\n".join(lines)


def generate(folder: Path, files: int) -> None:
    """A sixth of the files is a core that builds on itself, and each other file imports from it."""
    chance = random.Random(1)
    reached: list[set[int]] = []
    for number in range(files):
        imports = chance.sample(range(min(number, files // 6)), min(number, 5))
        reached.append(set(imports).union(*(reached[one] for one in imports)))
        (folder / path_of(number)).parent.mkdir(parents=True, exist_ok=True)
        (folder / path_of(number)).write_text(text_of(number, imports))
    print(f"{files} files, which reach {sum(map(len, reached)) / files:.0f} others on average and {max(map(len, reached))} at most")
    (folder / "buf.yaml").write_text("version: v2\nbreaking:\n  use: [WIRE]\n")
    seconds(folder, "git", "init -b main")
    commit(folder)


def add_field(folder: Path, number: int, tag: int) -> None:
    file = folder / path_of(number)
    file.write_text(file.read_text().replace("}", f"  string added{tag} = {tag};\n}}", 1))


def measure(folder: Path, program: str, changed: int) -> None:
    for number in range(changed):
        add_field(folder, number, 100 + changed)
    alone = seconds(folder, program, "check --validate")
    buf = seconds(folder, str(BUF), "breaking --against .git#branch=main") if BUF.exists() else None
    for command in ("check", "lint"):
        own = seconds(folder, program, f"{command} --git main")
        beside = f"{own / buf:.2f} times the {buf:.2f} s of buf breaking" if buf else f"there is no {BUF}"
        print(f"{changed} changed: {command} --git takes {own / alone:.1f} times the {alone:.2f} s of --validate, and {beside}")


def lint_seconds(folder: Path, program: str, count: int) -> float:
    """Each field is a finding."""
    fields = [{"name": f"f{number}", "type": "int"} for number in range(count)]
    (folder / "wide.avsc").write_text(json.dumps({"type": "record", "name": "Wide", "fields": fields}, indent=1))
    return seconds(folder, program, "lint wide.avsc", status=3)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--files", type=int, default=649)
    files = parser.parse_args().files
    with tempfile.TemporaryDirectory() as name:
        generate(Path(name), files)
        for number in range(min(files, 50)):
            add_field(Path(name), number, 99)
            commit(Path(name))
        for changed in sorted({1, min(files, 50), files}):
            measure(Path(name), os.path.abspath(binary()), changed)
        few, many = (lint_seconds(Path(name), os.path.abspath(binary()), count) for count in (5_000, 50_000))
        print(f"ten times the findings: lint takes {many / few:.1f} times as long")


if __name__ == "__main__":
    main()
