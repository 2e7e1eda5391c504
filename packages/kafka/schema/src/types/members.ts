// The parts of decoded values, as Confluent's converters and ksqlDB present them.
import { ownValue } from '@samsa/stdx'
import { fieldReader } from '@samsa/values/types'
import type { DataField, DataType, MapType, StructType, UnionType } from '@samsa/values/types'

type Plain = Readonly<Record<string, unknown>>

export interface Member extends DataField {
  /** Finds its value in that of the struct. */
  readonly pick: (plain: Plain) => unknown
  /** Its fields are stored among those of the struct. */
  readonly isOneof?: true
}

/** Each oneof becomes a struct of its members. These come first and are numbered. */
export function groupFields({ fields }: StructType | UnionType): Member[] {
  const groups = Map.groupBy(fields, ({ oneof }) => oneof)
  const others = groups.get(undefined) ?? []
  groups.delete(undefined)
  const oneofs = Array.from(groups, ([oneof, members], index): Member => ({
    name: `${oneof}_${index}`,
    schema: {
      type: 'struct',
      optional: true,
      name: `io.confluent.connect.protobuf.Union.${oneof}`,
      fields: members.map(({ name, schema }) => ({ name, schema })),
    },
    pick: (plain) =>
      members.some(({ name }) => ownValue(plain, name) !== undefined) ? plain : null,
    oneof,
    isOneof: true,
  }))
  return [...oneofs, ...others.map((field) => ({ ...field, pick: fieldReader(field) }))]
}

/** Returns the keys and values of a map. The keys of an object are text, whatever their type. */
export function entriesReader({ entry }: MapType): (plain: never) => [unknown, unknown][] {
  const value = entry?.fields.find(({ name }) => name === 'value')
  if (value === undefined) return Object.entries
  const pick = fieldReader(value)
  return (entries: readonly Plain[]) => entries.map((plain) => [plain['key'], pick(plain)])
}

/** The type of the field `value` of a wrapper; undefined for other types. */
export function unwrap(type: DataType): DataType | undefined {
  const inner = type.type === 'struct' && type.isWrapper === true ? type.fields[0] : undefined
  return inner && { ...inner.schema, optional: type.optional }
}
