import { HttpError } from '@samsa/http'
import type { Reply } from '@samsa/http'
import {
  buildClassPath,
  findJava,
  Jvm,
  KafkaProxy,
  readPlugins,
  verifyPlugins,
} from '@samsa/java-bridge'
import type { JavaClass, JavaPlugin, JavaRequest } from '@samsa/java-bridge'
import { endsWithin } from '@samsa/ports'
import { exponentialDelayMs, messageOf, unlessThrown } from '@samsa/stdx'
import { DataError, RetriableError } from '../data/errors.ts'
import { CONNECTOR } from '../group/work.ts'
import { REQUEST_TIMEOUT_MS } from '../rest/peers.ts'
import { json } from '../rest/route.ts'
import type { Sample } from '../task/calls.ts'
import { sleepUntilAbort } from '../task/waiting.ts'
import type { WorkerContext } from '../worker/worker-context.ts'
import { logLevelNamed } from '../worker/worker-logs.ts'
import { converterCalls } from './converter-calls.ts'
import { jvmProperties } from './java-config.ts'
import type { JavaConnectors } from './java-connectors.ts'
import { relay } from './relay.ts'

/** Samsa responds to this request, so it works while the process restarts. */
export const LIST_CLASSES: JavaRequest = { method: 'GET', path: '/installed', body: '' }

const RESTART_BACKOFF = { firstMs: 1000, largestMs: 60_000 }
/** A process that has run this long starts the back-off again. */
const STEADY_MS = 60_000
const WATCH_MS = 1000
const START_MS = 300_000
const PROBE: JavaRequest = { method: 'GET', path: '/samsa/probe', body: '' }
const PROBE_MS = 5000
const METRICS: JavaRequest = { method: 'GET', path: '/samsa/metrics', body: '' }
const METRICS_MS = 3000
/** Samsa's tasks have totals in their place, from which Prometheus derives such figures. */
const WINDOWED_METRIC = /-(rate|ratio|percentage|avg|time-ms)$|(size|count)-(min|max)$/
const SILENCE_MS = 60_000
const READY_WAIT_MS = 80_000
const STOP_MARGIN_MS = 10_000
const FLAGS = [
  '-Xmx2g',
  '-XX:+ExitOnOutOfMemoryError',
  '-Djava.awt.headless=true',
  '-Dorg.apache.kafka.automatic.config.providers=samsa.Variables',
]
/** It does not apply: only Samsa reaches the port, and signs the requests between machines. */
const UNSIGNED_WARNING = 'Internal request verification will be disabled'
/** Apache's worker names a connector and its task as `[orders|task-0|offsets] `. */
const LOG_CONTEXT = /^\[(.*)\|(?:worker|task-(\d+))(?:\|offsets)?\] ?$/s

/** Keeps one process of Apache's worker running while this machine has Java plugins. */
export class JavaWorker {
  /** As of the last `refresh`. */
  plugins: readonly JavaPlugin[] = []
  /** How often the process has ended by itself, or has not started. */
  failureCount = 0
  readonly #worker: WorkerContext
  readonly #connectors: JavaConnectors
  readonly #dir: string
  readonly #proxy: KafkaProxy
  readonly #closing = new AbortController()
  /** Aborts when the process has to be replaced, or its back-off to end. */
  #outdated = new AbortController()
  #running: Promise<void> | undefined
  #jvm: Jvm | undefined
  /** Why the last process has not become ready. */
  #problem: string | undefined
  #lastError = ''

  constructor(worker: WorkerContext, connectors: JavaConnectors, dir: string) {
    this.#worker = worker
    this.#connectors = connectors
    this.#dir = dir
    this.#proxy = new KafkaProxy(worker.services.world, worker.services.log, connectors.identify)
  }

  get classes(): JavaClass[] {
    return this.plugins.flatMap(({ classes }) => classes)
  }

  get isReady(): boolean {
    const isListening = this.#jvm?.port !== undefined && !this.#jvm.hasEnded
    return isListening && !this.#outdated.signal.aborted
  }

  /** Reads what is installed. After a change the process restarts. */
  async refresh(): Promise<void> {
    const plugins = this.#dir === '' ? [] : await readPlugins(this.#dir)
    if (JSON.stringify(plugins) === JSON.stringify(this.plugins)) return
    this.plugins = plugins
    this.#problem = undefined
    this.#outdated.abort()
  }

  async start(): Promise<void> {
    await this.refresh()
    this.#running = this.#supervise()
  }

  /** Waits for a process that is starting. Rejects with status 503 if there is none. */
  async request(request: JavaRequest): Promise<Reply> {
    if (request.path === LIST_CLASSES.path) return json(this.classes)
    const isDecided = (): boolean =>
      this.isReady || this.#problem !== undefined || this.plugins.length === 0
    await this.#worker.services.changes.until(isDecided, READY_WAIT_MS)
    if (this.#jvm === undefined || !this.isReady)
      throw new HttpError(503, this.#problem ?? 'The Java worker is not running yet')
    return await this.#jvm.request(request, REQUEST_TIMEOUT_MS).catch((error: unknown) => {
      throw new HttpError(503, `The Java worker has not responded: ${messageOf(error)}`)
    })
  }

  /** Those of the tasks. None unless the process responds in time. */
  async samples(): Promise<Sample[]> {
    if (!this.isReady) return []
    const reply = await this.#jvm?.request(METRICS, METRICS_MS).catch(() => undefined)
    const samples: Sample[] = reply?.status === 200 ? JSON.parse(reply.body) : []
    return samples.filter(({ name }) => !WINDOWED_METRIC.test(name))
  }

  async close(): Promise<void> {
    this.#closing.abort()
    this.#outdated.abort()
    await this.#running
    await this.#proxy.close()
  }

