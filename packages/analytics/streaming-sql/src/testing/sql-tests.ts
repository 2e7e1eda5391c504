import type { SchemaRegistryClient } from '@samsa/serde'
import type { Functions } from '../functions/definition.ts'
import { SqlError } from '../sql-error.ts'
import { splitStatements } from '../syntax/split.ts'
import type { Piece } from '../syntax/split.ts'
import type { StatementOf } from '../syntax/statement.ts'
import { positionOf, tokenize } from '../syntax/tokens.ts'
import { assertRecord, assertSource } from './assertions.ts'
import { LocalEngine } from './local-engine.ts'

export interface SqlTestOptions {
  /** Returns the text of the file that RUN SCRIPT names. */
  readonly readScript: (path: string) => string | Promise<string>
  /** By default the built-in functions. */
  readonly functions?: Functions | undefined
  /** Returns an empty registry for a test. AVRO, JSON_SR and PROTOBUF need it. */
  readonly createRegistry?: (() => SchemaRegistryClient | Promise<SchemaRegistryClient>) | undefined
}

export interface SqlTestResult {
  readonly name: string
  /** The line on which the test begins. */
  readonly line: number
  /** Why it has failed. */
  readonly error?: string
}

interface SqlTest {
  readonly name: string
  readonly line: number
  readonly pieces: Piece[]
  /** A part of the message of the error that the test expects. It is empty for any error. */
  expected?: string
}

/**
 * Runs the tests of a `.sql` file without a broker, each on its own catalog and topics.
 * `--@test: name` begins a test, and the statements before the first run at the start of each.
 * After `--@expected.error:` or `--@expected.message: text`, a statement of the test must fail.
 * Rejects with a SqlError if the file cannot be split into tests.
 */
export async function runSqlTests(
  script: string,
  options: SqlTestOptions,
): Promise<SqlTestResult[]> {
  const { shared, tests } = readTests(script)
  const results: SqlTestResult[] = []
  for (const test of tests.filter(({ pieces }) => pieces.length > 0)) {
    const registry = await options.createRegistry?.()
    const { functions } = options
    using engine = new LocalEngine({ functions, registry, offsetReset: 'latest' })
    const run = new TestRun(engine, options)
    const error = (await run.attempt(shared)) ?? judge(test, await run.attempt(test.pieces))
    results.push({ name: test.name, line: test.line, ...(error !== undefined && { error }) })
  }
  return results
}

function readTests(script: string): { shared: Piece[]; tests: SqlTest[] } {
  const tests: SqlTest[] = []
  for (const comment of tokenize(script).comments) {
    const [, directive, text = ''] = /^--@([^:\s]*)\s*:?(.*)$/.exec(comment.image) ?? []
    if (directive === undefined) continue
    const at = positionOf(comment)
    const test = tests.at(-1)
    if (directive === 'test') tests.push({ name: text.trim(), line: at.line, pieces: [] })
    else if (test && directive === 'expected.message') test.expected = text.trim()
    else if (test && directive === 'expected.error') test.expected ??= ''
    else {
      throw new SqlError(`Unexpected directive --@${directive}.`, {
        at,
        suggestion:
          'A test begins with --@test, and can have --@expected.error and --@expected.message.',
      })
    }
  }
  const pieces = splitStatements(script)
  if (tests.length === 0)
    return { shared: [], tests: [{ name: 'the whole file', line: 1, pieces }] }
  const shared: Piece[] = []
  for (const piece of pieces) {
    const list = tests.findLast(({ line }) => line < piece.at.line)?.pieces ?? shared
    list.push(piece)
  }
  return { shared, tests }
}

/** Returns why a test has failed, given the error that one of its statements had. */
function judge({ expected }: SqlTest, error: string | undefined): string | undefined {
  if (expected === undefined) return error
  if (error === undefined) return 'The test expects an error, but all its statements succeeded.'
  if (error.includes(expected)) return undefined
  return `The test expects an error with "${expected}", but got: ${error}`
}

class TestRun {
  readonly #engine: LocalEngine
  readonly #options: SqlTestOptions
  /** How many records of each source have been compared. */
  readonly #asserted = new Map<string, number>()

  constructor(engine: LocalEngine, options: SqlTestOptions) {
    this.#engine = engine
    this.#options = options
  }

  /** Runs statements up to the first that fails, and returns its message. */
  async attempt(pieces: readonly Piece[], scripts: string[] = []): Promise<string | undefined> {
    for (const piece of pieces) {
      try {
        await this.#run(piece, scripts)
      } catch (error) {
        if (error instanceof SqlError && error.at) return error.message
        return new SqlError((error as Error).message, { at: piece.at }).message
      }
    }
    return undefined
  }

  async #run(piece: Piece, scripts: string[]): Promise<void> {
    const engine = this.#engine
    const statement = engine.parse(piece)
    switch (statement.kind) {
      case 'run-script':
        return await this.#runScript(statement, scripts)
      case 'assert-source': {
        const source = engine.catalog.source(statement.name)
        return assertSource(statement, source, engine.topics.get(source.topic))
      }
      case 'assert-values':
      case 'assert-tombstone':
        return await this.#assertNext(statement)
      case 'create-source':
        this.#provideTopic(statement)
        return await engine.run(statement)
      case 'drop-source':
        if (statement.deletesTopic) this.#asserted.delete(statement.name)
        return await engine.run(statement)
      default:
        return await engine.run(statement)
    }
  }

  /** A test need not assert the records of a swap, which ksqlDB does not write. */
  async #assertNext(statement: StatementOf<'assert-values' | 'assert-tombstone'>): Promise<void> {
    const engine = this.#engine
    const source = engine.catalog.source(statement.name)
    const rows = await engine.rows(source.name)
    for (let index = this.#asserted.get(source.name) ?? 0; ; index++) {
      this.#asserted.set(source.name, index + 1)
      try {
        return assertRecord(statement, source, rows[index], engine.context.functions)
      } catch (error) {
        if (engine.records(source.topic)[index]?.isCorrection !== true) throw error
      }
    }
  }

  /** A statement that reads a topic of the cluster does not say how to create it. */
  #provideTopic({ name, properties }: StatementOf<'create-source'>): void {
    const given = new Map(properties.map((entry) => [entry.name.toUpperCase(), entry.value.text]))
    const topic = given.get('KAFKA_TOPIC') ?? name
    if (given.has('PARTITIONS') || this.#engine.topics.has(topic)) return
    this.#engine.createTopic(topic, 1, Number(given.get('REPLICAS') ?? 1))
  }

  async #runScript({ path }: StatementOf<'run-script'>, scripts: string[]): Promise<void> {
    if (scripts.includes(path)) throw new Error(`The script ${path} runs itself.`)
    const pieces = splitStatements(await this.#options.readScript(path))
    const error = await this.attempt(pieces, [...scripts, path])
    if (error !== undefined) throw new Error(`In ${path}, ${error}`)
  }
}
