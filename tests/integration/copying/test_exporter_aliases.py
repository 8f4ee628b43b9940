"""An exporter gives the subject in `aliasForDeks` its name at the destination, whether or not it copies that subject."""
import pytest

from support.registry import Registry


@pytest.mark.parametrize(("holder", "renamed"), [("holder", "x.holder"), ("unlisted", "x.unlisted"), (":.team:keys", ":.eu.team:x.keys")])
def test_the_subject_that_holds_the_deks_of_another_is_renamed(serve, holder, renamed):
    destination = Registry(serve().url)
    source = Registry(serve(env={"REGISTRAR_EXPORTER_DESTINATIONS": destination.url}).url)
    source.register(holder, "int")
    source.register("user", "long")
    source.do("PUT", "/config/user", {"aliasForDeks": holder})
    source.export(destination.url, subjects=["user", "holder"], subjectRenameFormat="x.${subject}", contextType="CUSTOM", context="eu")
    source.settle()
    assert destination.get("/config/:.eu:x.user")["aliasForDeks"] == renamed
