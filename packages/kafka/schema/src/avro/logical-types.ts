import type { LogicalType } from '@samsa/values/types'
import { plainJson } from '../json-text.ts'
import type { AvroType } from './types.ts'

/** Those of Avro 1.12, by the underlying type and the name. */
const LOGICAL_TYPES = new Map<string, LogicalType>([
  ['int date', { kind: 'date', unit: 'days' }],
  ['int time-millis', { kind: 'time', unit: 'millis' }],
  ['long time-micros', { kind: 'time', unit: 'micros' }],
  ...(['millis', 'micros', 'nanos'] as const).flatMap((unit): [string, LogicalType][] => [
    [`long timestamp-${unit}`, { kind: 'timestamp', unit, isZoned: true }],
    [`long local-timestamp-${unit}`, { kind: 'timestamp', unit }],
  ]),
  ['string uuid', { kind: 'uuid' }],
  ['fixed16 uuid', { kind: 'uuid' }],
  ['fixed12 duration', { kind: 'interval' }],
  ['bytes big-decimal', { kind: 'decimal' }],
])

/** What the attribute `logicalType` says, if the type can have it. */
export function avroLogicalType(type: AvroType): LogicalType | undefined {
  const name = type.kind === 'union' ? undefined : type.properties.get('logicalType')
  if (typeof name !== 'string') return undefined
  const isBinary = type.kind === 'bytes' || type.kind === 'fixed'
  if (name !== 'decimal' || !isBinary)
    return LOGICAL_TYPES.get(`${type.kind}${type.kind === 'fixed' ? type.size : ''} ${name}`)
  const number = (key: string): number => Number(plainJson(type.properties.get(key) ?? null))
  return { kind: 'decimal', precision: number('precision') || undefined, scale: number('scale') }
}
