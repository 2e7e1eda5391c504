"""Runs load.py on fakesnow for each line of the input, and prints the totals of the table."""

import pathlib
import sys

import boto3
import fakesnow
import snowflake.connector
from load import load

TABLE = """
create table orders (id bigint, customer varchar, amount number(10, 2), ordered_at timestamp_tz)
"""
TOTALS = """
select count(*), count(distinct id), count(distinct customer), sum(amount)::number(12, 2),
    date_part(epoch_millisecond, max(ordered_at))
from orders
"""

# fakesnow would download an extension to read S3, so its stage is a copy of the bucket.
stage = pathlib.Path("stage").resolve()
stage.mkdir()
bucket = boto3.resource("s3").Bucket("lake")

with fakesnow.patch():
    connection = snowflake.connector.connect(database="shop", schema="public")
    connection.cursor().execute(f"create stage orders_stage url = '{stage.as_uri()}'")
    connection.cursor().execute(TABLE)
    for _ in sys.stdin:
        for file in bucket.objects.filter(Prefix="topics/snowflake.orders/"):
            bucket.download_file(file.key, stage / pathlib.PurePath(file.key).name)
        load(connection)
        print("totals", *connection.cursor().execute(TOTALS).fetchone(), flush=True)
