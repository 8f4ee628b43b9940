"""The clients for Node, Go and Rust work unchanged, and each client can sign in."""
import pytest

from runner.places import TARGET

NODE, GO, RUST = [pytest.mark.needs("node-clients")], [pytest.mark.needs("go-client")], [pytest.mark.needs("rust-client"), pytest.mark.long]


@pytest.mark.needs("node-clients")
@pytest.mark.parametrize("name", ["kafkajs", "confluentinc", "rules"])
def test_node(script, name):
    script("clients/against_serve.py", "node", f"tests/clients/node/{name}.js")


@pytest.mark.needs("go-client")
def test_go_drives_an_exporter(script):
    script("clients/go/exporters/run.py", TARGET / "clients-go-exporters")


@pytest.mark.long
@pytest.mark.needs("rust-client")
def test_rust(script):
    script("clients/against_serve.py", TARGET / "clients-rust/debug/registrar-client-tests")


@pytest.mark.parametrize("language", [pytest.param("node", marks=NODE), pytest.param("go", marks=GO), pytest.param("rust", marks=RUST)])
def test_the_snippet_of_the_manual(script, language):
    script("clients/snippets.py", language)


@pytest.mark.parametrize("clients", [
    pytest.param("confluent-kafka confluentinc kafkajs curl", marks=pytest.mark.needs("node-clients", "curl")),
    pytest.param("go", marks=GO),
    pytest.param("rust", marks=RUST),
])
def test_authentication(script, clients):
    script("clients/closed/run.py", *clients.split())


@pytest.mark.needs("node-clients", "curl")
def test_openid_connect(script):
    script("clients/closed/oidc.py")
