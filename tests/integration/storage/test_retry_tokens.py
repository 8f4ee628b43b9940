"""Which request token a retried transaction has, against a table that remembers the result of every token."""
import json
import uuid

import pytest

from serve.stub import Response, forward
from support.schema_trees import said, write

CONFLICT = "TransactionConflict"
THROTTLED = "ThrottlingError"
LOST_REQUEST = "lost request"
LOST_RESPONSE = "lost response"
NO_ANSWER = Response({"__type": "InternalServerError", "message": "unknown outcome"}, 500)


def cancellation(actions, code):
    """It blames a mere check, because a conflict on the subject's head would restart the operation with a new transaction."""
    reasons = [{"Code": "None"} for _ in actions]
    checked = next(position for position, action in enumerate(actions) if "ConditionCheck" in action)
    reasons[checked]["Code"] = code
    return Response({"__type": "TransactionCanceledException", "Message": "cancelled", "CancellationReasons": reasons}, 400)


class RememberingTable:
    """Gives the first sends of a registration their faults. Afterwards, a known token gets its first result again."""

    def __init__(self, url):
        self.url = url
        self.faults = []
        self.tokens = []
        self.results = {}

    def __call__(self, request):
        if not request.headers["X-Amz-Target"].endswith("TransactWriteItems") or b"orders-value" not in request.body:
            return forward(self.url, request)

        transaction = json.loads(request.body)
        token = transaction["ClientRequestToken"]
        self.tokens.append(token)
        fault = self.faults.pop(0) if self.faults else None
        if fault == LOST_REQUEST:
            return NO_ANSWER
        if fault in (CONFLICT, THROTTLED):
            refusal = cancellation(transaction["TransactItems"], fault)
            self.results.setdefault(token, refusal)
            return refusal

        if token not in self.results:
            self.results[token] = forward(self.url, request)
        return NO_ANSWER if fault == LOST_RESPONSE else self.results[token]


@pytest.mark.parametrize(("faults", "tokens"), [
    ([CONFLICT], "ab"),
    ([THROTTLED, CONFLICT, THROTTLED], "abcd"),
    ([LOST_REQUEST], "aa"),
    ([LOST_RESPONSE], "aa"),
    ([LOST_RESPONSE, CONFLICT, THROTTLED], "aaaa"),
    ([CONFLICT, LOST_RESPONSE, CONFLICT], "abbb"),
])
def test_a_retry_has_a_new_token_until_an_outcome_is_unknown(registrar, serve, stub, dynamodb, tmp_path, faults, tokens):
    table = RememberingTable(dynamodb)
    place = ["--table", f"t-{uuid.uuid4().hex}", "--endpoint", stub(table).url]
    said(registrar("table", "create", *place))
    url = serve(*place).url
    write(tmp_path, {"order.avsc": '"int"'})

    table.faults = list(faults)
    said(registrar("register", "orders-value", "order.avsc", "--url", url))

    assert [table.tokens.index(token) for token in table.tokens] == [tokens.index(letter) for letter in tokens]
    assert json.loads(registrar("versions", "orders-value", "--json", "--url", url).stdout) == [1]
