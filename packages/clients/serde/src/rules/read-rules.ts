// A reader's rules, in Confluent's order: the writer's encoding rules, the migrations to the
// reader's version, and the domain rules.
import type { DeserializerContext } from '@samsa/client'
import {
  compileEncoder,
  hasSameText,
  InvalidSchemaError,
  protoMessageNames,
  splitPayload,
} from '@samsa/schema'
import type { Decoder, Schema } from '@samsa/schema'
import { fail } from '@samsa/values/errors'
import type { RegisteredSchema } from '../registry-entities.ts'
import { parseStored } from '../stored-schemas.ts'
import type { StoredWriter } from '../stored-schemas.ts'
import { compileFromJson, compileToJson } from './migration-json.ts'
import { domainSteps, encodingSteps, EXACT, indexesOf, payloadDecoder } from './payload-rules.ts'
import type { RuledSchema } from './payload-rules.ts'
import { activeRules, isEncryption, recordRules } from './rule-set.ts'
import { compileSteps, RuleError, runSteps, wait, Waiting } from './step.ts'
import type { Call, RuleSite, Step } from './step.ts'
import { findVersion, hasMigrations, listVersions, migrationsBetween, namesOf } from './versions.ts'
import type { Migration } from './versions.ts'

/** The rules for the records of one schema id. */
export interface ReadRules {
  /** The schema of the payloads that the rules leave: the writer's, or the reader's version. */
  readonly schema: StoredWriter
  /** Returns a decoder that runs the rules before `decoder`, which is one for `schema`. */
  before(decoder: Decoder): RuledDecoder
}

/** A decoder that may run rules. It throws a RuleError. */
export interface RuledDecoder {
  (bytes: Buffer, start: number, indexes?: Buffer, context?: DeserializerContext): unknown
  /** Present with rules. Returns a promise if one of them has to load something for this record. */
  readonly prepare?: (bytes: Buffer, start: number, indexes?: Buffer) => Promise<void> | undefined
}

/** What a reader wants to get. */
export interface Reader {
  /** The program's schema. */
  readonly own?: Schema | undefined
  /** The version that a `use…` option selects. */
  readonly selected?: RegisteredSchema | undefined
}

/** From the writer's version to the reader's. */
interface Route {
  readonly target: StoredWriter
  readonly migrations: readonly Migration[]
}

/** The steps for one message. */
interface Chain {
  readonly all: readonly Step<Buffer>[]
  /** Those that lead to the reader's version. */
  readonly conversion: readonly Step<Buffer>[]
  /** Protobuf's message indexes of the result. */
  readonly indexes: Buffer | undefined
}

/** A record that needs more loads than this has an executor that does not keep what it loads. */
const MAX_WAITS = 1000

/**
 * For programs that fetch schemas themselves. Loads the rules that a reader has to run for the
 * records of a schema; undefined if there are none. Rejects with an InvalidSchemaError.
 */
export async function loadReadRules(
  site: RuleSite,
  writer: StoredWriter,
  reader: Reader = {},
): Promise<ReadRules | undefined> {
  const route =
    site.options.ignoreRules === true ? undefined : await findRoute(site, writer, reader)
  if (route === undefined && recordRules(writer, 'READ', site.options).length === 0)
    return undefined
  const schema = route?.target ?? writer
  const targetNames = protoMessageNames(schema.parsed)
  const chains = new Map<string | undefined, Chain>()
  for (const message of protoMessageNames(writer.parsed) ?? [undefined]) {
    // A migration may rename the message.
    const target = { ...schema, message: targetNames?.find((name) => name === message) }
    chains.set(message, await compileChain(site, { ...writer, message }, target, route, reader))
  }
  const mayWait = [...chains.values()].some(({ all }) => all.some((step) => step.mayWait))

  function run(
    bytes: Buffer,
    start: number,
    given: Buffer | undefined,
    call: Omit<Call, 'sizeBytes'>,
    isCopy = false,
  ) {
    const { message, payload } = splitPayload(writer.parsed, bytes, start, given)
    const { all, conversion, indexes } = chains.get(message) ?? fail(`${message} is no record`)
    const steps = isCopy ? conversion : all
    return { payload: runSteps(steps, payload, { ...call, sizeBytes: payload.length }), indexes }
  }

  /** Any other error is thrown again when the record is read. */
  function findLoading(
    bytes: Buffer,
    start: number,
    indexes?: Buffer,
  ): Promise<unknown> | undefined {
    try {
      run(bytes, start, indexes, { wait, canWait: true, headers: [], deadLetter: undefined })
    } catch (error) {
      if (error instanceof Waiting) return error.loading
    }
    return undefined
  }

  function prepare(bytes: Buffer, start: number, indexes?: Buffer): Promise<void> | undefined {
    const first = mayWait ? findLoading(bytes, start, indexes) : undefined
    if (first === undefined) return undefined
    const [copy, itsIndexes] = [Buffer.from(bytes), indexes && Buffer.from(indexes)]
    const loadAll = async (loading: Promise<unknown> | undefined): Promise<void> => {
      for (let waits = 0; loading !== undefined && waits < MAX_WAITS; waits++) {
        await loading
        loading = findLoading(copy, start, itsIndexes)
      }
    }
    return loadAll(first)
  }

  const before = (decoder: Decoder): RuledDecoder => {
    const decode: RuledDecoder = (bytes, start, given, context) => {
      const deadLetter = (): Buffer => Buffer.from(bytes)
      const call = { wait, canWait: false, headers: context?.headers ?? [], deadLetter }
      const isCopy = context !== undefined && site.options.isCopy?.(context)
      const { payload, indexes } = run(bytes, start, given, call, isCopy)
      return decoder(payload, 0, indexes)
    }
    return Object.assign(decode, { prepare })
  }
  return { schema, before }
}

