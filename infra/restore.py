"""Restores the table of a registry to a point in time, under a new name: docs/operate/backup-restore.md.

Needs boto3, and takes credentials and region from the environment or the profile. It never writes to the source table.
"""
import argparse
import contextlib
import os
import sys
import time
from datetime import datetime

import boto3
from botocore.exceptions import BotoCoreError, ClientError

CACHE_EPOCHS = 16


def moment(text):
    given = datetime.fromisoformat(text)
    if given.tzinfo is None:
        raise argparse.ArgumentTypeError("%s has no time zone; add Z for UTC" % text)
    return given


def restore(dynamodb, arguments):
    when = {"RestoreDateTime": arguments.time} if arguments.time else {"UseLatestRestorableTime": True}
    dynamodb.restore_table_to_point_in_time(SourceTableName=arguments.source, TargetTableName=arguments.target, **when)
    protect(dynamodb, arguments)


def protect(dynamodb, arguments):
    """Sets what a restored table does not inherit."""
    table = {"TableName": arguments.target}
    print("waiting for %s; if this ends early, run: restore.py protect %s" % (arguments.target, arguments.target), file=sys.stderr)
    dynamodb.get_waiter("table_exists").wait(**table, WaiterConfig={"Delay": 20, "MaxAttempts": 4320})
    doubt_counts_and_hints(dynamodb, table)
    replace_cache_epochs(dynamodb, table)
    dynamodb.update_table(**table, DeletionProtectionEnabled=True)
    enable_recovery(dynamodb, table)
    enable_expiry(dynamodb, table)
    print("run `registrar upgrade --table %s` to make its counts exact and its search fast" % arguments.target, file=sys.stderr)
    print("ExistingTable=" + arguments.target)


def doubt_counts_and_hints(dynamodb, table):
    """A restore may hold a part of a transaction. Until they are rebuilt, /stats says so, and searches read every version."""
    for pk, sk, change in [
        ("CNT/0", "B", {"UpdateExpression": "REMOVE ex"}),
        ("META", "#", {"UpdateExpression": "SET hc = :to", "ExpressionAttributeValues": {":to": {"S": "incomplete"}}}),
    ]:
        # A table of an earlier release, or an empty one, lacks the item and claims nothing.
        with contextlib.suppress(dynamodb.exceptions.ConditionalCheckFailedException):
            dynamodb.update_item(**table, Key={"pk": {"S": pk}, "sk": {"S": sk}}, ConditionExpression="attribute_exists(pk)", **change)


def replace_cache_epochs(dynamodb, table):
    """Registrations change no epoch, so the restored ones would validate cached responses about versions that the restore has lost."""
    for shard in range(CACHE_EPOCHS):
        # A table of layout 2 has none, and must not get any.
        with contextlib.suppress(dynamodb.exceptions.ConditionalCheckFailedException):
            dynamodb.update_item(**table, Key={"pk": {"S": "EPO/%d" % shard}, "sk": {"S": "#"}}, ConditionExpression="attribute_exists(pk)",
                                 UpdateExpression="SET ep = :new", ExpressionAttributeValues={":new": {"B": os.urandom(16)}})


def enable_recovery(dynamodb, table):
    """The backups of a new table become available some time after the table."""
    for tries_left in reversed(range(60)):
        try:
            return dynamodb.update_continuous_backups(**table, PointInTimeRecoverySpecification={"PointInTimeRecoveryEnabled": True})
        except dynamodb.exceptions.ContinuousBackupsUnavailableException:
            if not tries_left:
                raise
            time.sleep(10)


def enable_expiry(dynamodb, table):
    """Lets audit events expire. DynamoDB refuses the call if they already do."""
    expiry = dynamodb.describe_time_to_live(**table)["TimeToLiveDescription"]
    if expiry["TimeToLiveStatus"] not in ("ENABLED", "ENABLING"):
        dynamodb.update_time_to_live(**table, TimeToLiveSpecification={"AttributeName": "expires", "Enabled": True})
    elif expiry["AttributeName"] != "expires":
        sys.exit("items of %s expire by the attribute %s, not by expires; switch that off, and repeat this command"
                 % (table["TableName"], expiry["AttributeName"]))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(required=True)

    def command(name, run, tables, text):
        added = commands.add_parser(name, help=text)
        added.set_defaults(run=run)
        for table in tables:
            added.add_argument(table, help="name of a table")
        return added

    table = command("table", restore, ["source", "target"], "restore the source as a new table, and protect it")
    table.add_argument("--time", type=moment, help="such as 2026-12-01T09:30:00Z; default: the latest possible")
    command("protect", protect, ["target"], "wait for a restore, then switch on recovery, deletion protection and expiry")
    arguments = parser.parse_args()
    try:
        arguments.run(boto3.client("dynamodb"), arguments)
    except (BotoCoreError, ClientError) as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
