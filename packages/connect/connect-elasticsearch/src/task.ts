import { ConnectError, DataError, rejectRecord, RetriableError } from '@samsa/connect'
import type { Properties, Schema, SinkRecord, SinkTask, SinkTaskContext } from '@samsa/connect'
import { HttpClient, retrying, statusText } from '@samsa/connect-http'
import type { HttpResponse } from '@samsa/connect-http'
import { basicAuthorization, proxyUrl } from '@samsa/stdx'
import { buildAction, missingMapping } from './documents.ts'
import type { Action, Mapping } from './documents.ts'
import type { Config } from './settings.ts'

interface ItemResult {
  readonly status: number
  readonly error?: { readonly type: string; readonly reason: string }
}

/**
 * The errors that blame a document. Others with status 400, such as a closed index, would reject
 * every record.
 */
const MALFORMED = /parsing|parse|mapper|mapping|illegal_argument/

/** `put` returns when the server has acknowledged its records, so nothing is buffered. */
export class ElasticsearchTask implements SinkTask {
  readonly #config: Config
  readonly #context: SinkTaskContext
  readonly #client: HttpClient
  readonly #headers: Properties
  /** The indexes that have the fields of a schema. */
  readonly #mapped = new WeakMap<Schema, Set<string>>()
  readonly #existing = new Set<string>()
  #node: number

  constructor(config: Config, context: SinkTaskContext) {
    const {
      'connection.username': user,
      'connection.password': password,
      'connection.api.key': apiKey,
    } = (this.#config = config)
    const authorization = apiKey
      ? `ApiKey ${apiKey}`
      : user && basicAuthorization(user, password ?? '')
    const isAivenTls = Object.keys(context.properties).some((key) =>
      key.startsWith('connection.ssl.'),
    )
    this.#context = context
    this.#client = new HttpClient(
      context,
      isAivenTls ? 'connection.' : 'elastic.https.',
      config['read.timeout.ms'],
      proxyUrl(
        config['proxy.host'],
        config['proxy.port'],
        config['proxy.username'],
        config['proxy.password'],
      ),
    )
    this.#headers = { 'content-type': 'application/json', ...(authorization && { authorization }) }
    this.#node = context.taskId
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const batch: Action[] = []
    let bytes = 0
    for (const action of records.flatMap((record) => this.#actionOf(record) ?? [])) {
      if (this.#config['external.resource.usage'] !== 'DISABLED') await this.#requireIndex(action)
      await this.#prepareIndex(action)
      batch.push(action)
      bytes += Buffer.byteLength(action.lines)
      if (batch.length < this.#config['batch.size'] && bytes < this.#config['bulk.size.bytes'])
        continue
      await this.#write(batch.splice(0))
      bytes = 0
    }
    if (batch.length > 0) await this.#write(batch)
  }

  #actionOf(record: SinkRecord): Action | undefined {
    try {
      const action = buildAction(this.#config, record)
      if (action === undefined)
        this.#context.skip(record, 'They are tombstones that are ignored or name no document')
      return action
    } catch (error) {
      const drops = this.#config['drop.invalid.message'] && this.#context.reportError === undefined
      if (drops && error instanceof DataError)
        this.#context.skip(record, 'They cannot become documents (drop.invalid.message)', {
          error: error.message,
        })
      else rejectRecord(this.#context, record, error)
      return undefined
    }
  }

  /** The server would create an index in place of a missing alias. */
  async #requireIndex({ index }: Action): Promise<void> {
    if (this.#existing.has(index)) return
    const { status } = await retrying(this.#config, this.#context, () =>
      this.#send('HEAD', encodeURIComponent(index)),
    )
    if (status === 404)
      throw new ConnectError(
        `There is no index or alias ${index}. Create it, or remove external.resource.usage`,
      )
    this.#existing.add(index)
  }

  /**
   * Creates the index, so that its templates apply, and then maps the fields that it does not have.
   */
  async #prepareIndex({ index, record: { topic, valueSchema: schema } }: Action): Promise<void> {
    if (schema?.type !== 'struct' || this.#mapped.get(schema)?.has(index)) return
    if (this.#config['schema.ignore'] || this.#config['topic.schema.ignore'].includes(topic)) return
    const path = encodeURIComponent(index)
    await retrying(this.#config, this.#context, async () => {
      if ((await this.#send('HEAD', path)).status === 404) {
        const created = await this.#send('PUT', path, '{}')
        if (!created.text.includes('resource_already_exists_exception')) succeeded(created)
      }
      const [existing] = Object.values<{ mappings: Mapping }>(
        JSON.parse(succeeded(await this.#send('GET', `${path}/_mapping`))),
      )
      // The owner of an index that is not dynamic decides which fields it has.
      if ((existing?.mappings['dynamic'] ?? 'true') !== 'true') return
      const missing = missingMapping(schema, { properties: existing?.mappings.properties ?? {} })
      const response =
        missing && (await this.#send('PUT', `${path}/_mapping`, JSON.stringify(missing)))
      if (response?.status === 400)
        this.#context.log.warn('The index rejects the mapping of a schema', {
          reason: statusText(response),
        })
      else if (response !== undefined) succeeded(response)
    })
    this.#mapped.set(schema, (this.#mapped.get(schema) ?? new Set<string>()).add(index))
  }

  async #write(actions: readonly Action[]): Promise<void> {
    let done = 0
    await retrying(this.#config, this.#context, async () => {
      // All actions after a rejected one are sent again, so that the last write of a document stays
      // the last.
      const pending = actions.slice(done)
      const response = await this.#send(
        'POST',
        '_bulk?filter_path=items.*.status,items.*.error',
        pending.map(({ lines }) => lines).join(''),
      )
      const { items }: { items?: Record<string, ItemResult>[] } = JSON.parse(succeeded(response))
      for (const [position, action] of pending.entries()) {
        const [result] = Object.values(items?.[position] ?? {})
        if (result === undefined)
          throw new ConnectError(`${response.target} did not return a result for each action`)
        this.#settle(action, result)
        done++
      }
    })
  }

  #settle({ record, index, isVersioned }: Action, { status, error }: ItemResult): void {
    const isGone = status === 404 && record.value === null
    if (error === undefined || isGone) return
    const reason = `The index ${index} returned ${error.type}: ${error.reason}`
    if (status === 409 && isVersioned)
      return this.#context.skip(
        record,
        'Their documents have the same or a later offset. Unless the records were delivered again, their keys have changed partition or topic: set write.method=upsert',
        { index },
      )
    if (status === 409 || status === 429 || status >= 500) throw new RetriableError(reason)
    if (status !== 400 || !MALFORMED.test(error.type)) throw new ConnectError(reason)
    const behavior = this.#config['behavior.on.malformed.documents']
    if (behavior === 'fail' || this.#context.reportError !== undefined)
      rejectRecord(this.#context, record, new DataError(reason))
    else
      this.#context.skip(
        record,
        `They are malformed (behavior.on.malformed.documents=${behavior})`,
        behavior === 'warn' ? { error: reason } : { index },
      )
  }

  async #send(method: string, path: string, body?: string): Promise<HttpResponse> {
    const nodes = this.#config['connection.url']
    try {
      return await this.#client.send({
        method,
        url: `${nodes[this.#node % nodes.length]?.replace(/\/$/, '')}/${path}`,
        headers: this.#headers,
        body,
      })
    } catch (error) {
      this.#node++
      throw error
    }
  }
}

function succeeded(response: HttpResponse): string {
  if (response.status !== 200) throw new ConnectError(statusText(response))
  return response.text
}
