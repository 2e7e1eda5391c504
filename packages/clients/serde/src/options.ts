import type { ValueOptions } from '@samsa/schema'
import { nearestName, ownValue } from '@samsa/stdx'

/** What the subject of a schema may depend on. */
export interface SubjectContext {
  readonly topic: string
  readonly isKey: boolean
  /** Avro's full name, the full name of the Protobuf message, or the `title` of the JSON Schema. */
  readonly recordName: string | undefined
}

/**
 * Confluent's TopicNameStrategy (`orders-value`), RecordNameStrategy (`shop.Order`),
 * TopicRecordNameStrategy (`orders-shop.Order`), or your own.
 */
export type SubjectNameStrategy =
  | 'topic'
  | 'record'
  | 'topic-record'
  | ((details: SubjectContext) => string)

export interface DeserializerOptions extends ValueOptions {
  /** The registry's context for subjects and ids, for example `.staging`. */
  readonly context?: string | undefined
  /**
   * Without a reader's schema: whether the latest version of the topic's subject is the reader's
   * schema.
   */
  readonly useLatestVersion?: boolean | undefined
  /**
   * Rules of data contracts, such as field encryption and migrations, are not executed, so a schema
   * with rules is rejected. True reads and writes without them.
   */
  readonly ignoreRules?: boolean | undefined
}

/**
 * The names are those of Confluent's settings in camel case: `use.latest.version` is
 * `useLatestVersion`.
 */
export interface SerializerOptions extends DeserializerOptions {
  /** `topic` by default. */
  readonly subjectNameStrategy?: SubjectNameStrategy | undefined
  /** `prefix` (default): the id is in front of the payload. `header`: the guid is in a header. */
  readonly schemaIdLocation?: 'prefix' | 'header' | undefined
  /**
   * Whether the schema is registered; otherwise it must already be a version of the subject. True
   * by default, unless a `use…` option is set.
   */
  readonly autoRegisterSchemas?: boolean | undefined
  /** Whether the registry normalizes the schema before it registers it or looks it up. */
  readonly normalizeSchemas?: boolean | undefined
  /**
   * False writes the properties and map entries of a key in the order in which they were created,
   * for topics and stores that already have such keys. By default equal keys have equal bytes.
   * Unless this is true, a SamsaKeyOrderWarning reports a JSON key whose order changes.
   */
  readonly canonicalKeys?: boolean | undefined
  /** Writes with the latest version of the subject. */
  readonly useLatestVersion?: boolean | undefined
  /** Writes with the latest version whose metadata has these properties. */
  readonly useLatestWithMetadata?: Readonly<Record<string, string>> | undefined
  /** Writes with the schema that has this id. */
  readonly useSchemaId?: number | undefined
  /** Writes with the version of the subject that has this guid. */
  readonly useSchemaGuid?: string | undefined
  /**
   * With a `use…` option: whether that schema must be able to read the data of the program's own
   * schema; true by default.
   */
  readonly latestCompatibilityStrict?: boolean | undefined
  /** After this time the schema is looked up again in the background; by default never. */
  readonly latestCacheTtlMs?: number | undefined
}

/** The allowed types, and in quotes the allowed strings. */
const ALLOWED: Readonly<Record<keyof SerializerOptions, readonly string[]>> = {
  logicalTypes: ['boolean'],
  validate: ['boolean'],
  bigints: ['boolean'],
  unknownFields: ["'keep'", "'drop'"],
  ignoreTrailingBytes: ['boolean'],
  context: ['string'],
  subjectNameStrategy: ["'topic'", "'record'", "'topic-record'", 'function'],
  schemaIdLocation: ["'prefix'", "'header'"],
  autoRegisterSchemas: ['boolean'],
  normalizeSchemas: ['boolean'],
  canonicalKeys: ['boolean'],
  useLatestVersion: ['boolean'],
  useLatestWithMetadata: ['object'],
  useSchemaId: ['number'],
  useSchemaGuid: ['string'],
  latestCompatibilityStrict: ['boolean'],
  latestCacheTtlMs: ['number'],
  ignoreRules: ['boolean'],
}

/**
 * Throws a TypeError for what the compiler would reject. An ignored option could register a schema
 * by mistake.
 */
export function checkOptions(options: SerializerOptions): void {
  for (const [name, value] of Object.entries(options)) {
    const allowed = ownValue<readonly string[]>(ALLOWED, name)
    if (allowed === undefined) {
      const nearest = nearestName(name, Object.keys(ALLOWED))
      throw new TypeError(
        `Unknown option ${name}${nearest === undefined ? '' : `; did you mean ${nearest}?`}`,
      )
    }
    const hasWrongType =
      value !== undefined && !allowed.includes(typeof value) && !allowed.includes(`'${value}'`)
    if (hasWrongType)
      throw new TypeError(
        `Invalid value ${JSON.stringify(value)} for the option ${name}: expected ${allowed.join(' or ')}`,
      )
  }
}

export function resolveSubject(
  { subjectNameStrategy: strategy = 'topic', context }: SerializerOptions,
  details: SubjectContext,
): string {
  const { topic, isKey, recordName } = details
  if (typeof strategy === 'function') return inContext(context, strategy(details))
  if (strategy === 'topic') return inContext(context, `${topic}-${isKey ? 'key' : 'value'}`)
  if (recordName === undefined)
    throw new TypeError(
      `The subject name strategy '${strategy}' needs a schema with a name or a title`,
    )
  return inContext(context, strategy === 'record' ? recordName : `${topic}-${recordName}`)
}

/** Qualifies a subject that has no context yet. */
export function inContext(context: string | undefined, subject: string): string {
  return context === undefined || subject.startsWith(':.')
    ? subject
    : `:.${context.replace(/^\./, '')}:${subject}`
}
