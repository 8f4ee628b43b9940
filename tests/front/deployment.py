"""A variant of the templates on loopback: a model of its front, the real functions, and moto. **No AWS runs.**

    with deployed() as registry:            # or deployed("load-balancer", AnonymousRead="true")
        registry.url, registry.admin_key
    with deployed(tls=(cert_file, key_file), Ui="true") as registry:
        registry.ui_url                     # https, as a browser needs it for the cookies of the pages

docs/reference/not-tested.md says what is modelled. The functions are beside the program under test.
"""
import contextlib
import functools
import importlib
import json
import os
import re
import subprocess
import tempfile
import threading
from ipaddress import ip_address, ip_network
from pathlib import Path

from deploy.routes import by_load_balancer
from deploy.stack import APIS, Stack
from front import events
from front.cloud import REGION, Cloud
from front.gateway import Gateway
from front.listener import listening
from serve.process import binary, clean_env

# `lambda` is a keyword.
stand_in = importlib.import_module("lambda.stand_in")
# A REST API and a function URL put `x-amzn-remapped-` before these headers of a function's answer.
RENAMED = {"www-authenticate", "date", "server", "connection", "content-length"}


def renamed(headers):
    return [("x-amzn-remapped-" + name if name in RENAMED else name, value) for name, value in headers]


class Deployment:
    """Each function has one instance, which starts at its first event with the variables that `stack` has then."""

    def __init__(self, cloud, variant, stack, cleanup, tls=None):
        self.cloud, self.variant, self.stack, self.cleanup = cloud, variant, stack, cleanup
        self.table = stack.values["ExistingTable"]
        self.gateway = Gateway(stack, cloud, self._invoke_for_gateway) if variant in APIS else None
        # The ARN of each secret that the stack generates, by logical id.
        self.secrets = {name: cloud.new_secret(described) for name, described in stack.all("Secret").items()}
        # What the network and TLS say of the next requests: the last fields of `events.Request`.
        self.caller = {}
        self.logs = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
        self.functions, self.lock = {}, threading.Lock()
        # The logical id of the function that got the last event.
        self.invoked = None
        self.url = self._listen(self.answer, tls) + ("/" + self.gateway.stage if self.gateway else "")
        own_url = "UiFunctionUrl" in stack.resources
        # Where the pages are, if the stack has them.
        self.ui_url = (self._listen(functools.partial(self._by_url, "UiFunctionUrl"), tls) if own_url else self.url) + "/ui"

    @functools.cached_property
    def admin_key(self):
        """The first key, made as docs/operate/aws.md says."""
        command = [binary(), "keys", "create", "--table", self.table, "--endpoint", self.cloud.url, "--region", REGION,
                   "--principal", "admin", "--role", "administrator"]
        made = subprocess.run(command, env=clean_env(stand_in.CREDENTIALS), capture_output=True, text=True, timeout=60)
        assert made.returncode == 0, made.stderr
        return made.stdout.strip()

    def answer(self, request):
        """Returns the front's answer with its headers as pairs, or `None` if the front refuses the connection."""
        if self.gateway:
            return self.gateway.answer(request)
        if self.variant == "function-url":
            return self._by_url("PublicFunctionUrl", request)
        (ingress,) = self.stack.one("SecurityGroup")["SecurityGroupIngress"]
        verifies = self.stack.one("Listener").get("MutualAuthentication", {}).get("Mode") == "verify"
        if ip_address(request.address) not in ip_network(ingress["CidrIp"]) or verifies and not request.certificate:
            return None
        answer = self.invoke(by_load_balancer(self.stack, request.method, request.path), events.load_balancer(request, verifies))
        return answer | {"headers": events.multi_value_headers(answer)}

    def invoke(self, target, event):
        """Sends any event to the function whose logical id is in `target`, as the right `lambda:InvokeFunction` allows."""
        name = re.search(r"\w*Function", target)[0]
        with self.lock:
            self.invoked = name
            if name not in self.functions:
                self.functions[name] = self.cleanup.enter_context(self._start(name))
            return self.functions[name].send(event)

    def retire(self, name):
        """Lets a new instance take the next event of the function with this logical id."""
        with self.lock:
            del self.functions[name]

    def deliver_log(self):
        """Sends all lines so far that the subscription matches, and returns them."""
        subscription = self.stack.one("SubscriptionFilter")
        member, value = re.fullmatch(r'\{ \$\.(\w+) = "(.*)" \}', subscription["FilterPattern"]).groups()
        lines = (self.logs / subscription["LogGroupName"]).read_text().splitlines()
        lines = [line for line in lines if json.loads(line).get(member) == value]
        failure = self.invoke(subscription["DestinationArn"], events.log_lines(lines))
        assert failure is None, failure
        return lines

    def run_schedule(self):
        (target,) = self.stack.one("Rule")["Targets"]
        return self.invoke(target["Arn"], events.SCHEDULED)

    def logged(self):
        return "".join(log.read_text() for log in self.logs.iterdir())

    def _listen(self, answer, tls):
        return self.cleanup.enter_context(listening(lambda *parts: answer(events.Request(*parts, **self.caller)), tls))

    def _by_url(self, name, request):
        url = self.stack.all("Url")[name]
        assert url["AuthType"] == "NONE"
        answer = self.invoke(url["TargetFunctionArn"], events.function_url(request))
        return answer | {"headers": renamed(events.headers_and_cookies(answer))}

    def _invoke_for_gateway(self, target, event):
        answer = self.invoke(target, event)
        return answer | {"headers": renamed(events.merged_headers(answer))}

    def _start(self, name):
        function = self.stack.resources[name]
        program = Path(binary()).with_name(function["Metadata"]["BuildProperties"]["Binary"])
        arns = {"<%s>" % secret: arn for secret, arn in self.secrets.items()}
        variables = {key: arns.get(value, value) for key, value in self.stack.variables(name).items()}
        local = {"REGISTRAR_%s_ENDPOINT" % service: self.cloud.url for service in ("KMS", "SECRETS", "LOGS")}
        # One request runs at a time, so no event can commit behind a copy.
        local["REGISTRAR_AUDIT_COPY_DELAY_SECONDS"] = "0"
        with open(self.logs / function["Properties"]["LoggingConfig"]["LogGroup"], "ab") as log:
            try:
                return stand_in.Function(program, self.cloud, self.table, variables | local, log)
            except TimeoutError:
                raise RuntimeError("%s did not start: %s" % (name, self.logged())) from None


@contextlib.contextmanager
def deployed(variant="default", cloud=None, tls=None, **parameters):
    """Yields a `Deployment` with these parameters of the template. Its table is new, unless `ExistingTable` is among them.

    `tls` is the file of a certificate and the file of its key. With it the addresses are https.
    """
    # The translator asks for a region.
    os.environ.setdefault("AWS_DEFAULT_REGION", REGION)
    with contextlib.ExitStack() as cleanup:
        cloud = cloud or cleanup.enter_context(Cloud())
        if "ExistingTable" not in parameters:
            parameters["ExistingTable"] = cloud.new_table(Stack("default").one("GlobalTable"))
        yield Deployment(cloud, variant, Stack(variant, **parameters), cleanup, tls)
