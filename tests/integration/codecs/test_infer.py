"""`registrar infer`. The files in `data/tables` are what the tools of PostgreSQL 15 and SQLite 3.40 printed."""
import json
import os
import subprocess
from pathlib import Path

import fastavro
import pytest

from serve.http_client import Http
from serve.process import binary

TABLES = Path(__file__).parent / "data/tables"
ORDERS = ("id:long customer_id:uuid note:string? total:decimal(10,2) tags:[string]? grid:[int]? ip:string created_at:timestamp-micros "
          "due:local-timestamp-micros? key:bytes? wait:string?")
TWO = "id:long total:decimal(10,2)?"
MYSQL = r"""CREATE TABLE `t` (
  `id` bigint NOT NULL AUTO_INCREMENT COMMENT 'it\'s, (not null',
  `total` decimal(10,2) DEFAULT NULL,
  PRIMARY KEY (`id`),
  KEY `by_total` (`total`),
  CONSTRAINT `c` CHECK ((`total` is not null))
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4"""


def short(of):
    if isinstance(of, list):
        return "|".join(short(branch) for branch in of if branch != "null") + "?" * ("null" in of)
    if isinstance(of, str):
        return of
    if of["type"] in ("array", "map"):
        return f"[{short(of['items'])}]" if "items" in of else f"map<{short(of['values'])}>"
    if of["type"] == "record":
        return "{" + " ".join(f"{field['name']}:{short(field['type'])}" for field in of["fields"]) + "}"
    return of.get("logicalType", of["type"]) + (f"({of['precision']},{of['scale']})" if "precision" in of else "")


def fields(done):
    assert done.returncode == 0, done.stderr
    fastavro.parse_schema(json.loads(done.stdout))
    return short(json.loads(done.stdout))[1:-1]


@pytest.mark.parametrize("file", sorted(path.name for path in TABLES.glob("psql-*")))
def test_each_form_of_psql_gives_the_same_record(file, registrar):
    assert fields(registrar("infer", "--columns", TABLES / file)) == ORDERS


def test_a_dump_needs_the_name_of_the_table(registrar):
    dump = ("infer", "--columns", TABLES / "pg_dump.sql")
    assert "--from-table; the description has public.orders, public.other\n" in registrar(*dump).stderr
    assert fields(registrar(*dump, "--from-table", "orders")) == ORDERS
    assert fields(registrar(*dump, "--from-table", "public.other")) == "id:int? feeling:string?"


