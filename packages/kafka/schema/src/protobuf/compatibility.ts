// The rules of protobuf.dev/programming-guides/proto3/#updating, with the verdicts of Confluent's
// registry. Fields match by number.
import { MAX_INCOMPATIBILITIES, PairMap } from '../incompatibility.ts'
import type { Incompatibility, Roles } from '../incompatibility.ts'
import type { ProtobufSchema } from '../schema.ts'
import { effectiveFile, Linker } from './link.ts'
import { isMessage, withNested } from './types.ts'
import type { ProtoField, ProtoMessage, ProtoScalar } from './types.ts'

/** Scalars with the same encoding can replace each other. An enum is a varint. */
const ENCODINGS: Readonly<Record<ProtoScalar, string>> = {
  int32: 'varint',
  int64: 'varint',
  uint32: 'varint',
  uint64: 'varint',
  bool: 'varint',
  sint32: 'zigzag',
  sint64: 'zigzag',
  string: 'bytes',
  bytes: 'bytes',
  fixed32: 'fixed32',
  sfixed32: 'fixed32',
  fixed64: 'fixed64',
  sfixed64: 'fixed64',
  float: 'float',
  double: 'double',
}

/** The messages of the REST API. */
const wording = ({ reader, writer }: Roles, path: string) => ({
  PACKAGE_CHANGED: `The package at '${path}' in the ${reader} schema does not match the package in the ${writer} schema`,
  MESSAGE_REMOVED: `The ${reader} schema is missing a MESSAGE type at path '${path}' in the ${writer} schema`,
  FIELD_KIND_CHANGED: `The type of a field at path '${path}' in the ${reader} schema does not match the ${writer} schema`,
  FIELD_SCALAR_KIND_CHANGED: `The kind of a SCALAR field at path '${path}' in the ${reader} schema does not match its kind in the ${writer} schema`,
  FIELD_NAMED_TYPE_CHANGED: `The type of a MESSAGE field at path '${path}' in the ${reader} schema does not match its type in the ${writer} schema`,
  FIELD_NUMERIC_LABEL_CHANGED: `The label for a NUMERIC field at path '${path}' in the ${reader} schema does not match its label in the ${writer} schema`,
  REQUIRED_FIELD_ADDED: `A required field  at path '${path}' in the ${reader} schema is missing in the ${writer} schema`,
  REQUIRED_FIELD_REMOVED: `The ${reader} schema is missing a required field at path: '${path}' in the ${writer} schema`,
  ONEOF_FIELD_REMOVED: `The ${reader} schema is missing a oneof field at path '${path}' in the ${writer} schema`,
  MULTIPLE_FIELDS_MOVED_TO_ONEOF: `Multiple fields in the oneof at path '${path}' in the ${reader} schema are outside a oneof in the ${writer} schema`,
  FIELD_MOVED_TO_EXISTING_ONEOF: `A field in the oneof at path '${path}' in the ${reader} schema is outside an existing oneof in the ${writer} schema`,
})

type Change = keyof ReturnType<typeof wording>
type FieldType = ProtoField['type']

export function protobufIncompatibilities(
  reader: ProtobufSchema,
  writer: ProtobufSchema,
  roles: Roles,
): Incompatibility[] {
  const [readers, writers] = [
    new Linker(reader).messagesOf(effectiveFile(reader)),
    new Linker(writer).messagesOf(effectiveFile(writer)),
  ]
  const comparison = new Comparison(roles, new Set([...readers, ...writers].flatMap(withNested)))
  const [read, written] = [reader.file.package, writer.file.package]
  if (read !== written)
    comparison.report(
      'PACKAGE_CHANGED',
      '#/',
      `the package is "${read}" in the ${roles.reader} schema and "${written}" in the ${roles.writer} one`,
    )
  comparison.messages(readers, writers)
  return comparison.found.slice(0, MAX_INCOMPATIBILITIES)
}

class Comparison {
  readonly found: Incompatibility[] = []
  readonly #roles: Roles
  /**
   * The messages of the two files themselves. They are compared where they are declared, imported
   * ones where they are used.
   */
  readonly #own: ReadonlySet<ProtoMessage>
  readonly #verdicts = new PairMap<ProtoMessage, boolean>()

  constructor(roles: Roles, own: ReadonlySet<ProtoMessage>) {
    this.#roles = roles
    this.#own = own
  }

  report(type: Change, path: string, description: string): void {
    this.found.push({
      type,
      path,
      description,
      message: `{errorType:"${type}", description:"${wording(this.#roles, path)[type]}"}`,
    })
  }

  messages(readers: readonly ProtoMessage[], writers: readonly ProtoMessage[]): void {
    const byName = new Map(readers.map((message) => [message.localName, message]))
    for (const writer of writers) {
      const reader = byName.get(writer.localName)
      if (reader !== undefined) this.#message(reader, writer)
      else if (!writer.isMapEntry)
        this.report(
          'MESSAGE_REMOVED',
          pathOf(writer),
          `${writer.localName}: the ${this.#roles.reader} schema lacks this message`,
        )
    }
  }

