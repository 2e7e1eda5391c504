"""Runs load.py on bqemulator for each line of the input, and prints the totals of the table."""

import asyncio
import pathlib
import sys

import boto3
import duckdb
import duckdb_extension_spatial
from bqemulator.config import Settings
from bqemulator.server import EmulatorServer
from google.auth.credentials import AnonymousCredentials
from google.cloud import bigquery
from load import PREFIX, load

TOTALS = """
select count(*), count(distinct id), count(distinct customer), format('%.2f', sum(amount)),
    unix_millis(max(ordered_at))
from shop.orders
"""
# The emulator finds gs://BUCKET/NAME in this folder.
STORAGE = pathlib.Path("storage").resolve()


def serve_input(url):
    options = {"api_endpoint": url}
    client = bigquery.Client("example", AnonymousCredentials(), client_options=options)
    client.create_dataset("shop")
    for _ in sys.stdin:
        for file in boto3.resource("s3").Bucket("lake").objects.filter(Prefix=PREFIX):
            copy = STORAGE / "lake" / file.key
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_bytes(file.get()["Body"].read())
        load(client)
        [row] = client.query(TOTALS).result()
        print("totals", *row.values(), flush=True)


async def main():
    STORAGE.mkdir()
    # The emulator would download this extension.
    package = pathlib.Path(duckdb_extension_spatial.__file__).parent
    duckdb.install_extension(str(next(package.rglob("*.duckdb_extension"))))
    places = {"rest_host": "127.0.0.1", "rest_port": 0, "grpc_host": "127.0.0.1", "grpc_port": 0}
    server = EmulatorServer(Settings(**places, gcs_local_root=STORAGE, log_level="error"))
    await server.start()
    try:
        await asyncio.to_thread(serve_input, server.rest_url)
    finally:
        await server.stop()


asyncio.run(main())
