import type { Properties } from '@samsa/connect'
import { createLogging, createNodeWorld } from '@samsa/node-runtime'
import type { CaptureContext } from '../src/capture/database.ts'

/** The keys without a default. */
export const required = {
  'topic.prefix': 'shop',
  'database.hostname': 'db',
  'database.user': 'u',
  'database.dbname': 'd',
  'database.server.id': '7',
}

const world = createNodeWorld()
const log = createLogging({ sink: () => {} }).logger('test')

/**
 * The context of a task that never waits. Each reading of its monotonic clock is 200 ms after the
 * last.
 */
export function testContext(properties: Properties = {}, warnings: string[] = []): CaptureContext {
  let elapsedMs = 0
  return {
    properties,
    kafkaProperties: {},
    log,
    world: {
      ...world,
      clock: {
        nowMs: () => 1000,
        monotonicMs: () => (elapsedMs += 200),
        after: (ms, fire) => world.clock.after(ms, fire),
      },
    },
    signal: new AbortController().signal,
    sleep: () => Promise.resolve(),
    warning: (_subject, message) => {
      if (message !== undefined) warnings.push(message)
    },
    gauge: () => {},
    offset: () => Promise.resolve(undefined),
    exactlyOnce: false,
    requestCommit: () => {},
  }
}
