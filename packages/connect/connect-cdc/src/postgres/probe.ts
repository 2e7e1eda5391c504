/** For a row of `pg_stat_activity`. A prepared transaction has none. */
export const DESCRIBE_PROCESS = `coalesce('process ' || pid || ' (' || concat_ws(', ',
  'user ' || usename, 'database ' || datname, nullif(application_name, '')) || ')',
  'a prepared transaction')`
