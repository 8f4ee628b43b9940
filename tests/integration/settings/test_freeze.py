"""A freeze of another product is judged by the mode in force. The stubs imitate what each release was seen to do with READONLY."""
import json
import re
import shlex
from dataclasses import dataclass, field, replace
from urllib.parse import unquote

import pytest

from serve.stub import Response
from support.schema_trees import said

GLOBAL = ":.__GLOBAL:"
NO_ROUTE = Response({"error_code": 404, "message": "HTTP 404 Not Found"}, 404)
NO_MODE = Response({"error_code": 40409, "message": "no mode"}, 404)
NO_METHOD = Response("Method Not Allowed", 405)


@dataclass
class Peer:
    """It stores and repeats a mode for any name. The top level is the empty name."""

    refusal: Response | None = None
    has_contexts: bool = True
    inherits_global: bool = False
    shows_inherited: bool = True
    decodes_colons: bool = True
    enforces: bool = True
    undeletable: tuple = ()
    prefix: str = ""
    modes: dict = field(default_factory=dict, init=False)

    def mode_in_force(self, name):
        context = re.match(r"(:\.[^:]+:)?", name)[0] if self.has_contexts else ""
        scopes = [name, context, GLOBAL] if self.inherits_global else [name, context]
        return next((self.modes[scope] for scope in scopes if scope in self.modes), "READWRITE")

    def accepts(self, subject):
        return not self.enforces or self.mode_in_force(subject) == "READWRITE"

    def __call__(self, request):
        route, _, query = request.path.removeprefix(self.prefix).partition("?")
        if route == "/contexts" and self.has_contexts:
            return Response([".", ".team"])
        if not route.startswith("/mode"):
            return NO_ROUTE

        name = route.removeprefix("/mode").removeprefix("/")
        name = unquote(name) if self.decodes_colons else name
        if request.method == "PUT":
            if self.refusal:
                return self.refusal
            self.modes[name] = json.loads(request.body)["mode"]
        if request.method == "DELETE":
            return NO_METHOD if name in self.undeletable else Response({"mode": self.modes.pop(name)})
        if "defaultToGlobal=true" in query and self.shows_inherited:
            return Response({"mode": self.mode_in_force(name)})
        return Response({"mode": self.modes.get(name, "READWRITE")}) if name in self.modes or not name else NO_MODE


OLD = Peer(has_contexts=False, shows_inherited=False, undeletable=("", GLOBAL))
PEERS = {
    "5.5.15": replace(OLD, refusal=Response({"error_code": 42205, "message": "Mode changes are not allowed"}, 422)),
    "6.2.15": OLD,
    "7.5.3 and 7.9.2": Peer(undeletable=("",)),
    "8.1.1": Peer(inherits_global=True),
    "AxonOps": Peer(inherits_global=True, decodes_colons=False),
    "Karapace": replace(OLD, refusal=NO_METHOD),
    "Apicurio": Peer(has_contexts=False, enforces=False, undeletable=("",), prefix="/apis/ccompat/v7"),
}


@pytest.fixture
def peer(stub, registrar):
    """Returns a new registry of a release, and a function that freezes one of its scopes. `gateway` stands between them."""

    def start(release, gateway=lambda registry, request: registry(request)):
        registry = replace(PEERS[release])
        url = stub(lambda request: gateway(registry, request)).url + registry.prefix
        return registry, lambda scope: registrar("mode", scope, "--set", "READONLY", "--url", url)

    return start


def printed_commands(done):
    return [shlex.split(command) for command in re.findall("`registrar (.*?)`", done.stderr)]


@pytest.mark.parametrize(("release", "status", "commands"), [
    ("5.5.15", 1, 0), ("6.2.15", 1, 1), ("7.5.3 and 7.9.2", 1, 2), ("8.1.1", 0, 0), ("AxonOps", 0, 0), ("Karapace", 1, 0), ("Apicurio", 1, 0),
])
def test_a_global_freeze_holds_or_fails_with_commands_that_work(peer, registrar, release, status, commands):
    registry, freeze = peer(release)
    done = freeze(GLOBAL)
    said(done, status)
    assert registry.accepts("a") == registry.accepts(":.team:a") == (status != 0) == ("READONLY" not in done.stdout)
    assert len(done.stderr.splitlines()) == 1 and len(printed_commands(done)) == commands

    if commands:
        for mode in ("READONLY", "READWRITE"):
            for command in printed_commands(done):
                assert "warning" not in said(registrar(*(word.replace("READONLY", mode) for word in command)))
            assert registry.accepts("a") == registry.accepts(":.team:a") == (mode == "READWRITE")


@pytest.mark.parametrize("release", PEERS)
@pytest.mark.parametrize(("scope", "subject"), [(":.:", "a"), (":.team:", ":.team:a"), ("a", "a")])
def test_a_narrower_freeze_is_confirmed_exactly_if_it_holds(peer, release, scope, subject):
    registry, freeze = peer(release)
    done = freeze(scope)
    assert ("no read can tell" in done.stderr) == (release == "Apicurio")
    if release == "Apicurio":
        said(done, 1 if scope == ":.team:" else 0)
    else:
        said(done, 1 if registry.accepts(subject) else 0)


def test_axonops_behind_a_gateway_that_encodes_colons_is_not_called_frozen(peer):
    registry, freeze = peer("AxonOps", lambda registry, request: registry(replace(request, path=request.path.replace(":", "%3A"))))
    assert "stays writable" in said(freeze(GLOBAL), 1) and registry.accepts("a")


@pytest.mark.parametrize(("own", "shown"), [("", ":.:"), (":.team:", ":.team:")])
def test_a_context_with_its_own_mode_is_named_and_fails_the_freeze(peer, own, shown):
    registry, freeze = peer("8.1.1")
    registry.modes[own] = "READWRITE"
    assert re.search("stay writable by their own mode.*removes: (.*)", said(freeze(GLOBAL), 1))[1] == shown


def test_a_frozen_default_context_does_not_confirm_a_global_freeze(peer):
    _, freeze = peer("7.5.3 and 7.9.2")
    said(freeze(":.:"))
    done = freeze(GLOBAL)
    assert (done.returncode, [command[1] for command in printed_commands(done)]) == (1, [":.team:"])
    said(freeze(":.team:"))
    assert "a new one is writable" in said(freeze(GLOBAL))


def test_a_forbidden_read_leaves_the_freeze_unknown(peer):
    denied = Response({"error_code": 40301, "message": "denied"}, 403)
    _, freeze = peer("7.5.3 and 7.9.2", lambda registry, request: registry(request) if "GLOBAL" in request.path else denied)
    assert "unknown whether the freeze is in force" in said(freeze(GLOBAL))


def test_a_follower_that_lags_behind_its_leader_fails_no_freeze(peer):
    stale = [Response({"mode": "READWRITE"})]
    _, freeze = peer("8.1.1", lambda registry, request: stale.pop() if stale and "defaultToGlobal" in request.path else registry(request))
    said(freeze(":.:"))
    assert not stale


def test_an_ignored_freeze_also_names_a_context_that_shows_no_mode(peer):
    _, freeze = peer("7.5.3 and 7.9.2", lambda registry, request: NO_MODE if request.path.startswith("/mode?") else registry(request))
    done = freeze(GLOBAL)
    assert (done.returncode, [command[1] for command in printed_commands(done)]) == (1, [":.:", ":.team:"])