@pytest.mark.parametrize("text", [
    "cid,name,type,notnull,dflt_value,pk\n0,id,BIGINT,1,,1\n1,total,\"DECIMAL(10,2)\",0,,0\n",
    "cid  name   type           notnull\n---  -----  -------------  -------\n0    id     BIGINT         1\n1    total  DECIMAL(10,2)  0\n",
    "column_name,is_nullable,data_type,numeric_precision,numeric_precision_radix,numeric_scale\nid,NO,bigint,64,2,0\ntotal,YES,numeric,10,10,2",
    "name;type;nullable\nid;bigint;no\ntotal;decimal(10,2);yes\n",
    "sep=;\nOrders;;\n;;\nColumn Name;Data Type;Required\nid;bigint;TRUE\n;;\ntotal;decimal(10,2);FALSE\n;;\n",
    "Column Name,Data Type,Allow Nulls\nid,bigint,\ntotal,decimal(10,2),x\n",
    "id\tbigint\tNO\tPRI\ntotal\tdecimal(10,2)\tYES\t\n",
    "```csv\nname,type,null\nid,bigint,no\ntotal,decimal(10,2),yes\n```\n",
    "#,Name,Type,Nullable\n#,,,\n1,id,bigint,no\n# The sum\n2,total,\"decimal(10,2)\",yes\n",
    "COLUMN_NAME,TYPE_NAME,COLUMN_SIZE,DECIMAL_DIGITS,IS_NULLABLE\nid,BIGINT,19,0,NO\ntotal,DECIMAL UNSIGNED,10,2,YES\n",
    "Name;Type;Length;Not null\nid;bigint;20;yes\ntotal;decimal;10,2;no\n",
    'name,type,null,comment\nid,bigint,no,"two ""lines"",\nwith, some, commas "\ntotal,"decimal(10,2)",yes,5" wide\n',
    '{"fields": [{"name": "id", "type": "bigint", "nullable": false}, {"name": "total", "type": "decimal(10,2)", "nullable": true}]}',
    "id,bigint not null\ntotal,decimal(10,2)\n",
    "Column|Type|Collation|Nullable\nid|bigint||not null\ntotal|numeric(10,2)||\n(2 rows)\n",
    "| Name | Type | Nullable |\n|---|:--|---|\n| id | bigint | no |\n| total | decimal(10, 2) | yes |\n",
    "mysql> describe t;\n+-------+---------------+------+\n| Field | Type          | Null |\n+-------+---------------+------+\n"
    "| id    | bigint        | NO   |\n| total | decimal(10,2) | YES  |\n+-------+---------------+------+\n2 rows in set (0.00 sec)\n",
    "**** 1. row ****\nField: id\n Type: bigint\n Null: NO\n**** 2. row ****\nField: total\n Type: decimal(10,2)\n Null: YES\n",
    MYSQL,
    "Table\tCreate Table\nt\t" + MYSQL.replace("\\'", "''").replace("\n", "\\n"),
    f"+---+\n| Table | Create Table |\n+---+\n| t | {MYSQL} |\n+---+\n",
    "-- Orders\ncreate table if not exists s.t (id bigint, /* a, b */ total numeric (10, 2), constraint k primary key (ID));",
    "create or replace transient table T cluster by (id) (id bigint not null, total NUMBER(10,2) comment 'x');",
    "create external table t (id bigint not null) comment 'x'\npartitioned by (`total` decimal(10,2) comment 'y') stored as orc;",
    "create table t (id bigint not null, total decimal(10,2)) using iceberg partitioned by (total, bucket(16, id))",
    '[{"name": "id", "type": "INTEGER", "mode": "REQUIRED"}, {"name": "total", "type": "NUMERIC", "precision": "10", "scale": "2"}]',
])
def test_tables_are_read_as_tools_print_them(text, registrar):
    assert fields(registrar("infer", "--columns", "-", input=text)) == TWO


@pytest.mark.parametrize("text", [
    "create table t (id int, name text, type text, size int);\nCOPY t (id, name, type, size) FROM stdin;\n1\ta\tb\t2\n\\.\n",
    "create table t (id int, name text, type text, size int);\nINSERT INTO t (id, name, type, size) VALUES\n(1, 'a', 'b', 2);",
    "create table t (\n id int,\n name text,\n type text,\n size int,\n unique (id, name, type)\n);",
    "create table t (\n id int check (j #> '{a}' <> j #- '{b}'),\n name text default (j #>> '{a}'),\n # a, b\n type text, size int);",
    'create table t (id int options(description="a (\\"b\\"), c"), name string, type string, size int);',
    "create table t (id int, name text, type text, size int, key name (name), key date (size), unique text (id));",
])
def test_other_parts_of_sql_do_not_hide_the_columns(text, registrar):
    assert fields(registrar("infer", "--columns", "-", input=text)) == "id:int? name:string? type:string? size:int?"


def test_a_column_may_look_like_an_index(registrar):
    table = "create table t (spatial geometry(Point, 4326), key varchar(max), a int4 unsigned, b int8 unsigned)"
    assert fields(registrar("infer", "--columns", "-", input=table)) == "spatial:string? key:string? a:long? b:decimal(20,0)?"


def test_every_built_in_type_of_postgresql_is_known(registrar):
    types = (TABLES / "postgresql-types.txt").read_text().splitlines()
    columns = ", ".join(f"c{at} {name}, a{at} {name}[]" for at, name in enumerate(types))
    assert len(fields(registrar("infer", "--columns", "-", input=f"create table t ({columns})")).split()) == 2 * len(types)


