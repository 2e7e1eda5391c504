import type { Clock, Random } from '@samsa/ports'
import { javaUuid, uuidText } from '@samsa/stdx'

import { DAY_MS } from '@samsa/values/time'
import type { ScalarFunction } from '../definition.ts'
import { scalar } from './scalar.ts'

/** Where functions get the time and random numbers. */
export interface FunctionPorts {
  readonly clock: Pick<Clock, 'nowMs'>
  readonly random: Random
}

/** The functions that give another result when a record is processed again. */
export function volatileFunctions({ clock, random }: FunctionPorts): ScalarFunction[] {
  return [
    scalar('UNIX_TIMESTAMP', 'The milliseconds since 1970 of a TIMESTAMP, or of now.', {
      '() -> BIGINT': () => clock.nowMs(),
      '(value TIMESTAMP) -> BIGINT': (ms: number) => ms,
    }),
    scalar('UNIX_DATE', 'The days since 1970 of a DATE, or of today in UTC.', {
      '() -> INT': () => Math.floor(clock.nowMs() / DAY_MS),
      '(value DATE) -> INT': (day: number) => day,
    }),
    scalar('RANDOM', 'A random number that is at least 0 and less than 1.', {
      '() -> DOUBLE': () => (random.below(2 ** 26) * 2 ** 27 + random.below(2 ** 27)) / 2 ** 53,
    }),
    scalar('UUID', 'A random UUID, or 16 bytes written as a UUID.', {
      '() -> STRING': () => javaUuid(random),
      '(bytes BYTES) -> STRING': (bytes: Buffer) =>
        bytes.length === 16 ? uuidText(bytes.toString('hex')) : null,
    }),
  ].map((definition) => ({ ...definition, isVolatile: true }))
}