/** Undefined if the record stays in the writer's version until the rules have run. */
async function findRoute(
  { registry, subject, options }: RuleSite,
  writer: StoredWriter,
  { own, selected }: Reader,
): Promise<Route | undefined> {
  const hasWritersShape = own === undefined || hasSameText(own, writer.parsed)
  if (hasWritersShape && (selected === undefined || selected.id === writer.id)) return undefined
  // The registry has found the id in another context.
  const isElsewhere = selected === undefined && writer.subject?.endsWith(`:${subject}`) === true
  const versions = await listVersions(registry, isElsewhere ? writer.subject : subject)
  const from = versions.findLast(({ id, guid }) =>
    writer.id === undefined ? guid === writer.guid : id === writer.id,
  )
  // Dead letters and the record strategies have ids of other subjects.
  if (from === undefined) return undefined
  const between = (start: number, end: number) => migrationsBetween(versions, start, end, options)
  let to = selected
  if (own !== undefined && options.useLatestWithMetadata === undefined && hasMigrations(versions)) {
    const version = hasWritersShape ? from : await findVersion(registry, versions, own)
    const ahead = between(version?.version ?? from.version, selected?.version ?? Infinity)
    if (version === undefined && selected === undefined && ahead.length > 0)
      throw new InvalidSchemaError(
        `The program's schema is no version of ${subject}, so it is not known whether the migration rules ` +
          `${namesOf(ahead)} apply. Register it, or set useLatestVersion or useLatestWithMetadata`,
      )
    // The program could not read what a migration beyond its own version makes.
    if (selected === undefined || ahead.length > 0) to = version ?? selected
  }
  if (to === undefined || to.id === from.id) return undefined
  const migrations = between(from.version, to.version)
  const ofBoth = [from, to].flatMap((version) => activeRules(version, 'domain', 'READ', options))
  const changesRules = selected !== undefined && !ofBoth.every(isEncryption)
  if (migrations.length === 0 && !changesRules) return undefined
  return { target: { ...to, parsed: await parseStored(registry, to) }, migrations }
}

/**
 * The domain rules are those of the version that the reader has selected, or else the writer's.
 * But only the writer's version says what is encrypted, and migrations need the clear text.
 */
async function compileChain(
  site: RuleSite,
  writer: RuledSchema,
  target: RuledSchema,
  route: Route | undefined,
  { selected }: Reader,
): Promise<Chain> {
  const ofWriter = activeRules(writer, 'domain', 'READ', site.options)
  const usesTarget = route !== undefined && selected !== undefined
  const ofTarget = usesTarget ? activeRules(target, 'domain', 'READ', site.options) : []
  const first = usesTarget ? ofWriter.filter(isEncryption) : ofWriter
  const conversion =
    route === undefined ? [] : [await conversionStep(site, writer, target, route.migrations)]
  const all = [
    ...(await encodingSteps(site, writer, 'READ')),
    ...(await domainSteps(site, writer, 'READ', first)),
    ...conversion,
    ...(await domainSteps(
      site,
      target,
      'READ',
      ofTarget.filter((rule) => !isEncryption(rule)),
    )),
  ]
  return { all, conversion, indexes: indexesOf(target) }
}

async function conversionStep(
  site: RuleSite,
  writer: RuledSchema,
  target: RuledSchema,
  migrations: readonly Migration[],
): Promise<Step<Buffer>> {
  if (migrations.length === 0) {
    const { parsed: reader, message } = target
    const decode = payloadDecoder(writer, { reader, validate: site.options.validate })
    // Avro has no room for the fields of a writer that is newer than the selected version.
    const unknownFields = reader.type === 'AVRO' ? 'drop' : 'keep'
    const { encode } = compileEncoder(reader, { ...EXACT, message, unknownFields })
    return { mayWait: false, run: (payload) => encode(decode(payload)) }
  }
  const steps: Step<unknown>[] = []
  const same = (json: unknown): unknown => json
  for (const { mode, version: schema, rules } of migrations)
    steps.push(
      ...(await compileSteps(site, {
        name: 'migration',
        mode,
        schema,
        rules,
        open: same,
        close: same,
      })),
    )
  const [toJson, fromJson] = [compileToJson(writer), compileFromJson(target)]
  const run = (payload: Buffer, call: Call): Buffer => {
    const json = runSteps(steps, toJson(payload), call)
    try {
      return fromJson(json)
    } catch (error) {
      const last = migrations.at(-1)?.rules.at(-1)?.name ?? ''
      throw new RuleError(last, error, ". Its result does not fit the reader's version")
    }
  }
  return { mayWait: steps.some((step) => step.mayWait), run }
}
