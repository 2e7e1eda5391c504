// The records that random queries read.
import type { Prng } from '@samsa/stdx'
import { Decimal } from '@samsa/values/decimal'

import { toLong } from '../../src/types/value.ts'
import type { Row } from '../../src/types/value.ts'
import { COLUMNS, TYPES, WORDS } from './expressions.ts'

export interface Input {
  readonly source: string
  readonly key: number | null
  readonly value: Row | null
  readonly timestamp: number
}

export interface InputShape {
  readonly startMs: number
  readonly keys: number
  /** The number of records after those of T1 and T2. About two of them share a second. */
  readonly count: number
  /** No record of a stream is older by more than this than any record before it. */
  readonly disorderMs: number
}

/** T1 and T2 are complete before the streams begin, and T3 keeps changing. */
export const SOURCES = ['T1', 'T2', 'T3', 'S1', 'S2']
export const DEFINITIONS = TYPES.map((type) => `${type} ${COLUMNS[type]}`).join(', ')
export const isTable = (source: string) => source.startsWith('T')

export function declareSource(name: string, topic: string, partitions: number): string {
  const kind = isTable(name) ? 'TABLE' : 'STREAM'
  return `CREATE ${kind} ${name} (K INT ${isTable(name) ? 'PRIMARY' : ''} KEY, ${DEFINITIONS})
    WITH (KAFKA_TOPIC = '${topic}', FORMAT = 'JSON', PARTITIONS = ${partitions});`
}

/** Tables get updates and tombstones. Streams get NULL keys, and records out of order. */
export function randomInputs(random: Prng, shape: InputShape): Input[] {
  const { startMs, keys, count, disorderMs } = shape
  const input = (source: string, afterMs: number): Input => ({
    source,
    key: !isTable(source) && random.chance(0.1) ? null : random.below(keys),
    value: isTable(source) && random.chance(0.2) ? null : randomRow(random, shape),
    timestamp: startMs + afterMs,
  })
  const early = Array.from({ length: 5 * keys }, (_, ms) => input(random.pick(['T1', 'T2']), ms))
  // Whole seconds put many records on the bounds of windows.
  let nowMs = 1000
  const later = Array.from({ length: count }, () => {
    if (random.chance(0.2)) {
      nowMs += 1000
      return input('T3', nowMs + disorderMs - 500)
    }
    if (random.chance(0.4)) nowMs += 1000
    return input(random.pick(['S1', 'S2']), nowMs + 1000 * random.between(0, disorderMs / 1000))
  })
  return [...early, ...later]
}

/** Only a few BIGINTs are large, so that no sum overflows. */
function randomRow(random: Prng, { keys, count }: InputShape): Row {
  const small = () => random.between(-9, 9)
  const values = [
    random.between(-1, keys - 1),
    random.chance(6 / count) ? toLong(2n ** 53n + BigInt(small())) : small(),
    new Decimal(BigInt(random.between(-999, 999)), 2),
    small() / 4,
    random.pick(WORDS),
    random.chance(0.5),
  ]
  return values.map((value) => (random.chance(0.15) ? null : value))
}
