"""Starts a source and a destination, and lets Confluent's Go SDK drive an exporter between them. The argument is the built client."""
import base64
import os
import subprocess
import sys
import tempfile

from serve.process import Serve

IN_MEMORY = ("--listen", "127.0.0.1:0", "--in-memory")


def main() -> int:
    with tempfile.NamedTemporaryFile("w") as keys, Serve(*IN_MEMORY) as destination:
        print("test", base64.b64encode(os.urandom(32)).decode(), file=keys, flush=True)
        with Serve(*IN_MEMORY, "--key-file", keys.name, env={"REGISTRAR_EXPORTER_DESTINATIONS": destination.url}) as source:
            return subprocess.run([sys.argv[1], source.url, destination.url], check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
