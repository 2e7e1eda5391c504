import { setMaxListeners } from 'node:events'
import { Conditions } from '@samsa/ports'
import type { LogLevel, World } from '@samsa/ports'
import type { TaskContext } from '../api/connector.ts'
import { checkPath } from '../config/file-rules.ts'
import { ConnectError } from '../data/errors.ts'
import type { PipelineSetup } from '../pipeline/setup.ts'
import { BUILT_IN, exportedPlugins } from '../plugins/plugin.ts'
import type { Plugin } from '../plugins/plugin.ts'
import { resolvePluginImports } from '../plugins/resolution.ts'
import { samplesOf } from './calls.ts'
import type { LinkToDriver, PluginReference, Sample, TaskCalls, TaskSpec } from './calls.ts'
import { toFailure } from './failure.ts'
import type { Runner, RunnerContext } from './runner.ts'
import { LOG_LEVELS, loggerOver } from './task-logger.ts'
import { sleepUntilAbort } from './waiting.ts'

/** The half of a task that runs its plugins. */
export class TaskHost implements TaskCalls {
  readonly #link: LinkToDriver
  readonly #world: World
  readonly #stopping = new AbortController()
  readonly #resumed: Conditions
  readonly #gauges = new Map<string, () => Sample[]>()
  readonly #state = { isPaused: false, hasFailed: false }
  #logRank = 0
  #starting: Promise<Runner> | undefined
  #runner: Runner | undefined

  constructor(link: LinkToDriver, world: World) {
    this.#link = link
    this.#world = world
    this.#resumed = new Conditions(world.clock)
    setMaxListeners(0, this.#stopping.signal)
  }

  async start(spec: TaskSpec): Promise<void> {
    this.#starting = this.#start(spec)
    this.#runner = await this.#starting
  }

  setPaused(isPaused: boolean): void {
    this.#state.isPaused = isPaused
    this.#resumed.changed()
  }

  setLogLevel(level: LogLevel): void {
    this.#logRank = LOG_LEVELS.indexOf(level)
  }

  metrics(): Sample[] {
    const { heapUsed, external, rss } = process.memoryUsage()
    const memory = samplesOf('connector-task-metrics', {
      'heap-used-bytes': heapUsed,
      'buffer-bytes': external,
      'process-resident-bytes': rss,
    })
    return [
      ...memory,
      ...(this.#runner?.metrics() ?? []),
      ...this.#gauges.values().flatMap((read) => read()),
    ]
  }

  abort(): void {
    this.#stopping.abort()
    this.#resumed.close()
  }

  async stop(): Promise<void> {
    this.abort()
    await (await this.#starting?.catch(() => undefined))?.finish()
  }

  /** Reports the failure. The driver then stops the task. */
  readonly fail = (error: unknown): void => {
    this.#state.hasFailed = true
    this.#link.notify('failed', toFailure(error))
    this.abort()
  }

  async #start(spec: TaskSpec): Promise<Runner> {
    const { connector, setup } = await loadTaskPlugins(spec)
    const context = this.#createContext(spec)
    const shared: RunnerContext = {
      spec,
      context,
      link: this.#link,
      state: this.#state,
      setup: { ...context, ...setup },
      resumed: () => this.#resumed.until(() => !this.#state.isPaused, Infinity),
    }
    if (connector?.kind === 'source')
      return await (await import('./source-runner.ts')).startSource(connector, shared)
    if (connector?.kind === 'sink')
      return await (await import('./sink-runner.ts')).startSink(connector, shared)
    throw new ConnectError('The task has no connector')
  }

  #createContext({
    connectorName,
    taskId,
    properties,
    kafkaProperties,
    fileRules,
  }: TaskSpec): TaskContext {
    const { signal } = this.#stopping
    const enabled = (level: LogLevel): boolean => LOG_LEVELS.indexOf(level) >= this.#logRank
    return {
      connectorName,
      taskId,
      properties,
      kafkaProperties,
      signal,
      world: this.#world,
      log: loggerOver(connectorName, enabled, (...line) => this.#link.notify('log', ...line)),
      sleep: (ms) => sleepUntilAbort(this.#world.clock, ms, signal),
      checkPath: (path) => checkPath(fileRules, path),
      raiseError: this.fail,
      gauge: (name, read, labels) =>
        void this.#gauges.set(JSON.stringify([name, labels]), () =>
          samplesOf('plugins', { [name]: read() }, labels),
        ),
      warning: (subject, message) => this.#link.notify('warning', subject, message),
    }
  }
}

/** The connector of a task, and what its pipeline needs besides the task's context. */
export async function loadTaskPlugins({
  plugins: references,
  workerProperties,
  secrets,
}: TaskSpec) {
  const plugins = await Promise.all(references.map(load))
  const find: PipelineSetup['find'] = (_kind, _name, key) =>
    plugins[references.findIndex((plugin) => plugin.key === key)]
  return { connector: plugins[0], setup: { workerProperties, secrets, find } }
}

async function load({ kind, source }: PluginReference): Promise<Plugin> {
  if ('kind' in source) return source
  if (!Object.hasOwn(BUILT_IN, source.module)) resolvePluginImports()
  const found = (await exportedPlugins(source.module)).find(
    (plugin) => plugin.kind === kind && plugin.className === source.className,
  )
  if (found === undefined)
    throw new ConnectError(`${source.module} no longer exports ${source.className}`)
  return found
}
