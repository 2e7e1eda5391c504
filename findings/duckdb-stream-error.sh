#!/usr/bin/env bash
# DuckDB's Node API and a query that fails after its first rows.
#
# Expected: a streamed result reports the error of its query, as the same query does with `runAndReadAll`.
# Seen, @duckdb/node-api 1.5.5-r.5: the stream ends like a complete one. The program gets part of the rows and no error:
#     runAndReadAll: Conversion Error
#     streamAndReadAll: no error, done true, some of the rows
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
echo '{ "private": true }' > package.json
npm install --silent --no-audit --no-fund --ignore-scripts @duckdb/node-api@1.5.5-r.5

node --input-type=module - <<'J' | tee seen.txt
import { DuckDBInstance } from '@duckdb/node-api'
const connection = await (await DuckDBInstance.create()).connect()
const sql = "select (case when range = 900000 then 'n/a' else '1' end)::integer from range(1000000)"
for (const method of ['runAndReadAll', 'streamAndReadAll']) {
  try {
    const { done, currentRowCount: rows } = await connection[method](sql)
    console.log(`${method}: no error, done ${done}, ${rows > 0 && rows < 1000000 ? 'some' : rows} of the rows`)
  } catch (error) {
    console.log(`${method}: ${error.message.split(':')[0]}`)
  }
}
J
diff seen.txt - <<'T'
runAndReadAll: Conversion Error
streamAndReadAll: no error, done true, some of the rows
T
