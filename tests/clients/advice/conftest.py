"""These tests follow registrar's advice, and then take the next ordinary steps. Records stay right, unless the failure is loud or announced."""

import pytest

from clients.advice.applications import JavaBuilds, PythonAvro
from clients.advice.rollout import Project


@pytest.fixture
def project(tmp_path, serve, registrar):
    return Project(tmp_path, serve().url, registrar)


@pytest.fixture(scope="module")
def java(tmp_path_factory):
    """Builds a Java application from the Avro file of a folder."""
    with JavaBuilds(tmp_path_factory.mktemp("classes")) as builds:
        yield builds.build


@pytest.fixture(params=["python", "java"])
def build(request, java):
    return java if request.param == "java" else PythonAvro
