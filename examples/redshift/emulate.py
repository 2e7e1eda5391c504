"""Runs load.py on rs-mock for each line of the input, and prints the totals of the table."""

import sys

import rs_mock
from load import load

TOTALS = """
select count(*), count(distinct id), count(distinct customer), sum(amount),
    datediff(millisecond, timestamp '1970-01-01', max(ordered_at))
from orders
"""

connection = rs_mock.Connection()
for _ in sys.stdin:
    load(connection)
    with connection.cursor() as cursor:
        cursor.execute(TOTALS)
        print("totals", *cursor.fetchall()[0], flush=True)
