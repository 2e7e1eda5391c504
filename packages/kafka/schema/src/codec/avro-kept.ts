// What an Avro value cannot show of its payload. It hangs on the record, array or map around it,
// under the symbol KEPT, so it follows that object through a program.
import { KEPT } from '@samsa/values'
import type { AvroType } from '../avro/types.ts'

/** A part of a payload, with its type in the writer's schema. */
export interface Original {
  readonly type: AvroType
  readonly bytes: Buffer
}

/** A member that would not be written as it was read. Its holder replaces it with `shown`. */
export class Inexact {
  readonly shown: unknown
  /** The branch of the reader's union, if the value alone would select another. */
  readonly branch: string | undefined
  /** Set if the reader's type has rounded the value, or replaced it with a default. */
  readonly original: Original | undefined
  readonly #epochMs: number | undefined

  constructor(shown: unknown, branch: string | undefined, original: Original | undefined) {
    this.shown = shown
    this.branch = branch
    this.original = original
    this.#epochMs = shown instanceof Date ? shown.getTime() : undefined
  }

  /** False if the program has replaced the member, or changed its Date. */
  describes(member: unknown): boolean {
    if (member instanceof Date) return member.getTime() === this.#epochMs
    return Object.is(member, this.shown)
  }
}

export class AvroKept {
  readonly format = 'AVRO'
  /** The reader's name of the holder: that of its record, `array` or `map`. */
  readonly holder: string
  /** An array's length. After it has changed, the indexes of `members` mean other items. */
  length?: number
  members?: Map<string | number, Inexact>
  /** The writer's fields that the reader's record lacks, by name. */
  readonly unknown: ReadonlyMap<string, Original> | undefined
  /** On the root, if the reader's schema cannot hold all of the payload: the decoder's `origin`. */
  origin?: object

  constructor(holder: string, unknown?: ReadonlyMap<string, Original>) {
    this.holder = holder
    this.unknown = unknown
  }

  /** `console.log` would print whole schemas. */
  [Symbol.for('nodejs.util.inspect.custom')](): unknown[] {
    return [...(this.unknown?.keys() ?? []), ...(this.members?.keys() ?? [])]
  }
}

export function findAvroKept(value: unknown): AvroKept | undefined {
  const kept = (value as { [KEPT]?: AvroKept } | null | undefined)?.[KEPT]
  return kept?.format === 'AVRO' ? kept : undefined
}

export function attachAvroKept(value: object, holder: string): AvroKept {
  return ((value as { [KEPT]?: AvroKept })[KEPT] ??= new AvroKept(holder))
}

/** Replaces the Inexact members among `keys` with their values, and keeps them on `value`. */
export function unwrapMembers(
  value: object,
  holder: string,
  keys: Iterable<string | number>,
): object {
  const members = value as Record<string | number, unknown>
  for (const key of keys) {
    const member = members[key]
    if (!(member instanceof Inexact)) continue
    members[key] = member.shown
    const kept = attachAvroKept(value, holder)
    if (Array.isArray(value)) kept.length = value.length
    kept.members ??= new Map()
    kept.members.set(key, member)
  }
  return value
}
