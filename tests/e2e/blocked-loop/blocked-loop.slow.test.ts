// The short form of the suite `blocked-loop`.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { cases } from './scenarios.ts'
import { startStage } from './stage.ts'

const NAMES = [
  'run: alone, from the first record',
  'run: past max.poll.interval.ms',
  'run, KIP-848: members join meanwhile',
  'run, TLS and SCRAM: two members',
  'run, own TLS context: two members without a thread',
  'poll: many short handlers',
  'Streams, KIP-1071: two members',
  'Streams, no commit due: alone, for one record',
]

test('a handler blocks the event loop past the session', { concurrency: true }, async (t) => {
  await using stage = await startStage('samsa')
  const chosen = NAMES.map(
    (name) => cases.find((known) => known.name === name) ?? assert.fail(name),
  )
  await Promise.all(chosen.map((one) => t.test(one.name, () => one.run(stage))))
})
