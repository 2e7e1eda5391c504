#!/usr/bin/env bash
# hyparquet-writer's decimals of a variable length, read by pyarrow and DuckDB.
#
# Expected: both read the prices 1.50 and 0.00, whichever of Parquet's two byte types holds them.
# Seen, hyparquet-writer 0.17.0, pyarrow 27.0.0, DuckDB 1.5.5: with BYTE_ARRAY the zero is written without any
# bytes. DuckDB takes that for 0, but pyarrow raises an error for the whole file. A fixed length works in both:
#     BYTE_ARRAY duckdb: ['1.50', '0.00']
#     BYTE_ARRAY pyarrow: ArrowInvalid
#     FIXED_LEN_BYTE_ARRAY duckdb: ['1.50', '0.00']
#     FIXED_LEN_BYTE_ARRAY pyarrow: ['1.50', '0.00']
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
npm install --silent --prefix . hyparquet-writer@0.17.0
python3 -m venv venv
venv/bin/pip install --quiet --disable-pip-version-check pyarrow==27.0.0 duckdb==1.5.5

node --input-type=module - <<'J'
import { parquetWriteFile } from 'hyparquet-writer'
for (const storage of [{ type: 'BYTE_ARRAY' }, { type: 'FIXED_LEN_BYTE_ARRAY', type_length: 5 }]) {
  const price = { name: 'price', repetition_type: 'REQUIRED', converted_type: 'DECIMAL', precision: 10, scale: 2 }
  parquetWriteFile({
    filename: `${storage.type}.parquet`,
    schema: [{ name: 'root', num_children: 1 }, { ...price, ...storage }],
    columnData: [{ name: 'price', data: [150n, 0n] }],
  })
}
J
venv/bin/python - <<'P' | tee seen.txt
import duckdb
import pyarrow.parquet as pq

for storage in ["BYTE_ARRAY", "FIXED_LEN_BYTE_ARRAY"]:
    file = f"{storage}.parquet"
    print(storage, "duckdb:", [str(price) for (price,) in duckdb.read_parquet(file).fetchall()])
    try:
        print(storage, "pyarrow:", [str(price) for price in pq.read_table(file)["price"].to_pylist()])
    except Exception as error:
        print(storage, "pyarrow:", type(error).__name__)
P
diff seen.txt - <<'T'
BYTE_ARRAY duckdb: ['1.50', '0.00']
BYTE_ARRAY pyarrow: ArrowInvalid
FIXED_LEN_BYTE_ARRAY duckdb: ['1.50', '0.00']
FIXED_LEN_BYTE_ARRAY pyarrow: ['1.50', '0.00']
T
