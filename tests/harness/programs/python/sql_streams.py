# PyPI's ksqldb against the server at argv[1]: HTTP/1.1 for statements, HTTP/2 for the streams.
import asyncio
import sys

import requests
from ksqldb import KSQLdbClient

client = KSQLdbClient(sys.argv[1])
assert any(p["name"] == "ksql.service.id" for p in client.get_properties())
client.ksql(
    "CREATE STREAM readings (id BIGINT KEY, tags ARRAY<STRING>, place STRUCT<x DOUBLE>)"
    " WITH (kafka_topic='sql-readings', value_format='JSON', partitions=1);"
)

rows = [{"id": 2**62 + n, "tags": ["é", None], "place": {"x": n / 2}} for n in range(3000)]
acks = client.inserts_stream("readings", rows)
assert acks == [{"status": "ok", "seq": n} for n in range(3000)], acks[:3]
expected = [[row["id"], row["tags"], {"X": row["place"]["x"]}] for row in rows]

header, *pulled = client.query_sync("SELECT * FROM readings;", timeout=90)
assert header["columnNames"] == ["ID", "TAGS", "PLACE"], header
assert pulled == expected, pulled[:3]


async def push():
    found = []
    earliest = {"auto.offset.reset": "earliest"}
    async for entry in client.query_async("SELECT * FROM readings EMIT CHANGES;", earliest, 90):
        found.append(entry)
        if len(found) == len(rows) + 1:
            assert client.close_query(found[0]["queryId"])
    return found[1:]


assert asyncio.run(push()) == expected

try:
    client.ksql("DESCRIBE readngs;")
    raise AssertionError("an unknown stream was described")
except requests.HTTPError as error:
    assert "READINGS" in error.response.json()["message"], error.response.text
