"""The templates against the route table: the function that each request reaches. tests/front/routes.py sends the requests."""
import itertools
import json
import re
from fnmatch import fnmatchcase

from deploy.stack import APIS, UI, Stack, on, same
from serve.paths import ROOT

ANY = "x-amazon-apigateway-any-method"
PARAMETER = re.compile(r"\{\w+\}")
CONTEXT = "/contexts/.c"
CODECS = {"/x/encode", "/x/decode", "/x/infer"}

# Requests without a route. The write function knows every method of a path, so it gives the right `Allow`.
UNROUTED = [("DELETE", "/subjects"), ("POST", "/subjects"), ("POST", "/compatibility"), ("OPTIONS", "/subjects/s"), ("OPTIONS", "/")]


def rank(pattern, path):
    """How exactly a path of the gateway fits: smaller is better, None is not at all."""
    wanted, given, ranks = pattern.strip("/").split("/"), path.strip("/").split("/"), []
    for i, part in enumerate(wanted):
        if part == "{proxy+}":
            return ranks + [2] if len(given) > i and given[i] else None
        if i >= len(given) or not (part == given[i] or (part.startswith("{") and given[i])):
            return None
        ranks.append(1 if part.startswith("{") else 0)
    return ranks if len(wanted) == len(given) else None


def operation_of(stack, method, path):
    paths = stack.body["paths"]
    fits = [(rank(pattern, path), pattern) for pattern in paths]
    _, best = min(fit for fit in fits if fit[0] is not None)
    return paths[best].get(method.lower()) or paths[best][ANY]


def by_gateway(stack, method, path):
    return operation_of(stack, method, path)["x-amazon-apigateway-integration"]["uri"]


def by_load_balancer(stack, method, path):
    def holds(condition):
        if condition["Field"] == "http-request-method":
            return method in condition["HttpRequestMethodConfig"]["Values"]
        return any(fnmatchcase(path, pattern) for pattern in condition["PathPatternConfig"]["Values"])

    rules = sorted(stack.all("ListenerRule").values(), key=lambda rule: rule["Priority"])
    matches = (rule["Actions"] for rule in rules if all(map(holds, rule["Conditions"])))
    (action,) = next(matches, stack.one("Listener")["DefaultActions"])
    return stack.behind(action["TargetGroupArn"])["Targets"][0]["Id"]


def route_table():
    """Each route with its function. docs/reference/openapi.json is made from the table; only a route that writes has the answer 405."""
    paths = json.loads((ROOT / "docs" / "reference" / "openapi.json").read_text())["paths"]
    for pattern, methods in paths.items():
        for method, operation in methods.items():
            for sent in ("GET", "HEAD") if method == "get" else (method.upper(),):
                yield sent, pattern, "Write" if "405" in operation["responses"] else "Read"


def requests():
    """A request for each route, without and with the prefix of a context. The prefix alone names the context, and not `/`."""
    for method, pattern, function in route_table():
        for prefix in ("",) if pattern == "/" else ("", CONTEXT):
            yield method, prefix + PARAMETER.sub("1", pattern), function


def lookalikes():
    """Each POST that writes, with each word of any path as the value of each of its parameters."""
    words = {word for _, pattern, _ in route_table() for word in PARAMETER.sub("", pattern).split("/") if word}
    for method, pattern, function in route_table():
        for whole in (pattern, "/contexts/{context}" + pattern) if (method, function) == ("POST", "Write") else ():
            for found, word in itertools.product(PARAMETER.finditer(whole), sorted(words)):
                yield method, PARAMETER.sub("1", whole[:found.start()] + word + whole[found.end():]), function


def misrouted(stack, variant, wanted):
    route = by_gateway if variant in APIS else by_load_balancer
    return ["%s %s is not sent to %sFunction" % request for request in wanted if "<%sFunction" % request[2] not in route(stack, *request[:2])]


@on(*APIS, "load-balancer")
def a_route_reaches_the_read_function_unless_it_writes(variant):
    same(misrouted(Stack(variant), variant, requests()), [])
    same(misrouted(Stack(variant), variant, [(*request, "Write") for request in UNROUTED]), [])


@on("default", "load-balancer")
def no_name_makes_a_write_look_like_a_read(variant):
    same(misrouted(Stack(variant), variant, lookalikes()), [])


@on(*APIS)
def a_base_path_changes_no_route_and_reaches_each_function(variant):
    """A custom domain removes its base path before the gateway matches. The event has it, so each function removes it, too."""
    stack = Stack(variant, BasePath="/registry", Codecs="true")
    same(stack.body["paths"], Stack(variant, Codecs="true").body["paths"])
    same({stack.variables(name)["REGISTRAR_BASE_PATH"] for name in stack.all("Function")}, {"/registry"})


@on(*APIS)
def only_the_codecs_reach_their_function_which_only_reads(variant):
    stack = Stack(variant, Codecs="true")
    reached = {path for method, path, _ in requests() if "<CodecFunctionAliaslive>" in by_gateway(stack, method, path)}
    same(reached, CODECS | {CONTEXT + path for path in CODECS})
    same(*([policy["PolicyDocument"] for policy in stack.all("Role")[name + "FunctionRole"]["Policies"]] for name in ("Codec", "Read")))
    same([name for name in Stack(variant).resources if "Codec" in name], [])


@on(*APIS)
def each_path_takes_every_method(variant):
    for methods in Stack(variant, **UI).body["paths"].values():
        same(set(methods) - {"post", "parameters"}, {"get", "head", ANY})


@on("load-balancer")
def each_rule_is_within_the_quotas_of_a_load_balancer(variant):
    rules = Stack(variant, **UI).all("ListenerRule").values()
    same(len({rule["Priority"] for rule in rules}), len(rules))
    for rule in rules:
        values = [(each.get("PathPatternConfig") or each["HttpRequestMethodConfig"])["Values"] for each in rule["Conditions"]]
        assert max(map(len, values)) <= 3 and sum(map(len, values)) <= 5 and len(re.findall("[*?]", str(values))) <= 5, values