  /** Reports the problems of a pair once, and returns whether it is compatible. */
  #message(reader: ProtoMessage, writer: ProtoMessage): boolean {
    const known = this.#verdicts.get(reader, writer)
    if (known !== undefined) return known
    this.#verdicts.set(reader, writer, true)
    const foundBefore = this.found.length
    this.#oneofs(reader, writer)
    this.#fields(reader, writer)
    this.messages(reader.messages, writer.messages)
    const compatible = this.found.length === foundBefore
    this.#verdicts.set(reader, writer, compatible)
    return compatible
  }

  /** A reader keeps one field of a oneof, so it loses data if the writer can set two of them. */
  #oneofs(reader: ProtoMessage, writer: ProtoMessage): void {
    const written = byNumber(writer)
    for (const [oneof, members] of Map.groupBy(reader.fields, (field) => field.oneof)) {
      const sources = members.flatMap(({ number }) => written.get(number) ?? [])
      if (
        oneof === undefined ||
        new Set(sources.map((field) => field.oneof ?? field.number)).size < 2
      )
        continue
      const change =
        sources.filter((field) => field.oneof === undefined).length > 1
          ? 'MULTIPLE_FIELDS_MOVED_TO_ONEOF'
          : 'FIELD_MOVED_TO_EXISTING_ONEOF'
      const words = `the ${this.#roles.reader} oneof keeps only one of ${sources.map(({ name }) => name).join(', ')}`
      this.report(
        change,
        `${pathOf(reader)}/${oneof}`,
        `${reader.localName}.${oneof}: ${words}, but ${this.#roles.writer} records can have several`,
      )
    }
  }

  #fields(reader: ProtoMessage, writer: ProtoMessage): void {
    const roles = this.#roles
    const [readers, writers] = [byNumber(reader), byNumber(writer)]
    const report = (change: Change, { name, number, oneof }: ProtoField, words: string): void =>
      this.report(
        change,
        [pathOf(reader), oneof ?? [], number].flat().join('/'),
        `${reader.localName}.${name} = ${number}: ${words}`,
      )
    // A oneof may be removed as a whole.
    const remainingOneofs = new Set(
      reader.fields.flatMap((field) =>
        [field.oneof ?? [], writers.get(field.number)?.oneof ?? []].flat(),
      ),
    )
    for (const [number, field] of [...new Map([...writers, ...readers])].sort(
      ([left], [right]) => left - right,
    )) {
      const written = writers.get(number)
      if (written === undefined) {
        if (field.cardinality === 'required')
          report(
            'REQUIRED_FIELD_ADDED',
            field,
            `the field is required, and ${roles.writer} records do not have it`,
          )
      } else if (readers.has(number)) {
        for (const change of this.#changes(field, written))
          report(
            change,
            field,
            `the ${roles.reader} type ${describe(field)} cannot read the ${roles.writer} type ${describe(written)}`,
          )
      } else if (field.cardinality === 'required')
        report(
          'REQUIRED_FIELD_REMOVED',
          field,
          `the ${roles.reader} schema lacks this required field`,
        )
      else if (field.oneof !== undefined && remainingOneofs.has(field.oneof))
        report(
          'ONEOF_FIELD_REMOVED',
          field,
          `the ${roles.reader} schema lacks this member of the oneof ${field.oneof}`,
        )
    }
  }

  #changes(reader: ProtoField, writer: ProtoField): Change[] {
    if (reader.mapKey !== undefined && writer.mapKey !== undefined)
      return [
        ...this.#typeChanges(reader.mapKey, writer.mapKey),
        ...this.#typeChanges(reader.type, writer.type),
      ]
    if (reader.mapKey !== writer.mapKey || reader.delimited !== writer.delimited)
      return ['FIELD_KIND_CHANGED']
    const changes = this.#typeChanges(reader.type, writer.type)
    const isNumeric = !isMessage(reader.type) && encodingOf(reader.type) !== 'bytes'
    const relabelled =
      reader.label !== undefined && writer.label !== undefined && reader.label !== writer.label
    return changes.length === 0 && isNumeric && relabelled
      ? ['FIELD_NUMERIC_LABEL_CHANGED']
      : changes
  }

  #typeChanges(reader: FieldType, writer: FieldType): Change[] {
    if (!isMessage(reader) && !isMessage(writer))
      return encodingOf(reader) === encodingOf(writer) ? [] : ['FIELD_SCALAR_KIND_CHANGED']
    if (!isMessage(reader) || !isMessage(writer)) return ['FIELD_KIND_CHANGED']
    const bothOwn = this.#own.has(reader) && this.#own.has(writer)
    const isSameMessage =
      reader.localName === writer.localName && (bothOwn || this.#message(reader, writer))
    return isSameMessage ? [] : ['FIELD_NAMED_TYPE_CHANGED']
  }
}

const pathOf = ({ localName }: ProtoMessage): string => `#/${localName.replaceAll('.', '/')}`

const byNumber = ({ fields }: ProtoMessage): Map<number, ProtoField> =>
  new Map(fields.map((field) => [field.number, field]))

const encodingOf = (type: Exclude<FieldType, ProtoMessage>): string =>
  typeof type === 'string' ? ENCODINGS[type] : 'varint'

function describe({ label, type, mapKey, delimited }: ProtoField): string {
  const name = typeof type === 'string' ? type : type.name
  return mapKey === undefined
    ? [label ?? [], delimited ? 'delimited' : [], name].flat().join(' ')
    : `map<${mapKey}, ${name}>`
}
