import { ConnectError, DataError, sinkConnector } from '@samsa/connect'
import type { SinkOffset, SinkRecord, SinkTask, SinkTaskContext } from '@samsa/connect'
import { OAuthSession } from '@samsa/ports/oauth'
import { proxyUrl, basicAuthorization, partitionKey, partitionName } from '@samsa/stdx'
import { BusyError, HttpClient, isBusy, retrying, statusText } from '../client.ts'
import type { HttpRequest, HttpResponse } from '../client.ts'
import { isSuccess, postToProvider, warnAboutCredentials } from '../endpoint.ts'
import { Reporter, workerTopics } from './reporter.ts'
import { RequestFormat } from './requests.ts'
import type { Item } from './requests.ts'
import { findProblems, neededKeys, otherSinkKeys, parseHeaders, settings } from './settings.ts'
import type { Config } from './settings.ts'

/** A report has the start of a request or a response, so that it fits into a record. */
const MAX_DETAIL_LENGTH = 65_536

/**
 * Sends records to a web service, in order and at least once, with the configuration of Confluent's
 * HTTP sink. That is closed source, so its documentation is all that this follows.
 */
export const confluentHttpSink = sinkConnector({
  className: 'samsa.connect.http.ConfluentHttpSinkConnector',
  aliases: ['io.confluent.connect.http.HttpSinkConnector'],
  settings,
  otherKeys: otherSinkKeys,
  validate: findProblems,
  stateTopics: workerTopics,
  async task(config, context): Promise<SinkTask> {
    warnAboutCredentials(context, config, 'auth.type', neededKeys)
    const reporter = new Reporter(config, context)
    const task = new ConfluentSinkTask(config, context, reporter)
    await reporter.open()
    return task
  },
})

function isInRanges(status: number, ranges: readonly string[]): boolean {
  return ranges.some((range) => {
    const [from, to = from] = range.split('-')
    return status >= Number(from) && (to === '' || status <= Number(to))
  })
}

interface Failure {
  readonly error: ConnectError
  readonly request?: HttpRequest
  readonly response?: HttpResponse | undefined
}

class ConfluentSinkTask implements SinkTask {
  readonly commitsAfterFailure = true
  /** What an unfinished `put` has dealt with, by partition. A restart must not send it again. */
  readonly #done = new Map<string, SinkOffset>()
  readonly #config: Config
  readonly #context: SinkTaskContext
  readonly #reporter: Reporter
  readonly #format: RequestFormat
  readonly #client: HttpClient
  readonly #oauth: OAuthSession
  /** The last error of the identity provider. */
  #tokenError: unknown

