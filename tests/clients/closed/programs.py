"""The program with which each client makes the attempts of run.py."""
import sys

from serve.paths import ROOT, TARGET

PYTHON, NODE = [sys.executable, ROOT / "tests/clients/closed/attempts.py"], ["node", ROOT / "tests/clients/node/attempts.js"]
PROGRAMS = {
    "confluent-kafka": [*PYTHON, "confluent-kafka"],
    "curl": [*PYTHON, "curl"],
    "confluentinc": [*NODE, "confluentinc"],
    "kafkajs": [*NODE, "kafkajs"],
    "rust": [TARGET / "clients-rust/debug/registrar-client-tests", "--attempts"],
    "go": [TARGET / "clients-go"],
}
