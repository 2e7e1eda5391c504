import { isDeepStrictEqual } from 'node:util'
import { KafkaTimeoutError, UnreachableError } from '@samsa/client'
import { ConfigException, SharedListeners, startWorker } from '@samsa/connect'
import type { ConnectWorker, Properties, WorkerOptions } from '@samsa/connect'
import { createLogging, createNodeWorld } from '@samsa/node-runtime'
import { Conditions } from '@samsa/ports'
import type { Logger, LoggerLevels } from '@samsa/ports'
import { MirrorFile } from './mirror-file.ts'
import type { Direction } from './mirror-file.ts'
import { JAVA_PACKAGE } from './settings.ts'

export interface MirrorMakerOptions {
  /** Only runs the flows into these clusters. */
  readonly clusters?: readonly string[] | undefined
  /** Standard error by default. */
  readonly logging?: LoggerLevels
  /** Passed to the Connect worker of each flow. */
  readonly beforeTaskThread?: WorkerOptions['beforeTaskThread']
}

const CONNECTORS = [
  'MirrorSourceConnector',
  'MirrorHeartbeatConnector',
  'MirrorCheckpointConnector',
]
const CHECK_MS = 1000

/**
 * Runs the flows of a properties file. Each has its own distributed worker, so a cluster that is
 * down only holds up its own flows.
 */
export class MirrorMaker implements AsyncDisposable {
  /**
   * Resolves to the reason if a flow cannot continue, for example because its configuration is
   * invalid.
   */
  readonly failed: Promise<unknown>
  readonly #file: MirrorFile
  readonly #log: Logger
  readonly #waits = new Conditions(createNodeWorld().clock)
  readonly #workers: ConnectWorker[] = []

  /** Starts the flows in the background. Throws a ConfigException if the file has none. */
  constructor(
    properties: Properties,
    { clusters, logging = createLogging(), beforeTaskThread }: MirrorMakerOptions = {},
  ) {
    const file = (this.#file = new MirrorFile(properties))
    this.#log = logging.logger('samsa.mirror')
    for (const key of file.unknownKeys())
      this.#log.warn(`The key ${key} has no effect: no cluster, flow or worker reads it.`)
    for (const alias of clusters ?? []) file.requireCluster(alias)
    const directions = file.directions().filter(({ target }) => clusters?.includes(target) ?? true)
    if (directions.length === 0) throw new ConfigException('No source->target replication flows.')
    if (!directions.some((direction) => file.isEnabled(direction)))
      this.#log.warn('No flow copies topics. Add a line such as A->B.enabled=true.')
    const listeners = new SharedListeners()
    const failure = Promise.withResolvers<unknown>()
    this.failed = failure.promise
    for (const direction of directions) {
      for (const warning of file.producerKeyWarnings(direction)) this.#log.warn(warning)
      const path = `/${encodeURIComponent(direction.source)}/${encodeURIComponent(direction.target)}`
      const options: WorkerOptions = {
        mode: 'distributed',
        properties: file.worker(direction),
        logging: scopeLogging(direction, logging),
        internalOnly: { listeners, path },
        beforeTaskThread,
      }
      this.#run(direction, options, failure.resolve).catch(failure.resolve)
    }
  }

  /**
   * Stops all tasks, which store their offsets. A worker that is still connecting ends when that
   * attempt does.
   */
  async stop(): Promise<void> {
    this.#waits.close()
    await Promise.all(this.#workers.map((worker) => worker.stop()))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
  }

  async #run(
    direction: Direction,
    options: WorkerOptions,
    fail: (reason: unknown) => void,
  ): Promise<void> {
    await using worker = await this.#connect(direction, options)
    if (worker === undefined) return
    this.#workers.push(worker)
    void worker.failed.then(fail)
    this.#log.info('Started a flow', { ...direction, copies: this.#file.isEnabled(direction) })
    for (; !this.#waits.isClosed; await this.#waits.sleep(CHECK_MS))
      if (worker.isLeader) await this.#configure(worker, direction)
  }

  async #connect(direction: Direction, options: WorkerOptions): Promise<ConnectWorker | undefined> {
    for (; !this.#waits.isClosed; await this.#waits.sleep(CHECK_MS)) {
      try {
        return await startWorker(options)
      } catch (error) {
        if (!(error instanceof KafkaTimeoutError || error instanceof UnreachableError)) throw error
        this.#log.warn('A flow waits for its target', { ...direction, reason: error.message })
      }
    }
    return undefined
  }

  /** The file of the leader decides for all processes. */
  async #configure(worker: ConnectWorker, direction: Direction): Promise<void> {
    for (const name of CONNECTORS) {
      const config = {
        ...this.#file.connector(direction),
        name,
        'connector.class': `${JAVA_PACKAGE}.${name}`,
      }
      try {
        if (!isDeepStrictEqual({ ...worker.config(name) }, config))
          await worker.putConnector(name, config)
      } catch (error) {
        // The last line of the message points to the REST API, which is not served here.
        if (error instanceof Error && 'status' in error && error.status === 400)
          throw new ConfigException(
            `${direction.source}->${direction.target}: ${error.message.replace(/\n.*$/, '')}`,
          )
        if (!this.#waits.isClosed)
          this.#log.warn('Cannot configure a connector yet', {
            ...direction,
            name,
            reason: String(error),
          })
      }
    }
  }
}

/** All flows have connectors of the same names, so the names of their loggers end with the flow. */
function scopeLogging({ source, target }: Direction, logging: LoggerLevels): LoggerLevels {
  return {
    logger: (name) => logging.logger(`${name}.${source}->${target}`),
    levels: () => logging.levels(),
    setLevel: (name, level) => logging.setLevel(name, level),
    unsetLevel: (name) => logging.unsetLevel(name),
  }
}
