import { SqlConnection } from '@samsa/sql-client/connection'

const STATEMENTS = `
CREATE STREAM IF NOT EXISTS shop_orders (id STRING KEY)
  WITH (kafka_topic = 'shop.orders', value_format = 'AVRO');

CREATE TABLE IF NOT EXISTS sales_by_city
  WITH (kafka_topic = 'shop.sales-by-city', value_format = 'JSON')
  AS SELECT city, COUNT(*) AS orders, SUM(CAST(cents AS BIGINT)) AS cents
  FROM shop_orders
  WHERE quantity > 0
  GROUP BY city;
`

/** A stream of the orders, and a table that a query keeps up to date. They survive a restart. */
export async function createQueries(url: string): Promise<void> {
  const properties = { 'auto.offset.reset': 'earliest' }
  await new SqlConnection({ url }).execute(STATEMENTS, { properties })
}
