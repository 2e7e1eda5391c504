// Schemas that are files of a project. A file names the files that it uses, so its references need
// not be listed.
import { textAt } from '@samsa/values/json'
import type { JsonNode } from '@samsa/values/json'
import { avroNames } from './avro/names.ts'
import { parseSchema } from './formats.ts'
import { invalid, naming } from './invalid-schema.ts'
import { parseJson } from './json-text.ts'
import { listSubschemas } from './json/documents.ts'
import { isBuiltInImport } from './protobuf/built-in.ts'
import { parseProtoFile } from './protobuf/parse.ts'
import type { ResolvedReference, Schema, SchemaType } from './schema.ts'

const TYPES: ReadonlyMap<string, SchemaType> = new Map([
  ['.avsc', 'AVRO'],
  ['.json', 'JSON'],
  ['.proto', 'PROTOBUF'],
])

interface SchemaFile {
  readonly path: string
  readonly type: SchemaType
  readonly text: string
  /** The names of its Avro types, or its `$id`. */
  readonly defines: readonly string[]
  /** The names of Avro types, or the paths and URIs of documents. */
  readonly uses: readonly string[]
}

/**
 * Parses texts by path, with slashes. Each schema gets the files that it uses as references: by the
 * name of a type in Avro, by `$ref` in JSON Schema, by `import` in Protobuf. In the result a file
 * comes after those that it uses. Throws InvalidSchemaError with the path.
 */
export function parseSchemaFiles(texts: ReadonlyMap<string, string>): Map<string, Schema> {
  const files = [...texts].map(([path, text]) => naming(path, () => outline(path, text)))
  const schemas = new Map<string, Schema>()
  const parse = (file: SchemaFile, users: readonly string[]): Schema => {
    const known = schemas.get(file.path)
    if (known !== undefined) return known
    const chain = [...users, file.path]
    if (users.includes(file.path))
      invalid(`A registry cannot hold files that use each other: ${chain.join(' -> ')}`)
    const references = [...new Set(file.uses)].flatMap((name): ResolvedReference[] => {
      const used = fileFor(name, file, files)
      return used === undefined || used === file ? [] : [{ name, schema: parse(used, chain) }]
    })
    const schema = naming(file.path, () => parseSchema({ ...file, references }))
    schemas.set(file.path, schema)
    return schema
  }
  for (const file of files) parse(file, [])
  return schemas
}

function outline(path: string, text: string): SchemaFile {
  const type =
    TYPES.get(path.slice(path.lastIndexOf('.'))) ??
    invalid('The name of a schema file must end in .avsc, .json or .proto')
  if (type === 'AVRO')
    return { path, type, text, ...avroNames(parseJson(text, { comments: true })) }
  if (type === 'PROTOBUF') {
    const imports = parseProtoFile(text).imports.map((imported) => imported.path)
    return {
      path,
      type,
      text,
      defines: [],
      uses: imports.filter((candidate) => !isBuiltInImport(candidate)),
    }
  }
  const document = parseJson(text)
  return {
    path,
    type,
    text,
    defines: [textAt(document, '$id') ?? textAt(document, 'id') ?? []].flat(),
    uses: addressesIn(document),
  }
}

function addressesIn(node: JsonNode): string[] {
  if (!(node instanceof Map)) return []
  const [address = ''] = textAt(node, '$ref')?.split('#') ?? []
  return [...(address === '' ? [] : [address]), ...listSubschemas(node).flatMap(addressesIn)]
}

/**
 * Looks for a definition of the name, then for a path relative to the user, then for a path below
 * any folder.
 */
function fileFor(
  name: string,
  user: SchemaFile,
  files: readonly SchemaFile[],
): SchemaFile | undefined {
  const toFileUrl = ({ path }: SchemaFile): string => new URL(encodeURI(path), 'file:///').href
  const candidates = [user, ...files.filter(({ type }) => type === user.type)]
  return (
    candidates.find(({ defines }) => defines.includes(name)) ??
    candidates.find((file) => toFileUrl(file) === URL.parse(name, toFileUrl(user))?.href) ??
    candidates.find(({ path }) => `/${path}`.endsWith(`/${name}`))
  )
}
