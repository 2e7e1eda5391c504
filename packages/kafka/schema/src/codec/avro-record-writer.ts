// Writes a record of the program's `own` type as the `target` type, which is usually the same.
import { nearestName } from '@samsa/stdx'
import { KEPT } from '@samsa/values'
import { DROP_HINT, fail, InvalidValueError, within } from '@samsa/values/errors'
import type { AvroField, AvroRecord, AvroType } from '../avro/types.ts'
import { simpleName } from '../names.ts'
import { defaultBytes } from './avro-default.ts'
import { findAvroKept } from './avro-kept.ts'
import type { Inexact, Original } from './avro-kept.ts'
import { TYPE_TAG } from './avro-union.ts'
import { written } from './byte-writer.ts'
import type { ByteWriter, Write } from './byte-writer.ts'
import { FAST_WRITE_VARIABLES, fastAvroWrite } from './fast-writes.ts'
import { expectedKeys, generate, numbered, ownMember, propertyOfValue } from './generated-code.ts'
import { asObject } from './value-checks.ts'

type Fields = Readonly<Record<string, unknown>>
type WriteOriginal = (writer: ByteWriter, original: Original) => void

/** Writes a field, or an item of an array or map. */
export interface Member {
  readonly write: Write
  /** Writes what `inexact` has kept, unless the program has changed the member. */
  readonly writeKept: (writer: ByteWriter, value: unknown, inexact: Inexact | undefined) => void
}

export interface MemberWriters {
  readonly options: { readonly dropsUnknown: boolean }
  member(own: AvroType, target: AvroType): Member
  original(target: AvroType): WriteOriginal
}

/** A field of the target. */
interface Slot extends Member {
  readonly field: AvroField
  readonly source: AvroField | undefined
  readonly writeOriginal: WriteOriginal
}

export function recordWriter(own: AvroRecord, target: AvroRecord, writers: MemberWriters): Write {
  const slots = target.fields.map((field) =>
    createSlot(own === target ? field : findSource(own, target, field), field, writers),
  )
  const check = writers.options.dropsUnknown ? undefined : new PropertyCheck(own, slots, writers)
  const statements = slots.map(({ source, field }, index) => {
    const general = `field = ${index}; write${index}(writer, member)`
    return `member = ${source ? propertyOfValue(source.name) : 'undefined'}
      ${fastAvroWrite(source && isSamePrimitive(source, field) ? field.type : undefined, general)}`
  })
  const checks = `let position = 0
    for (const key in value) {
      switch (position++) { ${expectedKeys(own.fields.map(({ name }) => name))} }
      check.property(value, key)
    }
    ${check?.hasUnplaced ? 'check.unplaced(value)' : ''}`
  return generate(
    {
      asObject,
      within,
      check,
      KEPT,
      names: slots.map(nameOfSlot),
      writeKept: keptRecordWriter(own, slots),
      ...numbered(
        'write',
        slots.map(({ write }) => write),
      ),
    },
    `(writer, value) => {
      if (value?.constructor !== Object) asObject(value)
      ${check === undefined ? '' : checks}
      if (value[KEPT] !== undefined) return writeKept(writer, value)
      writer.enter()
      ${FAST_WRITE_VARIABLES}
      let field = 0
      try {
        ${statements.join('\n')}
      } catch (error) {
        throw within(error, names[field])
      }
      writer.at = at
      writer.depth--
    }`,
  ) as Write
}

const nameOfSlot = ({ source, field }: Slot): string => (source ?? field).name

/** The fast paths know one type. */
function isSamePrimitive({ type: own }: AvroField, { type: target }: AvroField): boolean {
  const isPlain = (type: AvroType): boolean =>
    type.kind !== 'union' && !('name' in type) && !type.properties.has('logicalType')
  return own === target || (own.kind === target.kind && isPlain(own) && isPlain(target))
}

/** By the name, else by an alias of either side that names no other field. */
function findSource(own: AvroRecord, target: AvroRecord, field: AvroField): AvroField | undefined {
  const isFree = ({ name }: AvroField): boolean =>
    target.fields.every((other) => other.name !== name)
  return (
    own.fields.find(({ name }) => name === field.name) ??
    own.fields.find(
      (source) =>
        (field.aliases.includes(source.name) || source.aliases.includes(field.name)) &&
        isFree(source),
    )
  )
}

