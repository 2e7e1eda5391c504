import { defineAggregate, defineFunction, defineTableFunction } from '@samsa/sql-client'

function work(durationMs: number): number {
  const endMs = performance.now() + durationMs
  while (performance.now() < endMs);
  return durationMs
}

export const busy = defineFunction({ name: 'BUSY', signature: '(ms INT) -> INT', run: work })

export const busyResult = defineAggregate({
  name: 'BUSY_RESULT',
  signature: '(ms INT) -> INT',
  state: 'INT',
  initial: 0,
  add: (_state, durationMs) => durationMs,
  merge: Math.max,
  result: work,
})

export const endless = defineTableFunction({
  name: 'ENDLESS',
  signature: '(text STRING) -> STRING',
  *run(text) {
    for (;;) yield text.repeat(100_000).toUpperCase()
  },
})
