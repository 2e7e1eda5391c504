"""Loads the new Parquet files of the stage into the table. Run it on a schedule.

The connection is the default one of ~/.snowflake/connections.toml. README.md creates the stage
and the table.
"""

import snowflake.connector

# Snowflake remembers the files that it has loaded, and skips them.
COPY = """
copy into orders from @orders_stage
file_format = (type = parquet use_logical_type = true)
match_by_column_name = case_insensitive
"""


def load(connection):
    with connection.cursor() as cursor:
        cursor.execute(COPY)


if __name__ == "__main__":
    with snowflake.connector.connect() as connection:
        load(connection)
