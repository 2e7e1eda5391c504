// Compares a file that declares streams, tables, types and queries with the catalog.
import { SqlError } from '../sql-error.ts'
import { parseStatement } from '../syntax/parse.ts'
import { splitStatements } from '../syntax/split.ts'
import type { Piece } from '../syntax/split.ts'
import { printName } from '../syntax/print.ts'
import type { ChangeStatement, SourceKind, Statement, StatementOf } from '../syntax/statement.ts'
import { endOf, isToken, tokenize } from '../syntax/tokens.ts'
import { isSameType } from '../types/sql-type.ts'
import type { Catalog } from './catalog.ts'
import { startsRebuild } from './change.ts'
import type { PlanningContext, TopicDescription } from './context.ts'
import { planChange } from './plan-change.ts'
import { findUnreadable } from './replacement.ts'
import { Session } from './session.ts'

interface Subject {
  readonly kind: SourceKind | 'TYPE' | 'QUERY'
  /** For a query, its id. */
  readonly name: string
}

export interface ScriptStep extends Partial<Subject> {
  readonly action: 'create' | 'replace' | 'unchanged' | 'error'
  /** The line on which the statement begins. */
  readonly line: number
  /** What would happen, or the error with its position and suggestion. */
  readonly message: string
  /** The part of it that says what becomes of the state and the results of an earlier query. */
  readonly effect?: string
  readonly warnings: readonly string[]
}

/** It can be sent as JSON. */
export interface ScriptPlan {
  /** One for each statement, except for SET and DEFINE if they are right. */
  readonly steps: readonly ScriptStep[]
  /** What the catalog has and the file does not. Applying the file leaves it alone. */
  readonly missing: readonly Subject[]
  /** Whether no step is an error. */
  readonly isValid: boolean
  /** The statements that apply the file, in the session that planned it. None if it is wrong. */
  readonly script: string
}

type Declaration = StatementOf<'create-source' | 'create-as' | 'insert-query' | 'create-type'>

/**
 * Plans a whole file against a copy of the catalog, and changes nothing. A wrong statement is a
 * step of the plan. It only rejects for a quote that is not closed, or if the context does.
 */
export async function planScript(
  script: string,
  context: PlanningContext,
  variables?: ReadonlyMap<string, string>,
): Promise<ScriptPlan> {
  const rehearsal = new Rehearsal(context, new Session(context.properties, variables))
  const steps: ScriptStep[] = []
  for (const piece of splitStatements(script)) {
    await context.pause?.()
    const { line } = piece.at
    try {
      const step = await rehearsal.run(piece)
      if (step) steps.push({ ...step, line })
    } catch (error) {
      if (!(error instanceof SqlError)) throw error
      steps.push({ action: 'error', line, message: error.message, warnings: [] })
    }
  }
  const isValid = steps.every(({ action }) => action !== 'error')
  const hasWork = isValid && steps.some(({ action }) => action !== 'unchanged')
  const missing = listSubjects(context.catalog).filter((subject) => !rehearsal.declares(subject))
  return { steps, missing, isValid, script: hasWork ? rehearsal.statements.join('\n') : '' }
}

function listSubjects({ sources, types, queries }: Catalog): Subject[] {
  const inserts = [...queries.values()].filter(({ origin }) => origin === 'insert-query')
  return [
    ...[...sources.values()].map(({ kind, name }) => ({ kind, name })),
    ...[...types.keys()].map((name) => ({ kind: 'TYPE' as const, name })),
    ...inserts.map(({ id }) => ({ kind: 'QUERY' as const, name: id })),
  ]
}

type Outcome = Omit<ScriptStep, 'line'>

class Rehearsal {
  readonly statements: string[] = []
  readonly #real: PlanningContext
  readonly #session: Session
  readonly #newTopics = new Map<string, TopicDescription>()
  readonly #declared = new Set<string>()
  #catalog: Catalog

  constructor(real: PlanningContext, session: Session) {
    this.#real = real
    this.#session = session
    this.#catalog = real.catalog
  }

  declares({ kind, name }: Subject): boolean {
    return this.#declared.has(`${kind} ${name}`)
  }

  async run(piece: Piece): Promise<Outcome | undefined> {
    const statement = this.#session.parse(piece, this.#catalog)
    const text = piece.text.replace(/;?$/, ';')
    switch (statement.kind) {
      case 'set':
      case 'define':
        this.#session.run(statement)
        this.statements.push(text)
        return undefined
      case 'create-type':
        return this.#declareType(statement, text)
      case 'create-source':
      case 'create-as':
        return this.#declareSource(statement, text)
      case 'insert-query':
        return this.#declareQuery(statement, text)
      default:
        throw new SqlError('This statement declares nothing that could be compared.', {
          at: statement.at,
          suggestion:
            'Run it by itself. A file can have CREATE STREAM, CREATE TABLE, CREATE TYPE, ' +
            'INSERT INTO ... SELECT, SET and DEFINE.',
        })
    }
  }

