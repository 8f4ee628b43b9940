"""The SAM CLI, in which a process replaces each container. Its options, templates, gateway and environment are SAM's own."""
import json
import os
import sys
import threading
from pathlib import Path
from types import SimpleNamespace

from samcli.cli.main import cli
from samcli.commands.local.cli_common.invoke_context import InvokeContext

from stand_in import Function


class Processes:
    """Has the methods of SAM's `LambdaRuntime` that `sam local` calls. The processes end with their process group."""

    def __init__(self):
        self.functions, self.built, self.lock = {}, {}, threading.Lock()

    def invoke(self, config, event, *_, stdout, **__):
        with self.lock:
            # SAM replaces a warm container when its code has changed.
            built = Path(config.code_abs_path).stat().st_mtime_ns
            if self.built.get(config.name, built) != built:
                self.functions.pop(config.name).__exit__()
            self.built[config.name] = built

            if config.name not in self.functions:
                env = config.env_vars.resolve()
                assert env["REGISTRAR_ENDPOINT"].startswith("http://127."), env["REGISTRAR_ENDPOINT"]
                # A closed port, with which a test stands in for a firewall.
                env["REGISTRAR_ENDPOINT"] = os.environ.get("BLOCKED_ENDPOINT", env["REGISTRAR_ENDPOINT"])
                table = SimpleNamespace(url=env["REGISTRAR_ENDPOINT"])
                self.functions[config.name] = Function(config.code_abs_path + "/bootstrap", table, env["REGISTRAR_TABLE"], env, sys.stderr)
            stdout.write_str(json.dumps(self.functions[config.name].send(json.loads(event))))

    def clean_running_containers_and_related_resources(self):
        pass


InvokeContext.lambda_runtime = Processes()
InvokeContext._get_container_manager = staticmethod(lambda *_: None)
cli(prog_name="sam")
