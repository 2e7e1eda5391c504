#!/usr/bin/env bash
# chDB, the embedded ClickHouse, and a table with the Kafka engine.
#
# Expected: an engine that system.table_engines lists can be used, or is refused as unsupported. Creating the table needs no broker.
# Seen, chdb-core 26.11.1: the statement fails in a new session, with an internal error about a shutdown that has not happened:
#     listed: 1
#     Code: 49. DB::Exception: Shutdown was called. (LOGICAL_ERROR)
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
python3 -m venv venv
venv/bin/pip install --quiet --disable-pip-version-check --no-compile chdb-core==26.11.1

venv/bin/python - <<'P' | tee seen.txt
import chdb

session = chdb.connect(":memory:")
print("listed:", str(session.query("SELECT count() FROM system.table_engines WHERE name = 'Kafka'")).strip())
try:
    session.query("CREATE TABLE numbers (n UInt32) ENGINE = Kafka('127.0.0.1:1', 'numbers', 'group', 'JSONEachRow')")
    print("created")
except Exception as error:
    print(str(error).strip())
P
diff seen.txt - <<'T'
listed: 1
Code: 49. DB::Exception: Shutdown was called. (LOGICAL_ERROR)
T
