// Protobuf matches the fields of two versions of a message by their numbers, and its readers
// truncate or skip what does not fit. This file finds the payloads to which that would happen.
import { DROP_HINT, fail, within } from '@samsa/values/errors'
import { isMessage } from '../protobuf/types.ts'
import type { ProtoEnum, ProtoField, ProtoMessage } from '../protobuf/types.ts'
import { ByteReader } from './byte-reader.ts'
import { mapEntry, scalarOf, WireType } from './protobuf-scalars.ts'
import { listFields } from './protobuf-spans.ts'
import type { WireField } from './protobuf-spans.ts'
import { isUtf8 } from './value-checks.ts'

/** Throws an InvalidValueError if the message in `bytes` would change. */
export type VersionCheck = (bytes: Buffer) => void
type FieldCheck = (occurrence: WireField) => void

/**
 * `read`: unknown fields are kept and names may change. `write`: a field that the target lacks is
 * an error, and so is a name that has another number there. `drop`: only the latter is.
 */
type Purpose = 'read' | 'write' | 'drop'

/** Undefined if `to` holds every payload of `from`. */
export function createVersionCheck(
  from: ProtoMessage,
  to: ProtoMessage,
  purpose: Purpose,
): VersionCheck | undefined {
  const comparison = new Comparison(purpose)
  const check = comparison.message(from, to)
  return comparison.hasDifferences ? check : undefined
}

class Comparison {
  hasDifferences = false
  readonly #purpose: Purpose
  readonly #checks = new Map<string, VersionCheck>()

  constructor(purpose: Purpose) {
    this.#purpose = purpose
  }

  message(from: ProtoMessage, to: ProtoMessage): VersionCheck {
    const key = `${from.name} ${to.name}`
    const known = from.isMapEntry ? undefined : this.#checks.get(key)
    if (known !== undefined) return known
    const rules = new Map<number, { name: string; place: string; check: FieldCheck | undefined }>()
    const check: VersionCheck = (bytes) => {
      /** By a oneof or single field of `to`: the field that has filled it. */
      const filled = new Map<string, string>()
      for (const occurrence of listFields(bytes)) {
        const { name, place = '', check: checkField } = rules.get(occurrence.number) ?? {}
        try {
          checkField?.(occurrence)
          const rival = filled.get(place)
          if (rival !== undefined)
            fail(
              `the other version holds only one value for this field and ${rival}; use a version that holds both`,
            )
          if (place !== '') filled.set(place, rival ?? name ?? '')
        } catch (error) {
          throw within(error, name)
        }
      }
    }
    this.#checks.set(key, check)
    for (const field of from.fields) {
      const target = to.fields.find(({ number }) => number === field.number)
      rules.set(field.number, {
        name: field.name,
        place: target === undefined ? '' : this.#sharedPlace(from, to, field, target),
        check: this.#field(field, target, to),
      })
    }
    return check
  }

