"""A command acts on what it names."""
import pytest

from support.copying import schema
from support.registry import Registry


@pytest.mark.parametrize("command", ["delete old --permanent --yes", "delete old --version 1", "delete old --keep-last 1 --yes",
                                     "state old@1 --set disabled", "drafts discard old 1"])
def test_nothing_is_destroyed_through_an_alias_without_the_flag(online, command):
    registry = Registry(online.url)
    for mark in (1, 2):
        registry.register("target", schema(mark))
    registry.do("POST", "/subjects/target/drafts", {"schema": '"int"'})
    registry.do("PUT", "/config/old", {"alias": "target"})

    def state():
        return [registry.ask("GET", f"/subjects/target/{part}") for part in ("versions", "versions/1/state", "drafts")]

    before, done = state(), online(*command.split())
    assert done.returncode == 2 and "alias of target" in done.stderr and state() == before, done
    done = online(*command.split(), "--follow-alias")
    assert done.returncode == 0 and "acts on target" in done.stderr and state() != before, done


@pytest.mark.parametrize("variable", ["SCHEMA_REGISTRY_URL", "REGISTRAR_TABLE", "REGISTRAR_PROFILE", "REGISTRAR_CONFIG"])
def test_a_backup_guesses_no_folder_beside_another_registry(serve, registrar, tmp_path, variable):
    serve("--data", tmp_path / "registrar-data")
    done = registrar("backup", "copy", env={variable: "elsewhere"})
    assert done.returncode == 2 and variable in done.stderr and not (tmp_path / "copy").exists(), done
    assert registrar("backup", "--data", "registrar-data", "copy", env={variable: "elsewhere"}).returncode == 0


def test_a_refusal_through_an_alias_is_shown_only_to_readers_of_its_target(serve, registrar, tmp_path):
    keys = [registrar("keys", "create", "--data", "data", "--principal", "p", "--role", role).stdout.strip()
            for role in ("administrator", "operator=shop-*")]
    url = serve("--data", tmp_path / "data").url
    admin, shop = (Registry(url, {"Authorization": f"Bearer {key}"}) for key in keys)
    admin.register("salaries", "int")
    admin.do("PUT", "/config/shop-staff", {"alias": "salaries"})
    assert admin.ask("POST", "/subjects/shop-staff/versions", {"schema": '"string"'})[0] == 409
    assert [len(admin.get(f"/x/refusals?subject={name}")["refusals"]) for name in ("salaries", "shop-staff")] == [1, 1]
    assert shop.ask("GET", "/x/refusals?subject=shop-staff")[0] == 403
    admin.do("DELETE", "/config/shop-staff")
    assert shop.get("/x/refusals?subject=shop-staff")["refusals"] == []
