// Resolves the names and features (protobuf.dev/editions/features) of a syntax tree.
import { unlessThrown } from '@samsa/stdx'
import { invalid, withinStack } from '../invalid-schema.ts'
import { firstDuplicate, qualify } from '../names.ts'
import type { ProtobufSchema } from '../schema.ts'
import { constantAt, isMapEntry } from './options.ts'
import { Symbols } from './symbols.ts'
import type { Declared } from './symbols.ts'
import { isProto2, MAX_FIELD_NUMBER, nestedMessages } from './syntax-tree.ts'
import type { FieldNode, MessageNode, Option, ProtoFile } from './syntax-tree.ts'
import { isScalar } from './types.ts'
import type { ProtoEnum, ProtoField, ProtoMessage } from './types.ts'

const linked = new WeakMap<ProtobufSchema, readonly ProtoMessage[]>()

/**
 * Returns the top-level messages, in the order that message indexes count. Throws
 * InvalidSchemaError for an unknown type, and for a field whose name or number is invalid or used
 * twice.
 */
export function protoMessages(schema: ProtobufSchema): readonly ProtoMessage[] {
  const known = linked.get(schema)
  if (known !== undefined) return known
  const linker = new Linker(schema)
  const messages = withinStack(() => linker.messagesOf(effectiveFile(schema)))
  linker.checkFields()
  linked.set(schema, messages)
  return messages
}

const linkers = new WeakMap<ProtobufSchema, Linker>()

/** The message that the type URL of an Any names, if the schema knows it. */
export function findPackedMessage(schema: ProtobufSchema, url: string): ProtoMessage | undefined {
  const linker = linkers.get(schema) ?? new Linker(schema)
  linkers.set(schema, linker)
  return linker.find(url.slice(url.lastIndexOf('/') + 1))
}

/** A file that only has one `import public` stands for the imported file. */
export function effectiveFile({
  file,
  references,
}: Pick<ProtobufSchema, 'file' | 'references'>): ProtoFile {
  const [only, ...others] = file.imports
  if (only?.modifier !== 'public' || others.length + file.messages.length + file.enums.length > 0)
    return file
  const imported = references.find(({ name }) => name === only.path)?.schema
  return imported?.type === 'PROTOBUF' ? imported.file : file
}

/** `order_id` becomes `orderId`. */
export const camelCase = (name: string): string =>
  name.replace(/_+(.?)/g, (_, letter: string) => letter.toUpperCase())

export class Linker {
  readonly #symbols: Symbols
  readonly #messages = new Map<MessageNode, ProtoMessage>()
  readonly #enums = new Map<string, ProtoEnum>()

  constructor(schema: ProtobufSchema) {
    this.#symbols = Symbols.of(schema)
  }

  messagesOf(file: ProtoFile): ProtoMessage[] {
    return file.messages.map((node) =>
      this.#message({ name: qualify(file.package, node.name), node, file }),
    )
  }

  /** The message with this full name in the schema, its references or the built-in files. */
  find(name: string): ProtoMessage | undefined {
    if (unlessThrown(() => this.#symbols.type(`.${name}`, '')) === undefined) return undefined
    const type = this.#type(`.${name}`)
    return typeof type === 'object' && type.kind === 'message' ? type : undefined
  }

  /** Checks the messages that were linked so far. */
  checkFields(): void {
    for (const { name, fields } of this.#messages.values()) {
      const duplicate = firstDuplicate(fields.flatMap((field) => [field.name, field.number]))
      if (duplicate !== undefined) invalid(`The message ${name} has the field ${duplicate} twice`)
      const outside = fields.find(({ number }) => number < 1 || number > MAX_FIELD_NUMBER)
      if (outside !== undefined)
        invalid(
          `The number of the field ${name}.${outside.name} must be between 1 and ${MAX_FIELD_NUMBER}`,
        )
    }
  }

  #message(declared: Declared<MessageNode>): ProtoMessage {
    const { name, node, file } = declared
    const known = this.#messages.get(node)
    if (known !== undefined) return known
    const fields: ProtoField[] = []
    const messages: ProtoMessage[] = []
    const localName = name.slice(qualify(file.package, '').length)
    const message: ProtoMessage = {
      kind: 'message',
      name,
      localName,
      isMapEntry: isMapEntry(node),
      fields,
      messages,
    }
    this.#messages.set(node, message)
    for (const field of node.fields) fields.push(this.#field(field, declared, undefined))
    for (const oneof of node.oneofs)
      for (const field of oneof.fields) fields.push(this.#field(field, declared, oneof.name))
    fields.sort((left, right) => left.number - right.number)
    for (const nested of nestedMessages(node))
      messages.push(this.#message({ name: qualify(name, nested.name), node: nested, file }))
    return message
  }

  #field(
    written: FieldNode,
    { name: scope, file }: Declared<MessageNode>,
    oneof: string | undefined,
  ): ProtoField {
    const field = this.#symbols.resolveField(written, scope)
    const { name, number, label, options, mapKey } = field
    const type = this.#type(field.type)
    const isMessage = typeof type === 'object' && type.kind === 'message'
    const packable = label === 'repeated' && !isMessage && type !== 'string' && type !== 'bytes'
    const isDelimitedByFeature =
      isMessage &&
      mapKey === undefined &&
      feature('message_encoding', options, file) === 'DELIMITED'
    return {
      name,
      jsonName: constantAt(options, 'json_name') ?? camelCase(name),
      number,
      type,
      cardinality: resolveCardinality(field, file, isMessage || oneof !== undefined),
      label,
      options,
      mapKey: mapKey !== undefined && isScalar(mapKey) ? mapKey : undefined,
      oneof,
      packed: packable && isPacked(options, file),
      delimited: field.group !== undefined || isDelimitedByFeature,
    }
  }

  #type(qualified: string): ProtoField['type'] {
    if (isScalar(qualified)) return qualified
    const { name, node, file } = this.#symbols.type(qualified, '')
    if ('fields' in node) return this.#message({ name, node, file })
    const closed = isProto2(file) || feature('enum_type', node.options, file) === 'CLOSED'
    const type = this.#enums.get(name) ?? { kind: 'enum', name, values: node.values, closed }
    this.#enums.set(name, type)
    return type
  }
}

/** The features that matter for the encoding can be set on the element itself and on its file. */
function feature(name: string, options: readonly Option[], file: ProtoFile): string | undefined {
  return constantAt(options, 'features', name) ?? constantAt(file.options, 'features', name)
}

function resolveCardinality(
  { label, mapKey, options }: FieldNode,
  file: ProtoFile,
  hasPresence: boolean,
): ProtoField['cardinality'] {
  if (mapKey !== undefined) return 'map'
  if (label !== undefined) return label
  const presence = file.syntax === 'proto3' ? 'IMPLICIT' : feature('field_presence', options, file)
  if (presence === 'LEGACY_REQUIRED') return 'required'
  return presence === 'IMPLICIT' && !hasPresence ? 'implicit' : 'optional'
}

function isPacked(options: readonly Option[], file: ProtoFile): boolean {
  const packed = constantAt(options, 'packed')
  return packed === undefined
    ? !isProto2(file) && feature('repeated_field_encoding', options, file) !== 'EXPANDED'
    : packed === 'true'
}
