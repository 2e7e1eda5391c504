import { compareText, isPlainObject } from '@samsa/stdx'
import { printJson } from '@samsa/values'
import { DataError } from '../data/errors.ts'
import type { SourcePosition } from '../data/record.ts'

/** The same text for equal source partitions, whatever the order of their fields. */
export function partitionIdentity(partition: SourcePosition | null): string {
  if (partition === null) return printJson(null)
  // An undefined field is not stored.
  const fields = Object.entries(partition).filter(([, value]) => (value as unknown) !== undefined)
  return printJson(fields.sort(([a], [b]) => compareText(a, b)))
}

/** Throws a DataError unless it is null or a flat object. */
export function checkPosition(position: unknown): asserts position is SourcePosition | null {
  if (position === null) return
  if (!isPlainObject(position) || position instanceof Promise)
    throw new DataError('Offsets must be specified as a Map')
  const nested = Object.keys(position).find(
    (field) => typeof position[field] === 'object' && position[field] !== null,
  )
  if (nested !== undefined)
    throw new DataError(
      `Offsets may only contain primitive types as values, but field ${nested} does not`,
    )
}