@pytest.mark.parametrize("dialect, types", [
    ("postgresql", {"timestamp": "local-timestamp-micros", "numeric(3,5)": "decimal(5,5)", "numeric(2,-3)": "decimal(5,0)",
                    "int[][]": "[[int]]", "integer array[4]": "[int]", "bit varying": "bytes", "time with time zone": "string"}),
    ("mysql", {"int(10) unsigned zerofill": "long", "bigint unsigned": "decimal(20,0)", "decimal": "decimal(10,0)", "multipolygon": "bytes",
               "enum('a)','b')": "string", "year": "int", "datetime(6)": "local-timestamp-micros", "vector(3)": "[float]"}),
    ("snowflake", {"variant": "string", "object": "string", "array": "string", "int": "decimal(38,0)", "geography": "string",
                   "timestamp_ltz(9)": "timestamp-micros", "vector(int, 3)": "[decimal(38,0)]", "map(varchar, float)": "map<double>",
                   "object(a boolean not null)": "{a:boolean}"}),
    ("bigquery", {"numeric": "decimal(38,9)", "bignumeric": "decimal(77,38)", "integer": "long", "range<date>": "string",
                  "array<struct<a int64 not null, b array<string>>>": "[{a:long b:[string]?}]", "bytes(5) options(description='a')": "bytes"}),
])
def test_types_follow_the_dialect(dialect, types, registrar):
    columns = ", ".join(f"c{at} {name} not null" for at, name in enumerate(types))
    done = registrar("infer", "--columns", "-", "--dialect", dialect, input=f"create table t ({columns})")
    assert fields(done) == " ".join(f"c{at}:{of}" for at, of in enumerate(types.values()))


def test_another_type_is_mapped_by_a_flag(registrar):
    table = "name,type,null?\na,hstore,N\nb,ltree[],Y\nc,Money,N\nd,TIMESTAMP(3),N"
    refused = registrar("infer", "--columns", "-", input=table)
    assert refused.returncode == 3 and "line 2" in refused.stderr and "--map-type 'hstore=string'" in refused.stderr
    maps = ['hstore={"type": "map", "values": "string"}', "ltree=text", "money=numeric(19,2)", "timestamp(3)=timestamp-millis"]
    done = registrar("infer", "--columns", "-", *[f"--map-type={one}" for one in maps], input=table)
    assert (fields(done), done.stderr) == ("a:map<string> b:[string]? c:decimal(19,2) d:timestamp-millis", "")


@pytest.mark.parametrize("flags, text, said", [
    ([], '{"user-id": 1, "name": "a"}', 'the sample is a map and not a record, because "user-id" is not a valid name'),
    ([], '[{"id": 1}]', "an array is taken as one sample"),
    ([], '{"a": {"b": null}}', "/a/b has no value but null"),
    ([], '{"a": 18446744073709551615}', "/a is a double, which rounds"),
    ([], '{"a": [0.5, 0.10000000000000000001], "b": 1.5}', "/a/* is a double, which rounds its numbers with more digits"),
    ([], '{"a": 99999999999999.999}', "/a is a double, which rounds"),
    ([], '{"a": 1e-400}', "/a is a double, which rounds"),
    (["--columns", "-"], "name,type\na,int", "all fields are nullable"),
    (["--columns", "-"], "name,type,nulls_ok\na,int,0", '"nulls_ok" is not known'),
    (["--columns", "-"], "a,numeric,no\nb,numeric,no", "a, b: numeric is a string"),
    (["--columns", "-"], "a,timestamp,no", "--dialect decides"),
    (["--columns", "-"], "a,timestamp_ntz(9),no", "keeps only microseconds"),
    (["--columns", "-"], "create table t (a int not null);\nalter table t add b int;", "line 2: ALTER TABLE is not applied"),
    (["--columns", "-"], "create table t (a int) as select a, b from u", "takes from its SELECT are left out"),
    (["--columns", "-"], "create table t (a int) engine=InnoDB select b from u", "takes from its SELECT are left out"),
    (["--columns", "-"], "create or replace table t (a int)", "a: int keeps its usual size, but has 38 digits in Snowflake"),
    (["--columns", "-"], "a,bigint,no\nb,variant,no", "a: bigint keeps its usual size, but has 38 digits in Snowflake"),
    (["--columns", "-"], "create table t (like u, a int)", "takes from another table are left out"),
    (["--columns", "-"], "create table t (a int);\nalter table t add column b int unique;", "line 2: ALTER TABLE is not applied"),
    (["--columns", "-"], "create table t (a int);\ncreate table t (b int);", "line 2: t is defined again"),
    (["--columns", "-"], "create table t (a int not null\n b text, c int)", "line 2: b is not read as a column"),
    (["--columns", "-"], 'name,type,comment\na,int,"5 inch\nb,int,x\n', "line 2: a cell begins with a quote"),
    (["--columns", "-"], 'name,type,comment\na,int,"5 inch\nb,int,"7 inch\n', "line 2: a cell begins with a quote"),
    (["--columns", "-", "--dialect", "mysql"], "column_name,data_type\na,decimal", "a: decimal has no precision and scale"),
    (["--type", "json"], '{"a": [{"b": null}]}', "/a/*/b has no value but null"),
    ([], '{"a": {}}', "/a is always empty"),
    (["--columns", "-"], "a,timestamp_ntz,no", "keeps only microseconds"),
    (["--columns", "-"], "a,datetime2,no", "keeps only microseconds"),
    (["--columns", "-"], "a,timestamp(9),no", "keeps only microseconds"),
    (["--columns", "-", "--dialect", "snowflake"], "a,time,no", "keeps only microseconds"),
    (["--columns", "-"], "create table t (a int /* , b int /* old */\n, c int */)", "line 2: */ ends no comment"),
    (["--columns", "-"], "create table t (a int", "do not end with )"),
])
def test_nothing_is_guessed_in_silence(flags, text, said, registrar):
    assert said in registrar("infer", *flags, input=text).stderr