  async #declareType(statement: StatementOf<'create-type'>, text: string): Promise<Outcome> {
    const { name } = statement
    const subject = this.#note({ kind: 'TYPE', name }, statement)
    const old = this.#catalog.types.get(name)
    if (old && isSameType(old, statement.type)) return unchanged(subject)
    if (old === undefined) return { ...subject, ...(await this.#apply('create', statement, text)) }
    const drop = `DROP TYPE ${printName(name)};`
    await this.#apply('replace', { kind: 'drop-type', name, ifExists: false, text: drop }, drop)
    return { ...subject, ...(await this.#apply('replace', statement, text)) }
  }

  async #declareSource(
    statement: StatementOf<'create-source' | 'create-as'>,
    text: string,
  ): Promise<Outcome> {
    const { name, sourceKind } = statement
    const subject = this.#note({ kind: sourceKind, name }, statement)
    const old = this.#catalog.sources.get(name)
    if (old === undefined) return { ...subject, ...(await this.#apply('create', statement, text)) }
    const needsQuery = statement.kind === 'create-as' && !this.#hasFittingQuery(name)
    if (!needsQuery && this.#isSame(old.sql, statement)) return unchanged(subject)
    const replacing = { ...statement, orReplace: true, ifNotExists: false }
    return { ...subject, ...(await this.#apply('replace', replacing, withOrReplace(text))) }
  }

  /** Whether its query runs, and can read all values of its sources. */
  #hasFittingQuery(name: string): boolean {
    const query = this.#catalog.ownQuery(name)
    if (query === undefined) return false
    return this.#catalog.sources
      .values()
      .every((source) => findUnreadable(query, source) === undefined)
  }

  async #declareQuery(statement: StatementOf<'insert-query'>, text: string): Promise<Outcome> {
    const running = [...this.#catalog.queries.values()].find(
      ({ origin, sql }) => origin === 'insert-query' && this.#isSame(sql, statement),
    )
    if (running) return unchanged(this.#note({ kind: 'QUERY', name: running.id }, statement))
    const outcome = await this.#apply('create', statement, text)
    const name = [...this.#catalog.queries.keys()].at(-1) as string
    return { ...this.#note({ kind: 'QUERY', name }, statement), ...outcome }
  }

  #note(subject: Subject, { at }: Declaration): Subject {
    const { kind, name } = subject
    if (this.declares(subject)) {
      const problem = `The file declares the ${kind.toLowerCase()} ${printName(name)} twice.`
      throw new SqlError(problem, { at, suggestion: 'Keep only one of the statements.' })
    }
    this.#declared.add(`${kind} ${name}`)
    return subject
  }

  /** Whether the statement `sql`, which has been run, meant the same. */
  #isSame(sql: string, statement: Declaration): boolean {
    try {
      return meaning(parseStatement({ text: sql }, this.#real.catalog)) === meaning(statement)
    } catch (error) {
      // It uses a type that is gone, or ALTER has changed the source.
      if (error instanceof SqlError) return false
      throw error
    }
  }

  async #apply(
    action: 'create' | 'replace',
    statement: ChangeStatement,
    text: string,
  ): Promise<Outcome> {
    const change = await planChange(statement, {
      ...this.#real,
      catalog: this.#catalog,
      properties: this.#session.properties,
      describeTopic: async (name) => this.#newTopics.get(name) ?? this.#real.describeTopic(name),
    })
    this.#catalog = this.#catalog.apply(change)
    this.statements.push(text)
    const { createTopic: topic, queryId, effect, warnings } = change
    if (topic) this.#newTopics.set(topic.name, { replicas: 1, ...topic })
    const isNewQuery = queryId !== undefined && !this.#real.catalog.queries.has(queryId)
    const rebuilds = change.edits.some(startsRebuild)
    const verb = isNewQuery ? 'Starts' : rebuilds ? 'Rebuilds' : 'Restarts'
    const effects = [
      ...(topic ? [`Creates the topic '${topic.name}' (PARTITIONS=${topic.partitions}).`] : []),
      ...change.schemas.map(({ subject }) => `Registers a schema for ${subject}.`),
      ...(queryId ? [`${verb} the query ${queryId}.`] : []),
      ...(effect ? [effect] : []),
    ]
    return { action, message: effects.join(' '), ...(effect && { effect }), warnings }
  }
}

function unchanged(subject: Subject): Outcome {
  return { ...subject, action: 'unchanged', message: '', warnings: [] }
}

/** A text that is equal for statements that differ only in their spelling. */
function meaning(statement: Statement): string {
  const properties =
    'properties' in statement &&
    statement.properties.toSorted((a, b) => a.name.localeCompare(b.name))
  const plain = { ...statement, text: '', orReplace: false, ifNotExists: false, properties }
  return JSON.stringify(plain, (key, value: unknown) => (key === 'at' ? undefined : value))
}

/** Turns `CREATE STREAM IF NOT EXISTS s` into `CREATE OR REPLACE STREAM s`. */
function withOrReplace(text: string): string {
  const { tokens } = tokenize(text)
  const index = tokens.findIndex((token) => isToken(token, 'STREAM', 'TABLE'))
  const [kind, , second, third] = tokens.slice(index)
  const last = isToken(second, 'NOT') ? third : kind
  return `CREATE OR REPLACE ${kind?.image}${text.slice(last && endOf(last))}`
}