  async #supervise(): Promise<void> {
    const { world, log, changes } = this.#worker.services
    let failures = 0
    while (!this.#closing.signal.aborted) {
      const { signal } = (this.#outdated = new AbortController())
      const startMs = world.clock.monotonicMs()
      const failure = await this.#run(signal).catch(messageOf)
      const wasReady = this.#jvm?.port !== undefined
      this.#jvm = undefined
      if (signal.aborted || world.clock.monotonicMs() - startMs > STEADY_MS) failures = 0
      if (signal.aborted) continue
      const delayMs = exponentialDelayMs(failures++, RESTART_BACKOFF)
      const trace = `${failure}\nSamsa starts the Java worker again in ${delayMs / 1000} s (attempt ${failures}).`
      this.failureCount++
      this.#problem = wasReady ? undefined : trace
      log.error('The Java worker has failed', { reason: failure, restartInMs: delayMs })
      changes.changed()
      const { workerId } = this.#worker.reporter
      const marked = this.#connectors
        .markFailed(workerId, trace, () => !this.isReady)
        .catch(() => undefined)
      await endsWithin(world.clock, STOP_MARGIN_MS, marked)
      await this.#pause(delayMs, signal)
    }
  }

  /** Runs one process until `outdated`, or until it fails. Resolves to the reason of a failure. */
  async #run(outdated: AbortSignal): Promise<string | undefined> {
    const { world, config, log, changes } = this.#worker.services
    if (this.plugins.length === 0) return void (await this.#pause(Infinity, outdated))
    const jvm = (this.#jvm = await this.#start())
    let deadlineMs = world.clock.monotonicMs() + START_MS
    let wasReady = false
    for (;;) {
      await this.#pause(wasReady ? WATCH_MS : WATCH_MS / 10, outdated)
      if (jvm.hasEnded) return `The Java worker ${await jvm.ended}. ${this.#lastError}`.trim()
      if (outdated.aborted) break
      if (jvm.port !== undefined && !wasReady) {
        wasReady = true
        this.#problem = undefined
        this.#lastError = ''
        log.info('The Java worker has started', { pid: jvm.pid ?? -1, port: jvm.port })
        changes.changed()
      }
      const responds = wasReady && (await jvm.request(PROBE, PROBE_MS).then(Boolean, () => false))
      if (responds) deadlineMs = world.clock.monotonicMs() + SILENCE_MS
      else if (world.clock.monotonicMs() > deadlineMs) {
        jvm.kill()
        await jvm.ended
        return 'The Java worker was killed, because it did not respond.'
      }
    }
    await jvm.stop(config.values['task.shutdown.graceful.timeout.ms'] + STOP_MARGIN_MS)
    return undefined
  }

  async #start(): Promise<Jvm> {
    const { services, url, reporter } = this.#worker
    const { world, config, plugins } = services
    const dir = this.#dir
    const java = await findJava(config.values['java.home'] ?? undefined)
    const classPath = await buildClassPath(java, dir)
    await verifyPlugins(dir, this.plugins)
    const properties = jvmProperties(
      { config: this.#connectors.services.config, plugins },
      {
        dir,
        url: new URL(url),
        proxy: await this.#proxy.address(),
        password: this.#connectors.workerPassword,
      },
    )
    this.#lastError = ''
    const ended = new AbortController()
    const jvm = new Jvm({
      world,
      java,
      flags: [...FLAGS, ...(config.values['java.options'].match(/\S+/g) ?? []), '-cp', classPath],
      workerId: reporter.workerId,
      properties,
      classifyError(error) {
        if (error instanceof RetriableError) return 'retriable'
        return error instanceof DataError ? 'data' : ''
      },
      calls: {
        ...converterCalls(services, ended.signal),
        variable: ({ text }: { text: string }) => config.replaceVariables({ text })['text'],
        peer: ({ url: target, method, body }: { url: string; method: string; body: string }) => {
          const { host, pathname, search } = new URL(target)
          return relay(this.#worker, host, { method, path: pathname + search, body })
        },
      },
      printed: (line) => this.#print(line),
    })
    void jvm.ended.then(() => ended.abort())
    return jvm
  }

  /** Looks for changes of the plugins meanwhile. */
  async #pause(ms: number, signal: AbortSignal): Promise<void> {
    for (let leftMs = ms; leftMs > 0 && !signal.aborted; leftMs -= WATCH_MS) {
      await sleepUntilAbort(this.#worker.services.world.clock, Math.min(leftMs, WATCH_MS), signal)
      if (ms >= WATCH_MS) await this.refresh().catch(() => undefined)
    }
  }

  /** A line of java/log4j2.properties, or of the JVM itself. */
  #print(line: string): void {
    if (line.trim() === '' || line.includes(UNSIGNED_WARNING)) return
    const event: unknown = line.startsWith('["') && unlessThrown(() => JSON.parse(line))
    const [levelName = 'WARN', context = '', source = 'java', text = line, stack = ''] =
      Array.isArray(event) ? event.map(String) : []
    const [, connector, task = CONNECTOR] = LOG_CONTEXT.exec(context) ?? []
    const hide = (given: string): string =>
      connector === undefined
        ? this.#connectors.hideAll(given)
        : this.#connectors.hide(connector, given)
    const level = logLevelNamed(levelName) ?? 'INFO'
    const fields = { source, ...(stack !== '' && { stack: hide(stack) }) }
    const { logs } = this.#worker.services
    if (connector !== undefined)
      return logs.createLogger(connector, Number(task)).write(level, hide(text), fields)
    if (level === 'ERROR' || !Array.isArray(event)) this.#lastError = hide(text)
    logs.write('samsa.connect.java', level, hide(text), fields)
  }
}