  constructor(config: Config, context: SinkTaskContext, reporter: Reporter) {
    this.#config = config
    this.#context = context
    this.#reporter = reporter
    this.#format = new RequestFormat(config, context)
    const timeoutMs = config['http.connect.timeout.ms'] + config['http.request.timeout.ms']
    this.#client = new HttpClient(
      context,
      'https.',
      Math.min(timeoutMs, 2 ** 31 - 1),
      proxyUrl(
        config['http.proxy.host'],
        config['http.proxy.port'],
        config['http.proxy.user'],
        config['http.proxy.password'],
      ),
    )
    this.#oauth = this.#createSession()
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const batch: Item[] = []
    for (const record of records) {
      const item = this.#itemOf(record)
      if (item === undefined) continue
      const fits = !(item instanceof DataError) && this.#fits(item, batch)
      if (!fits) await this.#send(batch.splice(0))
      if (item instanceof DataError) await this.#fail([record], { error: item })
      else batch.push(item)
    }
    await this.#send(batch)
    this.#done.clear()
  }

  preCommit(offsets: readonly SinkOffset[]): SinkOffset[] {
    const others = offsets.filter((offset) => !this.#done.has(partitionName(offset)))
    return [...others, ...this.#done.values()]
  }

  async stop(): Promise<void> {
    await this.#reporter.close()
  }

  /** Undefined for a tombstone that is skipped. */
  #itemOf(record: SinkRecord): Item | DataError | undefined {
    const behavior = record.value === null ? this.#config['behavior.on.null.values'] : 'send'
    if (behavior === 'fail')
      return new DataError('The value is null. Set behavior.on.null.values to ignore or delete.')
    if (behavior === 'ignore' || behavior === 'log')
      return void this.#context.skip(
        record,
        `They are tombstones (behavior.on.null.values=${behavior})`,
      )
    try {
      return this.#format.item(record)
    } catch (error) {
      if (error instanceof DataError) return error
      throw error
    }
  }

  #fits({ body, batchKey }: Item, batch: readonly Item[]): boolean {
    const hasDeletion = body === undefined || batch[0]?.body === undefined
    const hasRoom = !hasDeletion && batch.length < this.#config['batch.max.size']
    return hasRoom && batch[0]?.batchKey === batchKey
  }

  async #send(items: readonly Item[]): Promise<void> {
    const [first] = items
    if (first === undefined) return
    const { url, headers } = first
    const request = first.body
      ? { url, headers, method: this.#config['request.method'], body: this.#format.body(items) }
      : { url, headers, method: 'DELETE' }
    const records = items.map(({ record }) => record)
    let response: HttpResponse
    try {
      response = await retrying(this.#config, this.#context, () => this.#attempt(request))
    } catch (error) {
      // The end of the task, or a missing token, is not a failure of these records.
      if (!(error instanceof ConnectError) || this.#context.signal.aborted) throw error
      if ((error.cause ?? error) === this.#tokenError) throw error
      const last = error.cause instanceof BusyError ? error.cause.response : undefined
      return await this.#fail(records, { error, request, response: last })
    }
    if (!isDelivered(request, response)) {
      const error = new ConnectError(statusText(response))
      return await this.#fail(records, { error, request, response })
    }
    await this.#reporter.report('result', records, response.text.slice(0, MAX_DETAIL_LENGTH))
    this.#markDone(records)
  }

  async #attempt(request: HttpRequest): Promise<HttpResponse> {
    const {
      'auth.type': type,
      'connection.user': user,
      'connection.password': password,
    } = this.#config
    const exchange = (authorization?: string) =>
      this.#client.exchange({
        ...request,
        headers: { ...request.headers, ...(authorization && { authorization }) },
      })
    const response = await (type === 'OAUTH2'
      ? this.#oauth.authorize(exchange)
      : exchange(type === 'BASIC' ? basicAuthorization(user, password) : undefined))
    if (isDelivered(request, response)) return response
    if (isInRanges(response.status, this.#config['retry.on.status.codes']))
      throw new BusyError(response)
    return response
  }

  async #fail(
    records: readonly SinkRecord[],
    { error, request, response }: Failure,
  ): Promise<void> {
    const content = response?.text.slice(0, MAX_DETAIL_LENGTH) ?? ''
    const text = this.#config['report.errors.as'] === 'http_response' ? content : error.message
    await this.#reporter.report('error', records, text, {
      error_message: error.message,
      ...(response && { response_content: content, status_code: String(response.status) }),
      ...(request?.body && { payload: request.body.toString().slice(0, MAX_DETAIL_LENGTH) }),
      ...(response && { url: response.target.replace(/^\w+ /, '') }),
    })
    const behavior = this.#config['behavior.on.error']
    const { reportError, properties } = this.#context
    const isTolerated = properties['errors.tolerance']?.trim().toLowerCase() === 'all'
    if (reportError && isTolerated && (behavior !== 'fail' || error instanceof DataError)) {
      for (const record of records) reportError(record, error)
      return this.#markDone(records)
    }
    if (behavior === 'fail') {
      const { originalTopic, originalPartition, offset } = records[0]!
      const rest = records.length > 1 ? ` and the next ${records.length - 1} records` : ''
      const position = `${originalTopic}-${originalPartition} at offset ${offset}${rest}`
      // With its cause, the worker would restart the task after a status such as 400.
      const options = !response || isBusy(response) ? { cause: error } : {}
      throw new ConnectError(`Cannot send ${position}: ${error.message}`, options)
    }
    for (const record of records)
      this.#context.skip(record, `They cannot be sent (behavior.on.error=${behavior})`, {
        error: error.message,
      })
    this.#markDone(records)
  }

  #markDone(records: readonly SinkRecord[]): void {
    for (const { originalTopic: topic, originalPartition: partition, offset } of records)
      this.#done.set(partitionKey(topic, partition), { topic, partition, offset: offset + 1 })
  }

  #createSession(): OAuthSession {
    const config = this.#config
    const { 'oauth2.client.id': id, 'oauth2.client.secret': secret } = config
    const sentIn = config['oauth2.client.auth.mode'] === 'header' ? 'unencoded-header' : 'form'
    const request = {
      client: { id, secret, sentIn },
      scope: config['oauth2.client.scope'],
      tokenFields: [config['oauth2.token.property']],
    } as const
    return new OAuthSession(this.#context.world.clock, request, ({ headers, body }) =>
      postToProvider(this.#client, {
        url: config['oauth2.token.url'],
        headers: {
          ...parseHeaders(
            config['oauth2.client.headers'],
            config['oauth2.client.header.separator'],
          ),
          ...headers,
        },
        body,
      }).catch((error: unknown) => Promise.reject((this.#tokenError = error))),
    )
  }
}

/** A deletion that is repeated after a restart finds nothing. */
const isDelivered = ({ method }: HttpRequest, response: HttpResponse): boolean =>
  isSuccess(response) || (method === 'DELETE' && response.status === 404)
