"""Reads Iceberg tables and Parquet files until its input ends. lake-reader.ts describes the values.

Each line of the input is a JSON array with the name of a function and its arguments. Each line of
the output is an object with its `result` or its `error`.
"""

import importlib
import json
import pathlib
import sys

import duckdb
from pyiceberg.table import StaticTable

database = duckdb.connect(config={"autoinstall_known_extensions": False, "threads": 1})
for extension in ["avro", "httpfs", "iceberg"]:
    package = pathlib.Path(importlib.import_module(f"duckdb_extension_{extension}").__file__).parent
    database.load_extension(str(next(package.rglob("*.duckdb_extension"))))
database.execute("set TimeZone = 'UTC'")


def rows(source):
    found = database.execute(f"select to_json(found) from {source} found").fetchall()
    return [json.loads(text, parse_int=str, parse_float=str, parse_constant=str) for (text,) in found]


def log_in(endpoint, key_id, secret):
    database.execute(
        "create secret (type s3, key_id ?, secret ?, endpoint ?, url_style 'path', use_ssl false)",
        [key_id, secret, endpoint],
    )


def iceberg(location):
    database.register("from_pyiceberg", StaticTable.from_metadata(location).scan().to_arrow())
    return {"PyIceberg": rows("from_pyiceberg"), "DuckDB": rows(f"iceberg_scan('{location}')")}


def files(pattern):
    return [row["file"] for row in rows(f"glob('{pattern}')")]


def parquet(url):
    return rows(f"read_parquet('{url}', hive_partitioning = false)")


for line in sys.stdin:
    name, *arguments = json.loads(line)
    try:
        response = {"result": globals()[name](*arguments)}
    except Exception as error:
        response = {"error": f"{type(error).__name__}: {error}"}
    print(json.dumps(response), flush=True)
