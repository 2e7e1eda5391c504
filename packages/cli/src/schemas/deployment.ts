import { normalizeSchema } from '@samsa/schema'
import type { Schema } from '@samsa/schema'
import { parseStored } from '@samsa/serde'
import type { RegisteredSchema, SchemaRegistryClient } from '@samsa/serde'
import { present } from '@samsa/stdx'
import { table } from '../table.ts'
import type { Terminal } from '../terminal.ts'
import { registryClient, unlessMissing } from './registry-connection.ts'
import type { SchemasOptions } from './registry-connection.ts'
import { breakageLines, breakages, changedLines } from './schema-changes.ts'
import type { Breakage } from './schema-changes.ts'
import { readSchemaFiles } from './schema-files.ts'
import type { SchemaFile } from './schema-files.ts'

export interface FileOptions extends SchemasOptions {
  readonly subject?: string
  readonly normalize?: boolean
}

interface Review {
  readonly file: string
  readonly subject: string
  readonly verdict: 'new' | 'unchanged' | 'compatible' | 'incompatible'
  /** The latest version in the registry. */
  readonly version?: number
  readonly level?: string
  readonly changes: readonly string[]
  readonly problems: readonly Breakage[]
}

interface SubjectConfig {
  readonly compatibilityLevel: string
  readonly compatibilityPolicy?: string
  readonly compatibilityGroup?: string
}

/** `samsa schemas check`. It only reads the registry, and compares here, because changed imports are not registered yet. */
export async function check(terminal: Terminal, paths: readonly string[], options: FileOptions): Promise<number> {
  const reviews = await reviewAll(await registryClient(options), readSchemaFiles(paths, options.subject))
  await terminal.out(options.output === 'json' ? `${JSON.stringify(reviews)}\n` : reviews.map(reviewText).join(''))
  return reviews.some(({ problems }) => problems.length > 0) ? 1 : 0
}

/** `samsa schemas register`. */
export async function register(terminal: Terminal, paths: readonly string[], options: FileOptions): Promise<number> {
  const client = await registryClient(options)
  const files = readSchemaFiles(paths, options.subject)
  const refused = (await reviewAll(client, files)).filter(({ problems }) => problems.length > 0)
  if (refused.length > 0) {
    terminal.err(`${refused.map(reviewText).join('')}Nothing was registered.\n`)
    return 1
  }
  const query = { normalize: options.normalize }
  const registered = new Map<Schema, { subject: string; version: number; id: number }>()
  for (const { subject, schema } of files) {
    const references = schema.references.map(({ name, schema: imported }) => {
      const target = present(registered.get(imported), 'imports are registered first')
      return { name, subject: target.subject, version: target.version }
    })
    const body = { schemaType: schema.type, schema: schema.text, references: references.length === 0 ? undefined : references }
    await client.register(subject, body, query)
    const { version, id } = await client.lookUp(subject, body, query)
    registered.set(schema, { subject, version, id })
  }
  const rows = [...registered.values()]
  await terminal.out(options.output === 'json' ? `${JSON.stringify(rows)}\n` : table(['SUBJECT', 'VERSION', 'ID'], rows.map(Object.values)))
  return 0
}

async function reviewAll(client: SchemaRegistryClient, files: readonly SchemaFile[]): Promise<Review[]> {
  const reviews: Review[] = []
  for (const file of files) reviews.push(await review(client, file))
  return reviews
}

async function review(client: SchemaRegistryClient, { path: file, subject, schema }: SchemaFile): Promise<Review> {
  const latest = await unlessMissing(client.version(subject))
  // A registry may answer with the subject of this name in another context.
  if (latest === undefined || latest.subject.endsWith(`:${subject}`)) return { file, subject, verdict: 'new', changes: [], problems: [] }
  const { version } = latest
  const deployed = await parseStored(client, latest)
  if (changedLines(normalizeSchema(deployed), normalizeSchema(schema)).length === 0)
    return { file, subject, verdict: 'unchanged', version, changes: [], problems: [] }

  const config = await client.request<SubjectConfig>('GET', `/config/${encodeURIComponent(latest.subject)}`, {
    query: { defaultToGlobal: true },
  })
  const { compatibilityLevel: level, compatibilityPolicy, compatibilityGroup: group } = config
  const directions = (['BACKWARD', 'FORWARD'] as const).filter((each) => level.startsWith('FULL') || level.startsWith(each))
  const groupOf = ({ metadata }: RegisteredSchema): string | undefined => group && metadata?.properties?.[group]
  let problems: Breakage[] = []
  for (const each of level.endsWith('_TRANSITIVE') ? (await client.versions(subject)).reverse() : [version]) {
    const old = await client.version(subject, each)
    if (groupOf(old) === groupOf(latest))
      problems = breakages(schema, await parseStored(client, old), each, directions, compatibilityPolicy === 'LENIENT')
    if (problems.length > 0) break
  }
  const verdict = problems.length === 0 ? 'compatible' : 'incompatible'
  return { file, subject, verdict, version, level, changes: changedLines(deployed, schema), problems }
}

function reviewText({ file, subject, verdict, version, level, changes, problems }: Review): string {
  const summaries = {
    new: `${subject} is a new subject`,
    unchanged: `same as version ${version} of ${subject}`,
    compatible: `compatible change of ${subject} (${level})`,
    incompatible: `INCOMPATIBLE change of ${subject} (${level})`,
  }
  return `${[`${file}: ${summaries[verdict]}`, ...changes, ...problems.flatMap(breakageLines)].join('\n  ')}\n`
}
