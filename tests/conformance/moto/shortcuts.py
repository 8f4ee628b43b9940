"""Spares moto work that cannot change a response. tests/integration/storage/test_moto_server.py compares the responses with those of plain moto."""
import copy
import inspect

from moto.core.serialize import JSONSerializer
from moto.dynamodb.models.table import Table

QUERY = Table.query
QUERY_SIGNATURE = inspect.signature(QUERY)
GET_VALUE = JSONSerializer.get_value


def query_one_partition(table, hash_key, *arguments, **named):
    """moto sorts the whole table for each query, and then keeps one partition."""
    if not QUERY_SIGNATURE.bind(table, hash_key, *arguments, **named).arguments.get("index_name"):
        table = copy.copy(table)
        table.items = {hash_key: table.items[hash_key]} if hash_key in table.items else {}
    return QUERY(table, hash_key, *arguments, **named)


def get_value_without_aliases(serializer, value, key, shape):
    """An attribute value has one of ten types. moto looks for each of the other nine under several names."""
    if isinstance(value, dict) and hasattr(shape, "parent") and shape.parent.name == "AttributeValue":
        return value.get(key)
    return GET_VALUE(serializer, value, key, shape)


def install():
    Table.query = query_one_partition
    JSONSerializer.get_value = get_value_without_aliases
