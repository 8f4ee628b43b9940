"""Answers requests with the write function for arm64, the default of the templates, under qemu-user: `arm64.py PROGRAM`."""
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from front.cloud import REGION, Cloud
from serve.process import binary, clean_env
from stand_in import CREDENTIALS, Function

# The number of the machine in the header of an ELF file, and the folder of Debian's libc6-arm64-cross.
AARCH64, LIBRARIES = 183, "/usr/aarch64-linux-gnu"
SCHEMAS = {"AVRO": '"int"', "JSON": '{"type":"integer"}', "PROTOBUF": 'syntax = "proto3";\n\nmessage A {\n  int32 a = 1;\n}\n'}


def check(function, key):
    assert function.invoke("GET", "/subjects")[0] == 401
    headers = {"authorization": "Bearer " + key}
    for kind, schema in SCHEMAS.items():
        status, registered = function.invoke("POST", f"/subjects/{kind}/versions", {"schemaType": kind, "schema": schema}, headers)
        assert status == 200, registered
        assert function.invoke("GET", f"/schemas/ids/{registered['id']}", headers=headers)[1]["schema"] == schema


def main(program):
    assert int.from_bytes(program.read_bytes()[18:20], "little") == AARCH64, f"{program} is not for arm64"
    with Cloud() as cloud, tempfile.TemporaryDirectory() as folder:
        def registrar(*words):
            table = ["--table", "arm64", "--endpoint", cloud.url, "--region", REGION]
            return subprocess.check_output([binary(), *words, *table], env=clean_env(CREDENTIALS), text=True).strip()

        registrar("table", "create")
        key = registrar("keys", "create", "--principal", "admin", "--role", "administrator")
        emulated = Path(folder, "bootstrap")
        emulated.write_text(f"#!/bin/sh\nexec {shlex.join([shutil.which('qemu-aarch64'), '-L', LIBRARIES, str(program)])}\n")
        emulated.chmod(0o755)
        with Function(emulated, cloud, "arm64") as function:
            check(function, key)
    print(f"arm64: {len(SCHEMAS)} formats registered and read under qemu-user")


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve())
