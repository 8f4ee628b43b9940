"""What `init` makes of an application's repository."""
import json

import pytest

from schema_trees import commit, record, said, write

ORDER = "src/main/avro/order.avsc"


def pom(configuration):
    return f"""<?xml version="1.0"?><project><properties><avro>${{project.basedir}}/src/main/avro</avro></properties>
      <build><plugins><plugin><configuration>{configuration}</configuration></plugin></plugins></build></project>"""


@pytest.mark.parametrize(("name", "build"), [
    ("pom.xml", pom(f"<subjects><!-- <old-value>{ORDER}</old-value> --><orders-value>{ORDER}</orders-value></subjects>")),
    ("pom.xml", pom("<subjects><orders-value>${avro}/order.avsc</orders-value></subjects>")),
    ("pom.xml", pom(f"<artifacts><artifact><file>{ORDER}</file><artifactId>orders-value</artifactId></artifact></artifacts>")),
    ("build.gradle", f"schemaRegistry {{ register {{\n// subject('old-value', '{ORDER}')\nsubject('orders-value', '{ORDER}', 'AVRO') }} }}"),
    ("build.gradle.kts", f'schemaRegistry {{ register {{ subject("orders-value", "$projectDir/{ORDER}") }} }}'),
])
def test_the_subjects_of_the_build_are_taken(online, tmp_path, name, build):
    write(tmp_path, {name: build, ORDER: record("shop.Order", id="long")})
    assert "no file has a topic" not in said(online("init"))
    said(online("push"))
    assert online("subjects").stdout == "orders-value\n"


def test_java_strings_are_named_with_the_setting_of_the_producer(registrar, tmp_path):
    write(tmp_path, {"pom.xml": pom("<stringType>String</stringType>"), ORDER: record("shop.Order", id="string")})
    assert "avro.remove.java.properties=true" in said(registrar("init"))


def test_a_copy_in_a_second_module_is_checked(registrar, tmp_path):
    files = [f"{module}/{ORDER}" for module in ("consumer", "producer")]
    write(tmp_path, dict.fromkeys(files, record("shop.Order", id="long")))
    said(registrar("init"))
    commit(tmp_path, {})
    for file in files:
        write(tmp_path, {other: record("shop.Order", id="int" if other == file else "long") for other in files})
        assert f"{file}: incompatible" in said(registrar("check", "--git", "HEAD", "--git", "main"), 3)


def test_a_list_of_types_stands_for_its_record(online, tmp_path):
    write(tmp_path, {"pom.xml": pom(f"<subjects><orders-value>{ORDER}</orders-value></subjects>"),
                     ORDER: [record("shop.Line", count="int"), record("shop.Order", line="shop.Line")]})
    said(online("init"))
    said(online("push"))
    said(online("register", "lines-value", f"{ORDER}#shop.Line"))
    assert [json.loads(online("get", subject).stdout)["name"] for subject in ("orders-value", "lines-value")] == ["Order", "Line"]


def test_configuration_gets_no_subject_and_no_line_of_its_own(online, tmp_path):
    write(tmp_path, {ORDER: record("shop.Order", id="long"), "chart/Chart.yaml": "name: shop", "chart/values.yaml": "replicas: 1",
                     "chart/values.schema.json": {"type": "object", "properties": {}}, "samples/order.json": {"id": 1}})
    assert "values" not in said(online("init"))
    said(online("push"))
    assert online("subjects").stdout == "shop.Order\n"