/** A field that is left out gets the default of the program's schema, not that of the target. */
function createSlot(source: AvroField | undefined, field: AvroField, writers: MemberWriters): Slot {
  const writeOriginal = writers.original(field.type)
  const member = source && writers.member(source.type, field.type)
  const declaring = source ?? field
  let fallback: Original | undefined
  const writeMissing: Write = (writer) => {
    const bytes = fallback?.bytes ?? defaultBytes(declaring)
    if (bytes !== undefined) writeOriginal(writer, (fallback ??= { type: declaring.type, bytes }))
    else if (member !== undefined) member.write(writer, undefined)
    else fail("the target schema has no default for this field; add it to the program's schema")
  }
  if (member === undefined)
    return { field, source, writeOriginal, write: writeMissing, writeKept: writeMissing }
  // Undefined is written as null anyway.
  if (declaring.default === undefined || declaring.default === null)
    return { field, source, writeOriginal, ...member }
  return {
    field,
    source,
    writeOriginal,
    write: (writer, value) => (value === undefined ? writeMissing : member.write)(writer, value),
    writeKept: (writer, value, inexact) =>
      (value === undefined ? writeMissing : member.writeKept)(writer, value, inexact),
  }
}

/** The general path for a decoded record that hides content. */
function keptRecordWriter(
  own: AvroRecord,
  slots: readonly Slot[],
): (writer: ByteWriter, value: Fields) => void {
  const namesOf = ({ field }: Slot): string[] => [field.name, ...field.aliases]
  const placed = new Set(slots.flatMap(namesOf))
  return (writer, value) => {
    const kept = findAvroKept(value)
    const isSameRecord = kept?.holder === own.name || own.aliases.includes(kept?.holder ?? '')
    const unknown = writer.isRestoring && isSameRecord ? kept?.unknown : undefined
    for (const name of unknown?.keys() ?? [])
      if (!placed.has(name))
        throw new InvalidValueError(
          `the record was read with this field, and the schema that it is written with lacks it; add it there, or ${DROP_HINT}`,
          [name],
        )
    writer.enter()
    for (const slot of slots) {
      const name = nameOfSlot(slot)
      const member = slot.source && ownMember(value, name)
      const original = namesOf(slot)
        .map((candidate) => unknown?.get(candidate))
        .find((found) => found !== undefined)
      try {
        if (member === undefined && original !== undefined) slot.writeOriginal(writer, original)
        else slot.writeKept(writer, member, kept?.members?.get(name))
      } catch (error) {
        throw within(error, name)
      }
    }
    writer.depth--
  }
}

/** Rejects the properties of a value that the payload would not have. */
class PropertyCheck {
  readonly #own: AvroRecord
  readonly #names: ReadonlySet<string>
  /** The program's fields that the target lacks. They may only have their default. */
  readonly #unplaced: readonly { name: string; isDefault: (member: unknown) => boolean }[]

  constructor(own: AvroRecord, slots: readonly Slot[], writers: MemberWriters) {
    const sources = new Set(slots.map(({ source }) => source))
    this.#own = own
    this.#names = new Set(own.fields.map(({ name }) => name))
    this.#unplaced = own.fields
      .filter((field) => !sources.has(field))
      .map((field) => {
        const { write } = writers.member(field.type, field.type)
        const bytes = defaultBytes(field)
        const isDefault = (member: unknown): boolean =>
          bytes === undefined ? member === null : written(write, member).equals(bytes)
        return { name: field.name, isDefault }
      })
  }

  get hasUnplaced(): boolean {
    return this.#unplaced.length > 0
  }

  property(value: Fields, key: string): void {
    if (this.#names.has(key) || value[key] === undefined) return
    const { name, aliases } = this.#own
    if (key === TYPE_TAG) {
      const tag = String(value[key])
      if (simpleName(tag) === simpleName(name) || aliases.includes(tag)) return
      fail(`the value is a ${tag}, not a ${name}; remove ${TYPE_TAG} to convert it`)
    }
    const nearest = nearestName(key, [...this.#names])
    throw new InvalidValueError(
      `${name} has no such field; ${nearest === undefined ? `remove it, or ${DROP_HINT}` : `did you mean ${nearest}?`}`,
      [key],
    )
  }

  unplaced(value: Fields): void {
    for (const { name, isDefault } of this.#unplaced) {
      const member = ownMember(value, name)
      if (member !== undefined && !isDefault(member))
        throw new InvalidValueError(
          `the schema that the record is written with lacks this field; add it there, or ${DROP_HINT}`,
          [name],
        )
    }
  }
}