@pytest.mark.parametrize("text", [
    "column_name,is_nullable,data_type,datetime_precision\na,NO,TIMESTAMP_NTZ,3\nb,NO,TIME,9\nc,NO,DATE,0",
    "column_name\tnull?\tdata_type\n" + "\n".join(f"{name}\tfalse\t{json.dumps(of)}" for name, of in [
        ("a", {"type": "TIMESTAMP_NTZ", "precision": 0, "scale": 3}), ("b", {"type": "TIME", "precision": 0, "scale": 9}), ("c", {"type": "DATE"})]),
])
def test_the_digits_of_a_second_may_stand_apart_from_the_type(text, registrar):
    done = registrar("infer", "--columns", "-", input=text)
    assert (fields(done), done.stderr) == ("a:local-timestamp-micros b:time-micros c:date", "registrar: b: time(9) keeps only microseconds\n")


def test_a_mapped_type_may_have_any_digits(registrar):
    table = "column_name,is_nullable,data_type,datetime_precision\na,NO,timestamp with time zone,6\nb,NO,timestamp with time zone,3"
    maps = ["--map-type=timestamp with time zone=string", "--map-type=timestamp(3) with time zone=timestamp-millis"]
    assert fields(registrar("infer", "--columns", "-", *maps, input=table)) == "a:string b:timestamp-millis"


def test_a_definition_may_have_several_lines(registrar):
    table = "create table t (a\n int, b timestamp\n with time zone\n not null, c text\n character set utf8\n default null)"
    done = registrar("infer", "--columns", "-", input=table + ";\nalter table t add constraint k unique (a);")
    assert (fields(done), done.stderr) == ("a:int? b:timestamp-micros c:string?", "")


def test_the_items_of_an_array_can_be_the_samples(registrar):
    done = registrar("infer", "--items", input='[{"id": 1, "id": 2}, {"note": "a"}] []')
    assert (fields(done), done.stderr) == ("id:long? note:string?", "")


def test_joined_files_may_have_a_byte_order_mark_each(registrar):
    assert fields(registrar("infer", input='\ufeff{"a": "\ufeff"}\r\n\ufeff{"b": 1}\ufeff{"b": 2}')) == "a:string? b:long?"
    assert "not JSON" in registrar("infer", input='{"a": 1}\n\uff21{"a": 1}').stderr


