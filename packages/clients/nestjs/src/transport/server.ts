import { KafkaHeaders, ServerKafka } from '@nestjs/microservices'
import type { KafkaContext, MessageHandler, ReadPacket } from '@nestjs/microservices'
import * as kafkajs from '@samsa/kafkajs'
import { replyHeaderNames } from '@samsa/listeners'
import type { ReplyHeaderNames } from '@samsa/listeners'
import { createNodeWorld } from '@samsa/node-runtime'
import { retry } from '@samsa/ports'
import type { RetryPolicy } from '@samsa/ports'
import { messageOf, replyTopicProblem } from '@samsa/stdx'
import { isObservable } from 'rxjs'
import { createKafka } from './kafka-client.ts'
import type { TransportOptions } from './kafka-client.ts'
import { lazyContext } from './lazy-context.ts'
import { restoreCorrelationId, withNestNames, withTextAddress } from './reply-address.ts'

type Payload = Parameters<ServerKafka['handleMessage']>[0]

/** In later versions of Nest 12, a KafkaContext has a seventh argument. */
const HAS_METADATA = 'readMetadata' in ServerKafka.prototype
const CORRELATION_ID: string = KafkaHeaders.CORRELATION_ID
/** Far below the size from which Nest's parser rejects a message. */
const SMALL_BYTES = 1024 * 1024
const START_TIMEOUT_MS = 300_000
/** Each attempt has backed off already. */
const START_PAUSE_MS = 1000

/**
 * A stream or an error of a handler that was called directly. The versions of Nest differ in what
 * follows from these, so the base class gets them as a message.
 */
class Outcome {
  readonly replay: MessageHandler
  readonly context: KafkaContext

  constructor(replay: MessageHandler, context: KafkaContext) {
    this.replay = replay
    this.context = context
  }
}

/**
 * Nest's Kafka transport on Samsa's client: `{ strategy: new SamsaServerKafka(options) }` in place
 * of `{ transport: Transport.KAFKA, options }`. Options, group, records and `KafkaContext` stay the
 * same, so old and new instances can run side by side.
 */
