import type { Database } from '../../harness/databases.ts'

/** A table of PostgreSQL with three rows, whose large values an update leaves out of the log. */
export async function createDocuments(database: Database): Promise<void> {
  const large = ['body', 'blob', 'doc', 'tags', 'numbers']
  await database.query(`
    CREATE TABLE documents (
      id int PRIMARY KEY, tenant int NOT NULL, n int,
      body text NOT NULL, blob bytea, doc json, tags text[], numbers int[],
      until timestamptz, day date, made timestamp(3), clock time(3), zoned timetz, span interval,
      price numeric(9, 2), huge numeric(50), ratio real, uid uuid, flag boolean, address inet,
      bits bit(3), spot point, cost money);
    ALTER TABLE documents ${large.map((name) => `ALTER ${name} SET STORAGE EXTERNAL`).join()};
    INSERT INTO documents
    SELECT id, 1, 0, text, text::bytea, to_json(text), ARRAY[text], array_fill(id, ARRAY[900]),
      (ARRAY['infinity', '-infinity', '2024-02-29 12:00:00.000001Z'])[id]::timestamptz,
      (ARRAY['infinity', '1969-12-31', NULL])[id]::date, '2024-02-29 12:34:56.789', '01:02:03.004',
      '01:02:03+04', '90 minutes', -1.5, 10::numeric ^ 49 + id, 0.5, md5(id::text)::uuid, id = 1,
      '10.0.0.1', B'101', '(1,2)', 1.5
    FROM generate_series(1, 3) id, repeat(md5(id::text), 100) text`)
}