def test_memory_does_not_grow_with_the_samples(tmp_path):
    def peak_kb(count):
        with open(tmp_path / "samples", "w") as samples:
            samples.writelines(f'{{"a": "value {n}", "by-id": {{"{n}": 1}}}}\n' for n in range(count))
        process = subprocess.Popen([binary(), "infer", tmp_path / "samples"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        with process:
            _, status, usage = os.wait4(process.pid, 0)
        assert status == 0
        return usage.ru_maxrss

    assert peak_kb(300_000) < peak_kb(10) + 20_000


@pytest.fixture
def extend(serve, registrar):
    """Registers a schema under `s`, and returns the client and a function that extends it."""
    server = serve()
    client = Http(server.url)

    def start(schema, **more):
        assert client.post("/subjects/s/versions", {"schema": schema if isinstance(schema, str) else json.dumps(schema), **more}).status == 200
        return lambda text, *flags: registrar("infer", "--extend", "s", "--url", server.url, *flags, input=text)

    return client, start


def record(name, **types):
    return {"type": "record", "name": name, "fields": [{"name": field, "type": of} for field, of in types.items()]}


def test_a_message_with_unknown_fields_becomes_the_next_version(extend, registrar):
    client, start = extend
    client.put("/config", {"compatibility": "FULL"})
    run = start(record("shop.Order", id="int", bill=record("Address", city="string"), ship=["null", {"type": "array", "items": "Address"}]))
    message = '{"id": 1, "bill": {"city": "a", "zip": 1}, "ship": [{"city": "b", "zip": "x"}], "gift": {"for": "c"}}'
    done = run(message)
    assert fields(done) == "id:int bill:{city:string zip:string|long?} ship:[Address]? gift:{for:string}?"
    assert "/gift is added as optional" in done.stderr
    assert run(message, "--register").stdout == "s: version 2, id 2, new\n"
    assert run(message, "--register", "s").stdout == "s: version 2, id 2, unchanged\n"
    assert "/id stays an int" in run('{"id": 2147483648}').stderr
    assert "/bill stays required" in run('{"id": 1}').stderr
    for misfit, said in [('{"id": "x"}', "allows no string for /id"), ('{"a-b": 1}', '"a-b" cannot be the name')]:
        refused = run(misfit, "--register")
        assert refused.returncode == 3 and said in refused.stderr


def test_an_extended_schema_keeps_its_references(extend):
    client, start = extend
    client.post("/subjects/money/versions", {"schema": json.dumps(record("Money", cents="long"))})
    references = [{"name": "Money", "subject": "money", "version": 1}]
    done = start(record("Order", total="Money"), references=references)('{"total": {"cents": 1}, "note": "a"}', "--register")
    assert done.returncode == 0 and "/total is left as it is" in done.stderr
    assert client.get("/subjects/s/versions/2").json["references"] == references


def test_an_extended_json_schema_keeps_its_digits(extend):
    client, start = extend
    item = '{"type":"object","properties":{"n":{"type":"integer","maximum":99999999999999999999999}},"additionalProperties":false}'
    run = start('{"title":"\\"1\\\\","type":"array","items":{"$ref":"#/definitions/i"},"definitions":{"i":' + item + "}}", schemaType="JSON")
    assert run('[{"n": 1, "new-one": true}]', "--register").returncode == 0
    stored = json.loads(client.get("/subjects/s/versions/2").json["schema"])
    assert stored["title"] == '"1\\'
    assert stored["definitions"]["i"]["properties"] == {"n": {"type": "integer", "maximum": 10**23 - 1}, "new-one": {"type": "boolean"}}


def test_a_table_extends_a_record_by_its_new_columns(extend):
    run = extend[1](record("T", id="long"))
    assert fields(run("create table t (id bigint not null, total decimal(10,2) not null)", "--columns", "-")) == TWO


def test_the_route_names_its_guesses_in_a_body_that_can_be_registered(serve):
    client = Http(serve(env={"REGISTRAR_CODECS": "true"}).url)
    inferred = client.post("/x/infer", {"samples": [{"user-id": 1}]}).json
    assert "user-id" in inferred["notes"][0]
    assert client.post("/subjects/s/versions", inferred).status == 200


def test_a_number_that_a_double_prints_again_gets_no_note(registrar, tmp_path):
    (tmp_path / "a.json").write_text('{"a": "0.10000000000000000001", "b": [0.1, 0.30000000000000004, -1.500000000000000000, 25E-300]}')
    done = registrar("infer", "a.json")
    assert (fields(done), done.stderr) == ("a:string b:[double]", "")


@pytest.mark.parametrize("file", sorted(path.name for path in TABLES.glob("sqlite-*")))
def test_an_integer_of_sqlite_has_64_bits(file, registrar):
    assert " created_ms:long " in fields(registrar("infer", "--columns", TABLES / file))


@pytest.mark.parametrize(("ending", "flags", "expected"), [
    ("", [], "int"), ("", ["--dialect", "sqlite"], "long"), ("STRICT", [], "long"), ("WITHOUT ROWID", [], "long")])
def test_a_statement_without_a_sign_of_sqlite_needs_the_dialect(ending, flags, expected, registrar, tmp_path):
    (tmp_path / "t.sql").write_text(f"CREATE TABLE t (id INTEGER PRIMARY KEY) {ending};")
    assert fields(registrar("infer", "--columns", "t.sql", *flags)) == f"id:{expected}"