export class SamsaServerKafka extends ServerKafka {
  /** By topic, the handler that Nest has chosen for its first event. */
  readonly #routes = new Map<string, MessageHandler>()
  readonly #original = {
    deserializer: this.deserializer,
    parser: this.parser,
    startHook: this.onProcessingStartHook,
  }
  readonly #allowedReplyTopics: readonly string[] | undefined
  readonly #headerNames: ReplyHeaderNames | undefined
  #starting: AbortController | undefined
  #binding: Promise<void> | undefined

  /**
   * `allowedReplyTopics` are the topics that a request may name; by default all but internal ones.
   * Other replies are logged and dropped. `replyHeaders` are further names for the headers of a
   * request, for callers such as a Spring service with `setCorrelationHeaderName`.
   */
  constructor(
    options: TransportOptions = {},
    {
      allowedReplyTopics,
      replyHeaders,
    }: {
      readonly allowedReplyTopics?: readonly string[]
      readonly replyHeaders?: ReplyHeaderNames
    } = {},
  ) {
    super(options)
    this.#allowedReplyTopics = allowedReplyTopics
    this.#headerNames = replyHeaders && replyHeaderNames(replyHeaders)
  }

  /**
   * @internal Waits for a cluster that is away, unless the options set `retries`. The default ones
   * of kafkajs end after ten seconds.
   */
  override async start(callback: () => void): Promise<void> {
    const { client, consumer, producer } = this.options
    const isLimited = [client, consumer, producer].some((own) => own?.retry?.retries !== undefined)
    const { signal } = (this.#starting = new AbortController())
    const policy: RetryPolicy = {
      isRetriable: (error) => signal.aborted || isUnreachable(error),
      backoff: () => START_PAUSE_MS,
      timeoutMs: isLimited ? 0 : START_TIMEOUT_MS,
      signal,
      onRetry: async (error) => {
        this.logger.warn(`The server cannot start yet, and tries again: ${messageOf(error)}`)
        await Promise.allSettled([this.consumer?.disconnect(), this.producer?.disconnect()])
      },
    }
    await retry(createNodeWorld(), policy, () => super.start(callback))
  }

  /** @internal */
  override async close(): Promise<void> {
    this.#starting?.abort(new Error('The server was closed before it had started'))
    await super.close()
    await this.#binding?.catch(() => undefined)
  }

  /** @internal Nest runs the consumer even if `close` has disconnected it in the meantime. */
  override async bindEvents(consumer: Parameters<ServerKafka['bindEvents']>[0]): Promise<void> {
    const signal = this.#starting?.signal
    const bind = async (): Promise<void> => {
      try {
        await super.bindEvents(consumer)
      } finally {
        if (signal?.aborted === true) await consumer.disconnect()
      }
    }
    await (this.#binding = bind())
  }

  /** @internal */
  override async sendMessage(
    ...parameters: Parameters<ServerKafka['sendMessage']>
  ): ReturnType<ServerKafka['sendMessage']> {
    const problem = replyTopicProblem(parameters[1], this.#allowedReplyTopics)
    if (problem === undefined) return await super.sendMessage(...parameters)
    this.logger.error(`${problem}, so the reply is dropped`)
    return []
  }

  /** @internal */
  override assignCorrelationIdHeader(
    ...[id, message]: Parameters<ServerKafka['assignCorrelationIdHeader']>
  ): void {
    for (const name of [CORRELATION_ID, this.#headerNames?.correlationId ?? CORRELATION_ID])
      Object.assign(message.headers ?? {}, { [name]: restoreCorrelationId(id) })
  }

  /** Nest 11 needs the client at once, and Nest 12 awaits it. */
  override createClient(): never {
    return createKafka(
      this.options,
      { clientId: this.clientId, brokers: this.brokers },
      this.logger,
    ) as never
  }

  /** @internal */
  override addHandler(...parameters: Parameters<ServerKafka['addHandler']>): void {
    this.#routes.clear()
    super.addHandler(...parameters)
  }

  /**
   * @internal Ordinary events go straight to their handler, which includes its guards, pipes,
   * interceptors and filters. All other messages take Nest's way.
   */
  override getMessageHandler(): (payload: Payload) => Promise<unknown> {
    const general = super.getMessageHandler() as (payload: Payload | Outcome) => Promise<unknown>
    const names = this.#headerNames
    return (received) => {
      const payload = names === undefined ? received : withNestNames(received, names)
      const handler = this.#routes.get(payload.topic)
      const { parser } = this
      const { value } = payload.message
      const isDecodable = parser !== null && value !== null
      const isDirect =
        isDecodable && handler !== undefined && this.#isPlain && isSmallEvent(payload)
      if (!isDirect) return general(payload)
      const data = parser.decode(value)
      const context = this.#createContext(payload, data)
      return Promise.resolve(handler(data, context)).then(
        (result) => isObservable(result) && general(new Outcome(async () => result, context)),
        (error: unknown) => general(new Outcome(() => Promise.reject(error), context)),
      )
    }
  }

  /** @internal */
  override handleMessage(payload: Payload | Outcome): Promise<unknown> {
    if (!(payload instanceof Outcome)) return super.handleMessage(withTextAddress(payload))
    return super.handleEvent(
      payload as never,
      { pattern: payload, data: undefined },
      payload.context,
    )
  }

  /** @internal */
  override handleEvent(
    pattern: string,
    packet: ReadPacket,
    context: KafkaContext,
  ): Promise<unknown> {
    // A version of Nest whose context has other arguments gets no routes.
    const isRoutable = this.#isPlain && context.getArgs().length === (HAS_METADATA ? 7 : 6)
    if (isRoutable && pattern === context.getTopic()) {
      const handler = this.getHandlerByPattern(pattern)
      if (handler !== null) this.#routes.set(pattern, handler)
    }
    return super.handleEvent(pattern, packet, context)
  }

  /** @internal */
  override getHandlerByPattern(pattern: string | Outcome): MessageHandler | null {
    return pattern instanceof Outcome
      ? pattern.replay
      : (this.#routes.get(pattern) ?? super.getHandlerByPattern(pattern))
  }

  /** The constructor of Nest 11 loads kafkajs with it. */
  protected override loadPackage(): never {
    return kafkajs as never
  }

  /** False if the program has changed anything between the consumer and the handler. */
  get #isPlain(): boolean {
    const { options } = this
    const original = this.#original
    const hasOwnParser = options.parser !== undefined || this.parser !== original.parser
    const hasOwnDeserializer =
      options.deserializer !== undefined || this.deserializer !== original.deserializer
    const hasHooks =
      this.onProcessingStartHook !== original.startHook || this.onProcessingEndHook !== undefined
    const isCustomized = hasOwnParser || hasOwnDeserializer || hasHooks
    return this.constructor === SamsaServerKafka && !isCustomized
  }

  /**
   * As in Nest's own context, the value of the message is the very object that the handler gets.
   */
  #createContext(payload: Payload, value: unknown): KafkaContext {
    const { parser, consumer, producer } = this
    return lazyContext(() => {
      const { topic, partition, message } = payload
      const parsed = parser?.parse<{ value: unknown }>({
        ...message,
        value: null,
        topic,
        partition,
      })
      if (parsed !== undefined) parsed.value = value
      // oxlint-disable-next-line typescript/unbound-method -- It does not use `this`.
      const args: unknown[] = [parsed, partition, topic, consumer, payload.heartbeat, producer]
      if (HAS_METADATA) args.push(this.readMetadata(message.headers))
      return args
    })
  }
}

/** A message without a correlation id is neither a request nor a reply. */
function isSmallEvent({ message: { key, value, headers } }: Payload): boolean {
  let bytes = (key?.length ?? 0) + (value?.length ?? 0)
  for (const name in headers) {
    const header = headers[name]
    if (name === CORRELATION_ID || Array.isArray(header)) return false
    bytes += name.length + (header?.length ?? 0)
  }
  return bytes < SMALL_BYTES
}

function isUnreachable(error: unknown): boolean {
  const last = error instanceof kafkajs.KafkaJSNumberOfRetriesExceeded ? error.cause : error
  return (
    last instanceof kafkajs.KafkaJSConnectionError ||
    last instanceof kafkajs.KafkaJSRequestTimeoutError
  )
}
