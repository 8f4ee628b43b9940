"""A destination at which an exporter could not keep the names of subjects."""
from exporting import Registry


def test_a_destination_that_ends_in_a_context_is_refused(serve):
    destination = Registry(serve().url)
    narrow = destination.url + "/contexts/.z"
    source = Registry(serve(env={"REGISTRAR_EXPORTER_DESTINATIONS": f"{destination.url},{narrow}"}).url)
    source.register("s", "int")
    source.export(destination.url, subjects=["none"])
    source.do("PUT", "/exporters/copy/pause")
    for urls in (narrow + "/", f"{narrow},{destination.url}"):
        config = {"schema.registry.url": urls}
        for call in (("POST", "/exporters", {"name": "narrow", "config": config}), ("PUT", "/exporters/copy/config", config)):
            status, refusal = source.ask(*call)
            assert status == 422 and "ends in a context" in refusal["message"], refusal
    assert source.get("/exporters") == ["copy"] and destination.versions() == {}
