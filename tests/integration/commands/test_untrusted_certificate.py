"""A command says in words why it refuses a server's certificate."""
from datetime import UTC, datetime, timedelta

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa

from support.schema_trees import write

PEM = serialization.Encoding.PEM


def self_signed(key):
    name, now, day = x509.Name.from_rfc4514_string("CN=localhost"), datetime.now(UTC), timedelta(days=1)
    return x509.CertificateBuilder(name, name, key.public_key(), 1, now - day, now + day).sign(key, hashes.SHA256()).public_bytes(PEM)


def test_a_trusted_ca_of_the_same_name_with_another_kind_of_key(serve, registrar, tmp_path):
    key = ec.generate_private_key(ec.SECP256R1())
    write(tmp_path, {"ca.pem": self_signed(rsa.generate_private_key(65537, 2048)), "server.pem": self_signed(key),
                     "server.key": key.private_bytes(PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())})
    (tmp_path / "server.key").chmod(0o600)
    server = serve("--in-memory", "--tls-cert", tmp_path / "server.pem", "--tls-key", tmp_path / "server.key")

    message = registrar("subjects", "--url", server.url, "--ca-file", "ca.pem").stderr
    assert "its signature does not fit" in message and "--ca-file" in message and "[" not in message
