import { validate } from '@samsa/http'
import { setNewest } from '@samsa/stdx'
import { Catalog, planSources } from '@samsa/streaming-sql'
import type { Edit } from '@samsa/streaming-sql'
import * as v from 'valibot'
import type { Author } from '../host.ts'
import { ANNOUNCEMENT, COMMAND, NUMBERED } from './command.ts'
import type { Application, Command } from './command.ts'

export interface AuthoredApplication extends Application {
  readonly author: Author
}

export interface CommandStatus {
  readonly principal: string
  readonly message: string
  readonly queryId: string | undefined
}

const MAX_REMEMBERED = 10_000

/** What all servers derive from the command topic. Only `apply` changes it. */
export class SharedState {
  catalog = Catalog.EMPTY
  /** That of the last accepted command. */
  sequence = 0
  /** By the id of the query. */
  readonly applications = new Map<string, AuthoredApplication>()
  /** Those of terminated queries, by their application ids. */
  readonly retired = new Map<string, AuthoredApplication>()
  /** The principals that have created the streams and tables, and the types. */
  readonly creators = { sources: new Map<string, string>(), types: new Map<string, string>() }
  /** By command id. */
  readonly statuses = new Map<string, CommandStatus>()
  /** By server id. */
  readonly publicKeys = new Map<string, string>()
  readonly #tokens = new Map<string, number>()

  hasAccepted({ token, sequence }: Command): boolean {
    return this.#tokens.get(token) === sequence
  }

  /** Throws for a record that it cannot use, which then has changed at most `sequence`. */
  apply(offset: number, value: Buffer | null): void {
    const record: unknown = JSON.parse(value?.toString() ?? '')
    if (v.is(ANNOUNCEMENT, record))
      return setNewest(this.publicKeys, record.serverId, record.publicKey, MAX_REMEMBERED)
    const { sequence } = check(NUMBERED, record)
    // It has lost against another command, and its server plans it again.
    if (sequence <= this.sequence) return
    // Each number takes a record. A gap is allowed, since one of those may be damaged.
    if (sequence > offset + 1) throw new Error(`Its sequence number ${sequence} is too high`)
    // Newer servers accept it, so its number is taken also if this one cannot use it.
    this.sequence = sequence
    check(COMMAND, record)
    this.#accept(record as Command)
  }

  #accept(command: Command): void {
    const { change, author, application, commandId, token, sequence } = command
    for (const edit of change.edits) {
      if (edit.kind !== 'put-query') continue
      planSources(edit.query.plan)
      if (application === undefined && !this.applications.has(edit.query.id))
        throw new Error(`The query ${edit.query.id} has no application`)
    }
    this.catalog = this.catalog.apply(change)
    for (const edit of change.edits) this.#note(edit, command)
    const status = { principal: author.principal, message: change.message, queryId: change.queryId }
    setNewest(this.statuses, commandId, status, MAX_REMEMBERED)
    setNewest(this.#tokens, token, sequence, MAX_REMEMBERED)
  }

  #note(edit: Edit, { author, application }: Command): void {
    const { sources, types } = this.creators
    switch (edit.kind) {
      case 'put-source':
        if (!sources.has(edit.source.name)) sources.set(edit.source.name, author.principal)
        return
      case 'drop-source':
        return void sources.delete(edit.name)
      case 'put-type':
        return void types.set(edit.name, author.principal)
      case 'drop-type':
        return void types.delete(edit.name)
      case 'put-query': {
        // A query that is replaced keeps its state, and runs as the one who has replaced it.
        const kept = this.applications.get(edit.query.id) ?? application
        return void (kept && this.applications.set(edit.query.id, { ...kept, author }))
      }
      case 'drop-query': {
        const ended = this.applications.get(edit.id)
        if (ended) setNewest(this.retired, ended.applicationId, ended, MAX_REMEMBERED)
        return void this.applications.delete(edit.id)
      }
      default:
    }
  }
}

function check<Output>(schema: v.GenericSchema<unknown, Output>, record: unknown): Output {
  return validate(schema, record, ({ path, message }) => new Error(`${path.join('.')}: ${message}`))
}
