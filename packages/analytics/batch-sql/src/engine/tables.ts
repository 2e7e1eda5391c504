import type { DuckDBConnection } from '@duckdb/node-api'
import { messageOf, nearestName } from '@samsa/stdx'
import type { QueryOptions } from '../calls.ts'
import { QueryError } from '../query-error.ts'
import { quotedName } from './database.ts'
import { host } from './host.ts'
import { IcebergTable } from './iceberg-table.ts'
import type { Statement } from './statement.ts'
import { TopicTable } from './topic-table.ts'

/**
 * The tables that a query names. A plain name is a topic, and a name with a namespace is an Iceberg
 * table.
 */
export class Tables {
  /** By the names of their views. */
  readonly topics = new Map<string, TopicTable>()
  readonly icebergs = new Map<string, IcebergTable>()
  readonly #unknown: (readonly string[])[] = []
  #topicNames: readonly string[] | undefined

  async add(
    connection: DuckDBConnection,
    { tables, localNames }: Statement,
    options: QueryOptions,
    hasValue: boolean,
  ): Promise<void> {
    for (const parts of tables) {
      const [first = '', second] = parts
      if (second !== undefined) {
        await this.#addIceberg(connection, parts)
        continue
      }
      try {
        this.#addTopic(first, options, hasValue)
      } catch (error) {
        // WITH can define the name of a topic that the user may not read.
        if (!localNames.has(first.toLowerCase())) throw error
      }
    }
  }

  /** Replaces DuckDB's error for a missing table, which would suggest its own system tables. */
  explained(error: unknown): unknown {
    const missing =
      /^Catalog Error: Table with name "?(.*?)"? does not exist|^Binder Error: Catalog "(.*)" does not exist/.exec(
        messageOf(error),
      )
    const wanted = missing?.[1] ?? missing?.[2]
    const parts = this.#unknown.find((path) =>
      [path.join('.'), path.at(-1), path[0]].includes(wanted),
    )
    if (parts === undefined) return error
    const name = parts.join('.')
    if (parts.length > 1)
      return new QueryError(
        `There is no Iceberg table ${name} in the catalog of --iceberg. A topic of that name needs quotes: ${quotedName(name)}`,
      )
    const nearest = nearestName(name, this.#names())
    const hint =
      nearest === undefined
        ? ''
        : ` Did you mean ${/^[a-z_]\w*$/i.test(nearest) ? nearest : quotedName(nearest)}?`
    return new QueryError(`The topic ${name} does not exist, or you may not see it.${hint}`)
  }

  #names(): readonly string[] {
    return (this.#topicNames ??= host('topics'))
  }

  #addTopic(name: string, options: QueryOptions, hasValue: boolean): void {
    const similar = this.#names().filter(
      (candidate) => candidate.toLowerCase() === name.toLowerCase(),
    )
    const topic = similar.includes(name) ? name : similar[0]
    if (topic === undefined) return void this.#unknown.push([name])
    const view = quotedName(name.toLowerCase())
    const known = this.topics.get(view)?.topic
    const isAmbiguous = (known ?? topic) !== topic || (topic !== name && similar.length > 1)
    if (isAmbiguous)
      throw new QueryError(
        `SQL ignores the case of names, so it cannot distinguish the topics ${similar.join(' and ')}`,
      )
    if (known === undefined) this.topics.set(view, new TopicTable(topic, options, hasValue))
  }

  async #addIceberg(connection: DuckDBConnection, parts: readonly string[]): Promise<void> {
    const [name, view] = [parts.join('.'), parts.map(quotedName).join('.')]
    if (this.icebergs.has(view)) return
    const schema = host('icebergSchema', name)
    if (schema === undefined) return void this.#unknown.push(parts)
    if (parts.length > 2)
      await connection.run(`attach if not exists ':memory:' as ${quotedName(parts[0] ?? '')}`)
    await connection.run(
      `create schema if not exists ${parts.slice(0, -1).map(quotedName).join('.')}`,
    )
    this.icebergs.set(view, new IcebergTable(name, schema))
  }
}
