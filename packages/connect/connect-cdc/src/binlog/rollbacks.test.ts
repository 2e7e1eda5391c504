// The suites `cdc-*-binlog` have real servers. Here the orders of events are random.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import type { BinlogFiles } from './event-stream.ts'
import { EventType } from './format/codes.ts'
import { Cursor } from './format/cursor.ts'
import type { BinlogEvent, Query } from './format/events.ts'
import { withoutRollbacks } from './rollbacks.ts'
import { XaTransactions } from './xa.ts'

const WRITE_ROWS = 30
const bodies = { small: Buffer.alloc(40), large: Buffer.alloc(600_000) }

/** One file, whose positions are indexes from 4 on. A row has its position as its server id. */
class Binlog implements BinlogFiles {
  readonly events: BinlogEvent[] = []
  reads = 0

  add(type: number, bytes = bodies.small, query?: Query): number {
    const pos = 4 + this.events.length
    const place = { file: 'f', pos, part: 0, size: 1, end: pos + 1 }
    this.events.push({ ...place, seconds: 0, type, serverId: pos, body: new Cursor(bytes), query })
    return pos
  }

  query(control: Query['control'], argument = ''): void {
    const sql = `${control} ${argument}`
    this.add(EventType.query, undefined, { thread: 1, isStrict: true, database: '', sql, control })
  }

  names(): Promise<string[]> {
    return Promise.resolve(['f'])
  }

  async *read({ pos }: { readonly pos: number }): AsyncIterable<BinlogEvent[]> {
    this.reads++
    for (let at = pos - 4; at < this.events.length; at += 3)
      yield await Promise.resolve(this.events.slice(at, at + 3))
  }

  /** The rows that stay. An undone one must be the last. */
  async rowsFrom(pos: number): Promise<number[]> {
    const rows: number[] = []
    const committed = new XaTransactions(this).committed(this.read({ pos }))
    for await (const batch of withoutRollbacks(committed, this))
      for (const { type, serverId, isUndone } of batch) {
        assert.notEqual(type, EventType.lostXa)
        if (isUndone) assert.equal(rows.pop(), serverId)
        else if (type === WRITE_ROWS) rows.push(serverId)
      }
    return rows
  }
}

type Step = 'small' | 'large' | `${'+' | '-'}${'a' | 'b' | 'c'}`
const steps = fc.array(
  fc.constantFrom<Step>('small', 'large', 'large', '+a', '+b', '+c', '-a', '-b', '-c'),
  { maxLength: 30, size: 'max' },
)

/** Writes the statements of a transaction, and returns the rows that a commit would keep. */
function write(binlog: Binlog, statements: readonly Step[]): number[] {
  const rows: number[] = []
  let savepoints: { name: string; count: number }[] = []
  for (const step of statements) {
    const name = step.slice(1)
    const at = savepoints.findIndex((savepoint) => savepoint.name === name)
    if (step === 'small' || step === 'large') rows.push(binlog.add(WRITE_ROWS, bodies[step]))
    else if (step.startsWith('+')) {
      binlog.query('SAVEPOINT', `\`${name}\``)
      savepoints = savepoints.filter((_, index) => index !== at)
      savepoints.push({ name, count: rows.length })
    } else if (at >= 0) {
      binlog.query('ROLLBACK TO', name.toUpperCase())
      savepoints.length = at + 1
      rows.length = savepoints[at]?.count ?? 0
    }
  }
  return rows
}

test('only committed rows stay, wherever the stream begins', async () => {
  const kinds = fc.constantFrom('COMMIT', 'ROLLBACK', 'XA COMMIT', 'XA ROLLBACK')
  const transactions = fc.array(fc.tuple(kinds, steps, fc.nat(2)), { minLength: 1, maxLength: 8 })
  const property = fc.property(transactions, fc.nat(), async (all, choice) => {
    const binlog = new Binlog()
    const groups: { pos: number; rows: number[] }[] = []
    const prepared = new Map<string, { end: Query['control']; rows: number[] }>()
    const complete = (xid: string): void => {
      const { end, rows = [] } = prepared.get(xid) ?? {}
      if (!prepared.delete(xid)) return
      groups.push({ pos: binlog.add(EventType.gtid), rows: end === 'XA COMMIT' ? rows : [] })
      binlog.query(end, xid)
    }
    for (const [end, statements, id] of all) {
      const [isXa, xid] = [end.startsWith('XA'), `X'0${id}',X'',1`]
      complete(xid)
      const pos = binlog.add(EventType.gtid)
      binlog.query(isXa ? 'XA START' : 'BEGIN', xid)
      const rows = write(binlog, statements)
      groups.push({ pos, rows: end === 'COMMIT' ? rows : [] })
      binlog.query(isXa ? 'XA END' : end, xid)
      if (isXa) binlog.add(EventType.xaPrepare)
      if (isXa) prepared.set(xid, { end, rows })
    }
    for (const xid of prepared.keys()) complete(xid)
    const rest = groups.slice(choice % groups.length)
    assert.deepEqual(
      await binlog.rowsFrom(rest[0]?.pos ?? 4),
      rest.flatMap(({ rows }) => rows),
    )
  })
  await fc.assert(property, { numRuns: 300 })
})

test('a large transaction is read once, also with savepoints and small rollbacks', async () => {
  const binlog = new Binlog()
  const rows = write(binlog, ['+a', 'large', 'large', 'large', '+b', 'large', '-b', 'large'])
  binlog.add(EventType.xid)
  assert.deepEqual([await binlog.rowsFrom(4), binlog.reads], [rows, 1])
})
