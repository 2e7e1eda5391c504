// Resolves `$ref` (JSON Schema Core 2020-12, section 8.2) within a schema and its references.
// Nothing is fetched.
import { textAt } from '@samsa/values/json'
import type { JsonNode, JsonObject } from '@samsa/values/json'
import { invalid } from '../invalid-schema.ts'
import { boundedName } from '../names.ts'
import type { JsonDraft, JsonSchema } from '../schema.ts'
import { draftAt } from './parse.ts'

export const ROOT_URI = 'schema://registry/'
const DATA_KEYWORDS: ReadonlySet<string> = new Set(['const', 'enum', 'default', 'examples'])
const NAMED_SCHEMAS: ReadonlySet<string> = new Set([
  'properties',
  'patternProperties',
  'definitions',
  '$defs',
  'dependencies',
  'dependentSchemas',
])

interface Origin {
  readonly baseUri: string
  readonly draft: JsonDraft
}

/**
 * Returns the objects directly below a schema that may be schemas. A `$ref` can also point below an
 * unknown keyword.
 */
export function listSubschemas(node: JsonObject): JsonObject[] {
  return [...node]
    .filter(([keyword]) => !DATA_KEYWORDS.has(keyword))
    .flatMap(([keyword, value]) =>
      NAMED_SCHEMAS.has(keyword) && value instanceof Map ? [...value.values()] : value,
    )
    .filter((value) => value instanceof Map)
}

export class Documents {
  readonly #byUri = new Map<string, JsonNode>()
  readonly #byReferenceName = new Map<string, JsonNode>()
  readonly #origins = new Map<JsonNode, Origin>()
  readonly #root: Origin

  constructor(schema: JsonSchema) {
    this.#root = { baseUri: ROOT_URI, draft: schema.draft }
    this.#add(schema, ROOT_URI)
  }

  draftOf(node: JsonObject): JsonDraft {
    return this.#originOf(node).draft
  }

  /**
   * Returns the target of a `$ref` in the schema `from`. A meta-schema counts as a schema that
   * allows everything.
   */
  resolve(ref: string, from: JsonObject): JsonNode {
    const [address = '', fragment = ''] = ref.split('#')
    const uri = absolute(address, this.#originOf(from).baseUri)
    const document = this.#byUri.get(uri) ?? this.#byReferenceName.get(address)
    if (document === undefined && draftAt(uri) !== undefined) return true
    if (document === undefined)
      invalid(`Invalid JSON schema: $ref "${ref}" is not among the schema's references`)
    const isPointer = fragment === '' || fragment.startsWith('/')
    const target = isPointer
      ? follow(document, fragment)
      : this.#byUri.get(`${this.#originOf(document).baseUri}#${fragment}`)
    return target ?? invalid(`Invalid JSON schema: $ref "${ref}" points to nothing`)
  }

  #originOf(node: JsonNode): Origin {
    return this.#origins.get(node) ?? this.#root
  }

  #add({ document, draft, references }: JsonSchema, uri: string): void {
    this.#register(uri, document)
    if (!(document instanceof Map) || this.#origins.has(document)) return
    this.#index(document, {
      baseUri: uri,
      draft: document.has('$schema') ? draft : this.#root.draft,
    })
    for (const { name, schema } of references) {
      if (schema.type !== 'JSON') continue
      this.#byReferenceName.set(name, schema.document)
      this.#add(schema, absolute(name.replace(/#$/, ''), this.#originOf(document).baseUri))
    }
  }

  #index(node: JsonObject, { baseUri: enclosing, draft }: Origin): void {
    const [address = '', fragment] = (textAt(node, draft === '4' ? 'id' : '$id') ?? '').split('#')
    const origin = { baseUri: absolute(address, enclosing), draft }
    this.#origins.set(node, origin)
    this.#register(origin.baseUri, node)
    for (const anchor of [fragment, textAt(node, '$anchor'), textAt(node, '$dynamicAnchor')]) {
      if (anchor !== undefined) this.#register(`${origin.baseUri}#${anchor}`, node)
    }
    for (const child of listSubschemas(node)) this.#index(child, origin)
  }

  #register(uri: string, node: JsonNode): void {
    if (!this.#byUri.has(uri)) this.#byUri.set(uri, node)
  }
}

export function absolute(address: string, baseUri: string): string {
  return address === '' ? baseUri : boundedName(URL.parse(address, baseUri)?.href ?? address)
}

/**
 * Follows a JSON pointer (RFC 6901). As in Confluent's registry, `/$defs/x` also finds
 * `/definitions/x`.
 */
function follow(document: JsonNode, pointer: string): JsonNode | undefined {
  let node: JsonNode | undefined = document
  for (const step of pointer.split('/').slice(1)) {
    const key = percentDecoded(step).replaceAll('~1', '/').replaceAll('~0', '~')
    if (node instanceof Map) node = node.get(key)
    else node = Array.isArray(node) ? node[Number(key)] : undefined
  }
  return node === undefined && pointer.startsWith('/$defs/')
    ? follow(document, pointer.replace('$defs', 'definitions'))
    : node
}

function percentDecoded(step: string): string {
  try {
    return decodeURIComponent(step)
  } catch {
    return step
  }
}
