"""Destinations at which an exporter cannot make an equal copy."""
from serve.stub import Response, forward
from support.registry import Registry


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
            assert (status, refusal["error_code"]) == (409, 40951) and "ends in a context" in refusal["message"], refusal
    assert source.get("/exporters") == ["copy"] and destination.versions() == {}


def test_a_refused_configuration_pauses_the_exporter_until_it_is_resumed(serve, stub):
    destination, refused = Registry(serve().url), {("PUT", "/config/s")}
    refusal = Response({"error_code": 42299, "message": "not here"}, 422)
    front = stub(lambda request: refusal if (request.method, request.path.split("?")[0]) in refused
                 else forward(destination.url, request)).url
    source = Registry(serve(env={"REGISTRAR_EXPORTER_DESTINATIONS": front}).url)
    source.register("s", "int")
    source.do("PUT", "/config/s", {"compatibility": "FULL"})
    source.export(front)
    assert "not here" in source.paused()
    refused.clear()
    source.do("PUT", "/exporters/copy/resume")
    source.settle()
    assert destination.get("/config/s") == source.get("/config/s") and destination.versions() == source.versions()



def test_a_second_exporter_does_not_remove_the_copy_of_the_first(serve):
    destination = Registry(serve().url)
    for _ in range(2):
        source = Registry(serve(env={"REGISTRAR_EXPORTER_DESTINATIONS": destination.url}).url)
        source.register("s", "int")
        source.export(destination.url)
        source.settle()
    for query in ("", "?permanent=true"):
        source.do("DELETE", f"/subjects/s{query}")
    source.settle()
    assert destination.get("/schemas/ids/1")["schema"] == '"int"' and "keeps copies" in source.status()["warning"]
