"""The other tests list a registry while a watch writes to it."""


def test_a_list_ends_if_a_version_comes_between_its_pages(source, monkeypatch):
    source.register("b", '"int"')
    send, pages = source.must, []

    def register_after_the_first_page(method, path):
        pages.append(send(method, path))
        assert len(pages) < 10, "the list does not end"
        send("POST", "/subjects/a/versions", {"schema": '"int"'})
        return pages[-1]

    monkeypatch.setattr(source, "must", register_after_the_first_page)
    assert list(source.versions()) == [("b", 1)] and pages[0] == pages[1]