  /** Names the place in `to` for which several values of `from` compete; otherwise empty. */
  #sharedPlace(
    from: ProtoMessage,
    to: ProtoMessage,
    field: ProtoField,
    target: ProtoField,
  ): string {
    const excludesField = (other: ProtoField): boolean =>
      other === field || (other.oneof !== undefined && other.oneof === field.oneof)
    const isInTargetOneof = (other: ProtoField): boolean =>
      to.fields.some(({ number, oneof }) => number === other.number && oneof === target.oneof)
    const isRival = (other: ProtoField): boolean => !excludesField(other) && isInTargetOneof(other)
    const isShared =
      (isList(field) && !isList(target)) ||
      (target.oneof !== undefined && from.fields.some(isRival))
    if (!isShared) return ''
    this.hasDifferences = true
    return target.oneof ?? String(target.number)
  }

  #field(
    field: ProtoField,
    target: ProtoField | undefined,
    to: ProtoMessage,
  ): FieldCheck | undefined {
    const namesake = to.fields.find(({ name }) => name === field.name)
    const isRenumbered = namesake !== undefined && namesake !== target
    if (isRenumbered && this.#purpose !== 'read')
      return this.#rejection(
        `the field has the number ${field.number}, but ${namesake.number} in the target schema; use the same number`,
      )
    if (target === undefined)
      return this.#purpose === 'write'
        ? this.#rejection(`the target schema lacks this field; add it there, or ${DROP_HINT}`)
        : undefined
    const [from, wanted] = [typeOnWire(field), typeOnWire(target)]
    const mismatch = `${nameOf(from)} cannot be ${this.#purpose === 'read' ? 'read' : 'written'} as ${nameOf(wanted)}; use the same type in both versions`
    if (isMessage(from) && isMessage(wanted) && field.delimited === target.delimited) {
      const check = this.message(from, wanted)
      return ({ content }) => check(content)
    }
    if (isMessage(from) || isMessage(wanted))
      return from === 'bytes' || wanted === 'bytes' ? undefined : this.#rejection(mismatch)
    if (scalarOf(from).wireType !== scalarOf(wanted).wireType) return this.#rejection(mismatch)
    const isUnpacked = field.cardinality === 'repeated' && field.packed && !isList(target)
    if (isUnpacked) return this.#rejection('the field is repeated in only one of the versions')
    return this.#scalar(from, wanted, mismatch)
  }

  #scalar(from: ScalarType, to: ScalarType, mismatch: string): FieldCheck | undefined {
    const needsNoConversion = from === to || (from === 'string' && to === 'bytes')
    if (needsNoConversion) return undefined
    const isSame = this.#createComparison(from, to)
    if (isSame === undefined) return undefined
    this.hasDifferences = true
    if (from === 'bytes') return ({ content }) => void (isUtf8(content) || fail(mismatch))
    const [read, readAsTarget] = [numberReader(from), numberReader(to)]
    return ({ content }) => {
      const [first, second] = [new ByteReader(content, 0, false), new ByteReader(content, 0, false)]
      while (first.at < first.end) {
        const given = read(first)
        if (!isSame(given, readAsTarget(second))) fail(`the value ${String(given)} of ${mismatch}`)
      }
    }
  }

  /** Undefined if all values are the same in both types. */
  #createComparison(
    from: ScalarType,
    to: ScalarType,
  ): ((given: unknown, seen: unknown) => boolean) | undefined {
    if (typeof from === 'string' || typeof to === 'string')
      return (given, seen) => String(given) === String(seen)
    if (this.#purpose === 'read') return undefined
    const changed = new Set<unknown>(
      from.values.filter((value) => !hasEnumValue(to, value)).map(({ number }) => number),
    )
    return changed.size === 0 ? undefined : (given) => !changed.has(given)
  }

  #rejection(reason: string): FieldCheck {
    this.hasDifferences = true
    return () => fail(reason)
  }
}

type ScalarType = Exclude<ProtoField['type'], ProtoMessage>

const isList = ({ cardinality }: ProtoField): boolean =>
  cardinality === 'repeated' || cardinality === 'map'

const nameOf = (type: ProtoField['type']): string => (typeof type === 'string' ? type : type.name)

function typeOnWire(field: ProtoField): ProtoField['type'] {
  return field.mapKey === undefined ? field.type : mapEntry(field, field.mapKey, 'implicit')
}

/** A value may be renamed, but its name must not stand for another number. */
function hasEnumValue(
  { values }: ProtoEnum,
  { name, number }: ProtoEnum['values'][number],
): boolean {
  const namesake = values.find((value) => value.name === name)
  return namesake ? namesake.number === number : values.some((value) => value.number === number)
}

function numberReader(type: ScalarType): (reader: ByteReader) => unknown {
  const { read, wireType } = scalarOf(typeof type === 'string' ? type : 'int32')
  return type === 'bool' && wireType === WireType.VARINT ? (reader) => Number(read(reader)) : read
}
