"""moto's server with one request at a time: `server.py`. Prints its port on a line of its own once it listens.

DynamoDB isolates transactions from each other. moto carries one out action by action on plain objects, and restores the whole
table if one fails, so it also undoes the writes of other requests. So requests wait for each other here. moto also copies the
table once for each action of a transaction. Here it is copied once, and shares the items that no action updates in place. Otherwise a
transaction on a large table would take seconds, which a registry rightly takes for an outage.
"""
import copy
import logging
import os
import threading

# Every registry under test has a region of its own, and so tables of its own.
os.environ["MOTO_ALLOW_NONEXISTENT_REGION"] = "true"

import moto.dynamodb.models
import shortcuts
from moto.core.model_instances import reset_model_data
from moto.dynamodb.models.table import Table
from moto.moto_server.werkzeug_app import DomainDispatcherApplication, MotoRequestHandler, create_backend_app
from werkzeug.serving import make_server

TRANSACT_WRITE_ITEMS = moto.dynamodb.models.DynamoDBBackend.transact_write_items


class Copies:
    """Replaces the module `copy`: during one request each table is copied once."""

    def __init__(self):
        self.of_tables = {}
        self.updated_keys = []

    def transact_write_items(self, backend, actions):
        self.updated_keys = [action["Update"].get("Key", {}) for action in actions if "Update" in action]
        return TRANSACT_WRITE_ITEMS(backend, actions)

    def items_of(self, table):
        updated = [key.get(table.hash_key_attr) for key in self.updated_keys]
        items = copy.copy(table.items)
        for key, partition in table.items.items():
            items[key] = copy.deepcopy(partition) if {key.type: key.value} in updated else copy.copy(partition)
        return items

    def deepcopy(self, thing):
        if not isinstance(thing, Table):
            return copy.deepcopy(thing)
        if id(thing) not in self.of_tables:
            self.of_tables[id(thing)] = copy.deepcopy(thing, {id(thing.items): self.items_of(thing)})
        return self.of_tables[id(thing)]


class OneAtATime:
    def __init__(self, app):
        self.app = app
        self.lock = threading.Lock()
        self.copies = moto.dynamodb.models.copy = Copies()
        moto.dynamodb.models.DynamoDBBackend.transact_write_items = lambda backend, actions: self.copies.transact_write_items(backend, actions)

    def __call__(self, environ, start_response):
        with self.lock:
            self.copies.of_tables.clear()
            # moto keeps every copy of an item for its dashboard, until Python's garbage collector pauses for seconds.
            reset_model_data()
            return list(self.app(environ, start_response))


class Quiet(MotoRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_request(self, *_):
        pass


def main():
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    shortcuts.install()
    app = OneAtATime(DomainDispatcherApplication(create_backend_app))
    server = make_server("127.0.0.1", 0, app, threaded=True, request_handler=Quiet)
    print(server.server_port, flush=True)
    server.serve_forever()


if __name__ == "__main__":
    main()
