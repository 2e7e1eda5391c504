# PyPI's ksqldb-client against the server at argv[1]. It checks each response against a typed model.
# Its query_stream expects the format of /query, so it cannot read what /query-stream sends.
import sys

from ksqldb_client import KSqlDBClient
from ksqldb_client.exceptions import APIError

client = KSqlDBClient(sys.argv[1], timeout_in_seconds=90)
assert client.info().ksql_server_info.server_status == "RUNNING"

earliest = {"auto.offset.reset": "earliest"}
created, query = client.ksql(
    "CREATE STREAM notes (text STRING)"
    " WITH (kafka_topic='${topic}', value_format='JSON', partitions=1);"
    "CREATE STREAM loud AS SELECT UCASE(text) AS text FROM notes;",
    session_variables={"topic": "sql-notes"},
    stream_properties=earliest,
)
assert created.command_status.status == "SUCCESS"
assert client.status(query.command_id).query_id == query.command_status.query_id
client.ksql(
    "INSERT INTO notes VALUES ('tea');", command_sequence_number=query.command_sequence_number
)

streams, queries = client.ksql("SHOW STREAMS; SHOW QUERIES;")
assert {s.name: s.topic for s in streams.streams}["NOTES"] == "sql-notes"
assert ("LOUD",) in [q.sinks for q in queries.queries]

header, row, last = client.query(
    "SELECT * FROM loud EMIT CHANGES LIMIT 1;", stream_properties=earliest
)
assert header.header.schema_ == "`TEXT` STRING", header
assert row.row.columns == ("TEA",), row
assert last.final_message

try:
    client.ksql("DROP STREAM notes;")
    raise AssertionError("a stream that a query reads was dropped")
except APIError as error:
    assert error.error_code == 40001, error
