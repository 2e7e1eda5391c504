import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ComparedRow, ResentRows } from '@samsa/connect'
import type { TablePair } from './plan.ts'
import { Resend } from './resend.ts'
import type { ResendOptions } from './resend.ts'

const rowOf = (key: number | string) => ({ key: [String(key)] }) as unknown as ComparedRow

function setUp(options: Partial<ResendOptions> = {}) {
  const rounds: (readonly ResentRows[])[] = []
  const keyTexts = async (rows: readonly ComparedRow[]) =>
    rows.map(({ key }) => (key[0] === 'invalid' ? undefined : key))
  const notes: string[] = []
  const parts = { source: { reader: { keyTexts } }, result: { notes } }
  const pair = { ...parts, tableIds: ['db.t'], keyNames: ['id'] } as unknown as TablePair
  const send = async (rows: readonly ResentRows[]) => void rounds.push(rows)
  const resend = new Resend({ send, whyNoDeletes: () => undefined, isFirstPass: true, ...options })
  return { resend, pair, rounds, notes }
}

test('neighboring ranges that mostly differ become one, and other rows keep their keys', async () => {
  for (const isFirstPass of [true, false]) {
    const { resend, pair, rounds } = setUp({ isFirstPass })
    for (const [index, count] of [10, 6, 1, 10].entries()) {
      const after = index === 0 ? undefined : rowOf(index * 10)
      const range = { after, last: rowOf(index * 10 + 10), size: 10 }
      for (let at = 1; at <= count; at++)
        resend.add({ pair, row: rowOf(index * 10 + at), range }, 'missing')
    }
    await resend.flush()
    assert.deepEqual(
      rounds.flat().map(({ range, keys, deletes }) => range ?? [keys?.length, deletes]),
      isFirstPass ? [{ upTo: ['20'] }, { after: ['30'], upTo: ['40'] }, [1, false]] : [[27, false]],
    )
  }
})

test('any number of keys is sent, in rounds that fit into an offset', async () => {
  const { resend, pair, rounds } = setUp()
  const keys = Array.from({ length: 3000 }, (_, index) => `${index}`.padEnd(100, '"'))
  for (const key of keys) resend.add({ pair, row: rowOf(key) }, 'extra')
  await resend.flush()
  assert.ok(rounds.every((round) => JSON.stringify(JSON.stringify(round)).length < 500_000))
  assert.ok(rounds.flat().every(({ deletes }) => deletes))
  assert.deepEqual(
    rounds.flat().flatMap((entry) => entry.keys!.flat()),
    keys,
  )
})

test('what cannot be repaired is named, and not sent', async () => {
  const { resend, pair, rounds, notes } = setUp({ whyNoDeletes: () => 'of a setting' })
  resend.add({ pair, row: rowOf(1) }, 'extra')
  resend.add({ pair, row: { ...rowOf(1), key: [] } }, 'different')
  resend.add({ pair, row: rowOf('invalid') }, 'duplicate')
  await resend.flush()
  assert.deepEqual(rounds, [])
  assert.match(notes.join(), /because of a setting.*without a key.*cannot hold/)
})
