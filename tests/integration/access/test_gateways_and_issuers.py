"""Behind real proxies, issuers of tokens and certificates, and gateways with limits."""
import contextlib
import datetime
import itertools
import json
import ssl
import time
from dataclasses import replace

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.serialization import Encoding
from joserfc import jwt
from joserfc.jwk import ECKey, RSAKey

from serve.access.workplace import Certificate, bearer, who
from serve.http_client import Http
from serve.stub import Response, forward

RSA = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"]
SPIFFE = "spiffe://example.org/ns/shop/sa/orders"


@pytest.mark.parametrize(("kind", "size", "algorithms"), [(RSAKey, 2048, RSA), (ECKey, "P-384", ["ES384"])])
def test_a_key_takes_the_algorithms_of_its_family_unless_one_is_named(serve, kind, size, algorithms):
    key, other, only = kind.generate_key(size), kind.generate_key(size), algorithms[-1]
    jwk, pem = key.as_dict(private=False), key.as_pem(private=False).decode()
    sources = {"pem": {"pem": pem}, "set": {"jwks": {"keys": [jwk]}},
               "only-pem": {"pem": pem, "algorithm": only}, "only-set": {"jwks": {"keys": [jwk | {"alg": only}]}}}
    issuers = [{"name": name, "issuer": name, "audience": "registry", **source} for name, source in sources.items()]
    server = serve(env={"REGISTRAR_ISSUERS": json.dumps(issuers)})
    for name, algorithm, signer in itertools.product(sources, algorithms, (key, other)):
        claims = {"iss": name, "aud": "registry", "sub": "ann", "exp": int(time.time()) + 600}
        token = jwt.encode({"alg": algorithm}, claims, signer, algorithms=[algorithm])
        is_good = signer is key and (algorithm == only or not name.startswith("only"))
        assert who(server, bearer(token)) == (f"jwt:{name}:ann" if is_good else 401), (name, algorithm)


@pytest.mark.parametrize(("subject", "uris", "rules", "principal"), [
    ("", [SPIFFE], "DEFAULT", f"cert:{SPIFFE}"),
    ("CN=ann", [SPIFFE], "DEFAULT", "cert:CN=ann"),
    ("O=SPIRE", [SPIFFE], r"RULE:spiffe:.*\/sa\/(.*)/$1/", "cert:orders"),
    ("", [SPIFFE, SPIFFE + "2"], "DEFAULT", 401),
    ("", ["CN=ann"], "DEFAULT", 401),
])
def test_the_uri_names_a_certificate_whose_subject_does_not(serve, tmp_path, subject, uris, rules, principal):
    with contextlib.chdir(tmp_path):
        ca = Certificate("ca")
        _, client = Certificate("server", ca), Certificate("client", ca)
    now, day = datetime.datetime.now(datetime.UTC), datetime.timedelta(1)
    builder = x509.CertificateBuilder(ca.subject, x509.Name.from_rfc4514_string(subject), client.key.public_key(), 1, now - day, now + day)
    builder = builder.add_extension(x509.SubjectAlternativeName(map(x509.UniformResourceIdentifier, uris)), critical=not subject)
    (tmp_path / "client.pem").write_bytes(builder.sign(ca.key, hashes.SHA256()).public_bytes(Encoding.PEM))
    server = serve("--tls-cert", tmp_path / "server.pem", "--tls-key", tmp_path / "server.key", "--tls-client-ca", tmp_path / "ca.pem",
                   env={"REGISTRAR_CERTIFICATE_RULES": rules})
    tls = ssl.create_default_context(cafile=tmp_path / "ca.pem")
    tls.load_cert_chain(tmp_path / "client.pem", tmp_path / "client.key")
    assert who(server, tls=tls) == principal


@pytest.mark.parametrize("words", [["versions", "shop/a.proto"], ["register", "shop/a.proto", "shop/a.proto"], ["push", "."],
                                   ["export", "--bundle", "out.jsonl"]])
def test_a_command_names_a_proxy_that_decodes_slashes(serve, stub, registrar, tmp_path, words):
    url = serve().url
    (tmp_path / "shop").mkdir()
    (tmp_path / "shop/a.proto").write_text('syntax = "proto3"; message A {}')
    assert registrar("push", ".", "--url", url).returncode == 0
    front = stub(lambda request: forward(url, replace(request, path=request.path.replace("%2F", "/"))))
    done = registrar(*words, "--url", front.url)
    assert done.returncode == (3 if words[0] == "register" else 1) and "a proxy may have decoded its %2F" in done.stderr, done.stderr


@pytest.mark.parametrize("status", [429, 502])
def test_a_command_says_once_that_it_was_slowed(serve, stub, registrar, tmp_path, status):
    url, numbers = serve().url, itertools.count()
    for number in range(6):
        (tmp_path / f"r{number}.avsc").write_text(json.dumps({"type": "record", "name": f"R{number}", "fields": []}))
    front = stub(lambda request: Response("", status) if next(numbers) in (2, 3, 15) else forward(url, request))
    done = registrar("push", ".", "--url", front.url)
    assert (done.returncode, done.stderr.count("more slowly"), len(Http(url).get("/subjects").json)) == (0, 1, 6), done.stderr


def test_only_the_sender_of_a_correctly_signed_token_learns_why_it_is_refused(serve, registrar):
    key, other = ECKey.generate_key("P-256"), ECKey.generate_key("P-256")
    issuer = {"name": "corp", "issuer": "corp", "audience": "hidden", "pem": key.as_pem(private=False).decode()}
    url = serve(env={"REGISTRAR_ISSUERS": json.dumps([issuer])}).url
    for signer, change, cause in [(key, {"aud": "account"}, "another audience"), (key, {"exp": 1}, "has expired"),
                                  (key, {"sub": ""}, "no valid subject"), (key, {"iss": "other"}, None), (other, {"exp": 1}, None)]:
        token = jwt.encode({"alg": "ES256"}, {"iss": "corp", "aud": "hidden", "sub": "ann", "exp": int(time.time()) + 600} | change, signer)
        challenge = Http(url).get("/subjects", headers=bearer(token)).headers["www-authenticate"]
        assert ("error_description" in challenge) == bool(cause) and "hidden" not in challenge
        done = registrar("doctor", url, env={"SCHEMA_REGISTRY_BEARER_AUTH_TOKEN": token})
        assert done.returncode == 5 and (cause or "the server's log") in done.stdout, done
