import { globSync, readFileSync, statSync } from 'node:fs'
import { join, parse, sep } from 'node:path'
import { parseSchemaFiles } from '@samsa/schema'
import type { Schema } from '@samsa/schema'
import { listed } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'

export interface SchemaFile {
  readonly path: string
  readonly subject: string
  readonly schema: Schema
}

/**
 * Reads files and folders; each file comes after those that it imports. The subject is the file's
 * name without its extension. An imported Protobuf file has its import path instead, as with
 * Confluent's serializers. `rootSubject` names the only file that no other imports.
 */
export function readSchemaFiles(paths: readonly string[], rootSubject?: string): SchemaFile[] {
  const parsed = parseSchemaFiles(
    new Map(paths.flatMap(filesIn).map((path) => [path, readFileSync(path, 'utf8')])),
  )
  const pathOf = new Map(Array.from(parsed, ([path, schema]) => [schema, path]))
  const importNames = new Map(
    [...parsed.values()].flatMap(({ references }) =>
      references.map(({ schema, name }) => [schema, name] as const),
    ),
  )
  const files = new Map<Schema, SchemaFile>()
  const add = (schema: Schema): void => {
    if (files.has(schema)) return
    for (const reference of schema.references) add(reference.schema)
    const path = pathOf.get(schema) ?? ''
    const { name } = parse(path)
    const hasImportSubject = schema.type === 'PROTOBUF' && !/-(?:key|value)$/.test(name)
    const importName = importNames.get(schema)
    files.set(schema, {
      path,
      schema,
      subject:
        importName === undefined ? (rootSubject ?? name) : hasImportSubject ? importName : name,
    })
  }
  for (const schema of parsed.values()) add(schema)
  for (const [subject, same] of Map.groupBy(files.values(), (file) => file.subject))
    if (same.length > 1)
      throw new CommandError(
        `Several files have the subject ${subject}: ${listed(same.map(({ path }) => path))}`,
      )
  return [...files.values()]
}

function filesIn(path: string): string[] {
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats === undefined) throw new CommandError(`${path} does not exist`)
  const files = stats.isDirectory()
    ? globSync('**/*.{avsc,json,proto}', { cwd: path }).map((name) => join(path, name))
    : [join(path)]
  if (files.length === 0) throw new CommandError(`${path} has no .avsc, .json or .proto files`)
  // Imports and references have forward slashes, also on Windows.
  return files.map((file) => file.replaceAll(sep, '/')).sort()
}
