import { expected } from '@samsa/values/errors'
import { JsonNumber } from '@samsa/values/json'
import type { JsonNode } from '@samsa/values/json'
import { isValidDefault } from '../avro/defaults.ts'
import type { AvroField, AvroType } from '../avro/types.ts'
import { written } from './byte-writer.ts'
import type { ByteWriter } from './byte-writer.ts'

/**
 * The binary form of a field's default, which encoders copy and decoders read. Undefined if the
 * field has no valid default.
 */
export function defaultBytes({ type, default: node }: AvroField): Buffer | undefined {
  if (node === undefined || !isValidDefault(type, node)) return undefined
  return Buffer.from(written((writer) => writeDefault(writer, type, node), undefined))
}

function writeDefault(writer: ByteWriter, type: AvroType, node: JsonNode): void {
  const members = node instanceof Map ? node : new Map<string, JsonNode>()
  const digits = node instanceof JsonNumber ? node.text : ''
  switch (type.kind) {
    case 'null':
      return
    case 'boolean':
      return writer.uint32(node === true ? 1 : 0)
    case 'int':
    case 'long':
      return writer.zigzag64(BigInt(digits))
    case 'float':
    case 'double':
      return writer[type.kind](Number(digits))
    case 'string':
      return writer.string(String(node), 1)
    case 'bytes':
      writer.zigzag32(String(node).length)
      return writer.raw(Buffer.from(String(node), 'latin1'))
    case 'fixed':
      return writer.raw(Buffer.concat([Buffer.from(String(node), 'latin1')], type.size))
    case 'enum':
      return writer.zigzag32(
        type.symbols.includes(String(node))
          ? type.symbols.indexOf(String(node))
          : expected('a symbol as the default', node),
      )
    case 'array': {
      const items = Array.isArray(node) ? node : []
      if (items.length > 0) writer.zigzag32(items.length)
      for (const item of items) writeDefault(writer, type.items, item)
      return writer.uint32(0)
    }
    case 'map':
      if (members.size > 0) writer.zigzag32(members.size)
      for (const [key, value] of members) {
        writer.string(key, 1)
        writeDefault(writer, type.values, value)
      }
      return writer.uint32(0)
    case 'record':
      for (const field of type.fields)
        writeDefault(
          writer,
          field.type,
          (members.has(field.name) ? members.get(field.name) : field.default) ?? null,
        )
      return
    case 'union':
      for (const [index, branch] of type.branches.entries()) {
        if (!isValidDefault(branch, node)) continue
        writer.zigzag32(index)
        return writeDefault(writer, branch, node)
      }
  }
}
