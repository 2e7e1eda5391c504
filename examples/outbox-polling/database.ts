import { Pool } from 'pg'
import type { PoolClient } from 'pg'

export const pool = new Pool({ connectionString: process.env['DATABASE_URL'] })

/** Commits if `work` returns, and rolls back if it throws. */
export async function transaction<T>(work: (db: PoolClient) => Promise<T>): Promise<T> {
  const db = await pool.connect()
  try {
    await db.query('BEGIN')
    const result = await work(db)
    await db.query('COMMIT')
    db.release()
    return result
  } catch (error) {
    // Closing the connection rolls back, whatever state it is in.
    db.release(true)
    throw error
  }
}
