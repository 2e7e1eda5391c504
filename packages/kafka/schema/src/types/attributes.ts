import type { JsonNode } from '@samsa/values/json'
import { plainJson } from '../json-text.ts'

type TextName =
  | 'title'
  | 'description'
  | 'format'
  | `connect.${'name' | 'doc' | 'type' | 'internal.type'}`

interface Attributes extends Record<TextName, string> {
  readonly properties: object
  readonly 'connect.index': number
  readonly 'connect.version': number
  readonly 'connect.parameters': Record<string, string>
}

/** An attribute of an Avro type, or a keyword of a JSON Schema. */
export function attribute<Name extends keyof Attributes>(
  owner: { readonly node: JsonNode } | { readonly properties: ReadonlyMap<string, JsonNode> },
  name: Name,
): Attributes[Name] | undefined {
  const members = 'node' in owner ? owner.node : owner.properties
  const node = members instanceof Map ? (members.get(name) ?? null) : null
  return node === null ? undefined : (plainJson(node) as Attributes[Name])
}
