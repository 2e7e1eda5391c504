"""Loads the new Parquet files of the bucket into the table. Run it on a schedule, one at a time.

The connection comes from PGHOST, PGPORT, PGDATABASE, PGUSER and PGPASSWORD. The cluster's default
IAM role must be able to read the bucket.
"""

import boto3

BUCKET, PREFIX = "lake", "topics/redshift.orders/"
# COPY fills the columns in the order of the file.
TABLES = [
    """create table if not exists orders (
        id bigint, customer varchar(256), amount decimal(10, 2), ordered_at timestamp
    )""",
    "create table if not exists loaded_files (name varchar(1024))",
]


def quoted(text):
    return "'" + text.replace("\\", "\\\\").replace("'", "''") + "'"


def load(connection):
    with connection.cursor() as cursor:
        for statement in TABLES:
            cursor.execute(statement)
        cursor.execute("select name from loaded_files")
        loaded = {name for (name,) in cursor.fetchall()}
        for file in boto3.resource("s3").Bucket(BUCKET).objects.filter(Prefix=PREFIX):
            url = f"s3://{BUCKET}/{file.key}"
            if url in loaded:
                continue
            cursor.execute(f"copy orders from {quoted(url)} iam_role default format as parquet")
            cursor.execute(f"insert into loaded_files values ({quoted(url)})")
    # The rows and the names of their files are committed together, so a file is loaded once.
    connection.commit()


if __name__ == "__main__":
    import psycopg2

    load(psycopg2.connect(""))
