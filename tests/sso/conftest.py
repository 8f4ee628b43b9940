"""Single sign-on, with the settings that the manual gives for each provider."""
import json
import re

import pytest

from serve.paths import ROOT


@pytest.fixture
def documented(tmp_path):
    """Returns the issuer in a section of the manual, with a client secret that exists."""
    (tmp_path / "secret").touch(0o600)
    (tmp_path / "secret").write_text("example")

    def issuer(provider, url="https://sso.example.com"):
        page = (ROOT / "docs/security/single-sign-on.md").read_text().replace("https://sso.example.com", url)
        (setting,) = json.loads(re.search(rf"^### {provider}\n.*?^```json\n(.*?)^```", page, re.S | re.M)[1])
        setting["signIn"]["clientSecretFile"] = str(tmp_path / "secret")
        return setting

    return issuer
