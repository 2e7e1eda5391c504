#!/usr/bin/env bash
# PyIceberg and a list of structs that is null.
#
# Expected: a scan returns what the data file holds, in which a null list and an empty list differ.
# Seen, PyIceberg 0.12.0: a null list of structs becomes an empty list. A null list of integers stays null:
#     written: {'structs': [None, []], 'integers': [None, []]}
#     scanned: {'structs': [[], []], 'integers': [None, []]}
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
python3 -m venv venv
venv/bin/pip install --quiet --disable-pip-version-check 'pyiceberg[sql-sqlite]==0.12.0' pyarrow==27.0.0

venv/bin/python - <<'P' | tee seen.txt
import os
import pyarrow as pa
import pyarrow.parquet as pq
from pyiceberg.catalog.sql import SqlCatalog

schema = pa.schema([("structs", pa.list_(pa.struct([("n", pa.int32())]))), ("integers", pa.list_(pa.int32()))])
pq.write_table(pa.table({"structs": [None, []], "integers": [None, []]}, schema), "rows.parquet")
catalog = SqlCatalog("lake", uri="sqlite:///catalog.db", warehouse=f"file://{os.getcwd()}")
catalog.create_namespace("shop")
table = catalog.create_table("shop.orders", schema)
table.add_files([os.path.abspath("rows.parquet")])
print("written:", pq.read_table("rows.parquet").to_pydict())
print("scanned:", table.scan().to_arrow().to_pydict())
P
diff seen.txt - <<'T'
written: {'structs': [None, []], 'integers': [None, []]}
scanned: {'structs': [[], []], 'integers': [None, []]}
T
