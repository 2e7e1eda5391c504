// The rows of a table, from the stores of its query on whichever servers have them.
import { asHttpError, rejectWith } from '@samsa/http'
import { endsWithin, retry } from '@samsa/ports'
import type { RetryPolicy } from '@samsa/ports'
import { addressText, messageOf, sumOf } from '@samsa/stdx'
import type { PullQuery, Row, SourceRecord } from '@samsa/streaming-sql'
import type { Context } from '../context.ts'
import type { RunningQuery } from '../persistent/running-query.ts'
import { readPages, rowText, UNREADABLE_STORE } from '../persistent/store-pages.ts'
import type { LocalTable, Page, PageRequest } from '../persistent/store-pages.ts'
import type { Turns } from '../turns.ts'

/** With more keys than this, the store is scanned. */
const MAX_KEYS = 1000
const ROWS_PER_PAGE = 2000
/** The windows of a store are not ordered by key, so they must fit into the first pages. */
const MAX_WINDOWS = 20_000
const RESPONSE_MS = 3000
const ATTEMPTS = 8

function pageBytes({ rows }: Page): number {
  return sumOf(rows, ({ key, value }) => key.length + value.length)
}

/** Reads one pull query's rows. */
export class StoreRows {
  readonly #context: Context
  readonly #query: RunningQuery
  readonly #pull: PullQuery
  readonly #keys: readonly Row[] | undefined

  constructor(context: Context, query: RunningQuery, pull: PullQuery) {
    this.#context = context
    this.#query = query
    this.#pull = pull
    this.#keys = (pull.keys?.length ?? 0) > MAX_KEYS ? undefined : pull.keys
  }

  /**
   * Resolves to the first pages of all partitions that matter. Resolves to undefined if the stores
   * have too much for those, and rejects if they do not respond, as while tasks move.
   */
  async begin(): Promise<Page[] | undefined> {
    try {
      const table = this.#table()
      const hosts = await this.#locate(table)
      const isWindowed = table.store.kind !== 'key-value'
      const total = isWindowed ? MAX_WINDOWS : ROWS_PER_PAGE
      const limit = Math.max(100, Math.ceil(total / hosts.size))
      const byHost = Map.groupBy(hosts.keys(), (partition) => hosts.get(partition))
      const pages = await Promise.all(
        byHost.entries().map(([host, partitions]) => this.#ask(host, { partitions, limit })),
      )
      if (isWindowed && pages.flat().some(({ next }) => next !== undefined)) return undefined
      for (const host of byHost.keys())
        this.#context.totals.pulls[host === this.#context.peers.own ? 'store' : 'peer']++
      return pages.flat()
    } catch (error) {
      if (asHttpError(error)?.status === UNREADABLE_STORE) return undefined
      throw error
    }
  }

  /** Takes the first pages out of `pages`. Rejects if a later page cannot be read. */
  async *records(
    pages: Page[],
    turns: Turns,
    hold: (bytes: number) => void,
  ): AsyncGenerator<SourceRecord> {
    const { keys, values } = this.#pull.source
    const [keyText, valueText] = [rowText(keys), rowText(values)]
    hold(sumOf(pages, pageBytes))
    for (let page = pages.shift(); page !== undefined; page = pages.shift()) {
      for (const row of page.rows)
        yield { ...row, key: keyText.parse(row.key), value: valueText.parse(row.value) }
      hold(-pageBytes(page))
      if (page.next === undefined) continue
      await turns.next()
      const next = await this.#nextPage(page)
      hold(pageBytes(next))
      pages.unshift(next)
    }
  }

  #table(): LocalTable {
    return this.#query.table ?? rejectWith(503, 'Its query is starting')
  }

  /** The address of the server of each partition. */
  async #locate({ streams, store }: LocalTable): Promise<Map<number, string | undefined>> {
    const places = await (this.#keys !== undefined && store.isPartitionedByKey
      ? Promise.all(this.#keys.map((key) => streams.queryMetadataForKey(store.name, key)))
      : streams.queryMetadataForStore(store.name))
    return new Map(
      places.map(({ partition, activeHost }) => [partition, activeHost && addressText(activeHost)]),
    )
  }

  /** A page may be too large for its rows, so each attempt asks for fewer. */
  async #nextPage({ partition, next: after }: Page): Promise<Page> {
    const policy: RetryPolicy = {
      backoff: (failures) => 250 * failures,
      retries: ATTEMPTS,
      exhausted: (error) =>
        rejectWith(503, `The result lacks rows of partition ${partition}: ${messageOf(error)}`),
    }
    return await retry(this.#context.world, policy, async (failures) => {
      const host = (await this.#locate(this.#table())).get(partition)
      const limit = Math.max(4, ROWS_PER_PAGE >> (2 * failures))
      const [page] = await this.#ask(host, { partitions: [partition], after, limit })
      return page ?? rejectWith(503, 'The response has no page')
    })
  }

  async #ask(
    host: string | undefined,
    selection: Pick<PageRequest, 'partitions' | 'after' | 'limit'>,
  ): Promise<Page[]> {
    const { peers, world } = this.#context
    const { source, windowRange: { from = 0, to = Infinity } = {} } = this.#pull
    const request = {
      ...selection,
      applicationId: this.#query.applicationId,
      keys: this.#keys?.map(rowText(source.keys).print),
      columns: source.values.map(({ name }) => name),
      fromMs: Math.max(0, from),
      toMs: Math.max(0, Math.min(to, Number.MAX_SAFE_INTEGER)),
    }
    if (host === undefined) rejectWith(503, 'A partition has no server')
    const pages =
      host === peers.own ? readPages(this.#table(), request) : peers.ask(host, 'pages', request)
    if (!(await endsWithin(world.clock, RESPONSE_MS, pages)))
      rejectWith(503, `${host} has not responded within ${RESPONSE_MS} ms`)
    return await pages
  }
}
