"""Loads the new Parquet files of the bucket into the table. Run it on a schedule.

The project and the credentials are the default ones of Google's library. The bucket is in Cloud
Storage, and is listed through its API for S3: set AWS_ENDPOINT_URL and the variables of the key.
"""

import hashlib

import boto3
from google.api_core.exceptions import NotFound
from google.cloud import bigquery

BUCKET, PREFIX, TABLE, LOCATION = "lake", "topics/bigquery.orders/", "shop.orders", "US"
SCHEMA = [
    bigquery.SchemaField("id", "INT64"),
    bigquery.SchemaField("customer", "STRING"),
    bigquery.SchemaField("amount", "NUMERIC"),
    bigquery.SchemaField("ordered_at", "TIMESTAMP"),
]


def load(client):
    client.create_table(bigquery.Table(f"{client.project}.{TABLE}", SCHEMA), exists_ok=True)
    options = bigquery.LoadJobConfig(source_format="PARQUET", write_disposition="WRITE_APPEND")
    for file in boto3.resource("s3").Bucket(BUCKET).objects.filter(Prefix=PREFIX):
        # BigQuery runs one job for each id, so a file is loaded once, also after a crash.
        job_id = "load_" + hashlib.sha256(f"{TABLE} {file.key}".encode()).hexdigest()
        try:
            job = client.get_job(job_id, location=LOCATION)
        except NotFound:
            job = client.load_table_from_uri(
                f"gs://{BUCKET}/{file.key}", TABLE, job_id, location=LOCATION, job_config=options
            )
        job.result()


if __name__ == "__main__":
    load(bigquery.Client())
