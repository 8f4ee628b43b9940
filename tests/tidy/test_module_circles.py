"""The check of tests/tidy finds circles of imports that span folders, and only those."""


import modules
import pytest

# The feature `a` has a circle of its own, and uses `b`, which uses `protocol` through the root of the crate.
CRATE = {
    "lib.rs": "mod endpoints; mod protocol; pub use protocol::reply::Reply; pub use endpoints::table::ROUTES;",
    "protocol/mod.rs": "pub(crate) mod reply;",
    "protocol/reply.rs": "pub struct Reply;",
    "endpoints/mod.rs": "mod a; mod b; pub(crate) mod table;",
    "endpoints/table.rs": "use super::{a::routes, b::routes as other};",
    "endpoints/a/mod.rs": "mod routes; mod bodies;",
    "endpoints/a/routes.rs": "use super::bodies::read; use crate::endpoints::b::routes::GET;",
    "endpoints/a/bodies.rs": "use super::routes::NAME;",
    "endpoints/b/mod.rs": "mod routes;",
    "endpoints/b/routes.rs": "use crate::Reply;",
}


@pytest.fixture
def circles(tmp_path):
    def of(changes):
        for name, code in (CRATE | changes).items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(code)
        return modules.folder_circles(tmp_path, ["endpoints"])

    return of


def test_circles_inside_a_folder_and_in_tests_are_allowed(circles):
    assert circles({"protocol/reply.rs": "#[cfg(test)]\nmod tests { use crate::ROUTES; }"}) == []


def test_two_features_that_use_each_other(circles):
    assert circles({"endpoints/b/routes.rs": "fn f() { crate::endpoints::a::bodies::read() }"}) == [
        ["endpoints/a/routes.rs uses endpoints/b/routes.rs", "endpoints/b/routes.rs uses endpoints/a/bodies.rs"]
    ]


def test_a_circle_through_the_exports_of_the_crate(circles):
    (circle,) = circles({"protocol/reply.rs": "use crate::ROUTES;"})
    assert circle[-2:] == ["endpoints/b/routes.rs uses protocol/reply.rs", "protocol/reply.rs uses endpoints/table.rs"]
