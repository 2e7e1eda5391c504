import { isDeepStrictEqual } from 'node:util'
import { messageOf } from '@samsa/stdx'
import type { Driver } from '../driver/driver.ts'
import type { Isolate, Placement } from '../driver/isolate.ts'
import { startIsolate } from '../driver/isolation.ts'
import { SinkDriver } from '../driver/sink-driver.ts'
import { SourceDriver } from '../driver/source-driver.ts'
import type { DriverCalls, Sample, TaskSpec } from '../task/calls.ts'
import { errorOf } from '../task/failure.ts'
import { LOG_LEVELS } from '../task/task-logger.ts'
import { within } from '../task/waiting.ts'
import type { Leader } from './leader.ts'
import type { Services } from './services.ts'
import type { Run, RunEvents } from './supervised.ts'
import type { WorkerLogs } from './worker-logs.ts'

/** A task that blocks its thread must not hold up the metrics of the others. */
const METRICS_MS = 1000

interface TaskEvents extends RunEvents {
  readonly usedTopic: (topic: string) => void
}

/** A started task: its thread or process, and its driver. */
export class TaskRun implements Run {
  readonly warnings = new Map<string, string>()
  readonly #services: Services
  readonly #leader: Leader
  readonly #spec: TaskSpec
  readonly #events: TaskEvents
  readonly #log: ReturnType<WorkerLogs['createLogger']>
  readonly #isolate: Isolate
  readonly #stopping = new AbortController()
  isHeld = false
  #isPaused = false
  #driver: Driver | undefined
  #driving: Promise<void> | undefined
  #hasDied = false

  constructor(
    services: Services,
    leader: Leader,
    spec: TaskSpec,
    placement: Placement,
    events: TaskEvents,
  ) {
    this.#services = services
    this.#leader = leader
    this.#spec = spec
    this.#events = events
    this.#log = services.logs.createLogger(spec.connectorName, spec.taskId)
    const ended = (message: string): void => {
      // A restart cures a leak. A crash at one record comes again, and then before any commit.
      const retriable = this.#driver?.hasCommitted === true
      const reason = errorOf({ message, stack: message, retriable })
      this.#hasDied = true
      this.#isolate.link.close(reason)
      events.failed(reason)
    }
    this.#isolate = startIsolate(services, spec, placement, { ended, move: events.move })
    this.#isolate.link.serve({
      log: this.#log.write,
      warning: (subject, message) => this.#warn(subject, message),
      failed: (failure) => events.failed(errorOf(failure)),
    } satisfies DriverCalls)
  }

  async start(): Promise<void> {
    const {
      connectorName: connector,
      taskId: task,
      properties,
      plugins,
      boundary,
      readsCommitted,
    } = this.#spec
    const { link } = this.#isolate
    const { signal } = this.#stopping
    const moved = (topics: readonly string[]): void => {
      for (const topic of topics) this.#events.usedTopic(topic)
      this.#events.progressed()
    }
    const access = this.#services.createAccess(properties)
    const context = {
      services: this.#services,
      log: this.#log,
      connector,
      task,
      properties,
      access,
      link,
      moved,
    }
    const driver: Driver = (this.#driver =
      plugins[0]?.kind === 'sink'
        ? new SinkDriver(context, readsCommitted)
        : new SourceDriver(context))
    link.serve(driver)
    this.refresh()
    if (boundary !== undefined) await this.#leader.requestFencing(connector, signal)
    signal.throwIfAborted()
    await driver.prepare?.()
    // If there are newer tasks, their fencing may have missed this producer (KIP-618). Reading them
    // stops this run.
    if (boundary !== undefined) await this.#services.stores.log('config').catchUp()
    signal.throwIfAborted()
    await link.call('start', this.#spec)
    signal.throwIfAborted()
    this.#driving = driver.run?.(signal).catch(this.#events.failed)
  }

  refresh(): void {
    const { link } = this.#isolate
    const { configs } = this.#services.stores
    const stored = configs.connectors.get(this.#spec.connectorName)
    // A paused connector writes no tasks. Until it has, this one would run with the old settings.
    const isOutdated =
      stored !== undefined &&
      stored.tasksRevision < stored.revision &&
      !isDeepStrictEqual(stored.config, stored.configOfTasks)
    const isStarted = configs.targetOf(this.#spec.connectorName) === 'STARTED'
    this.isHeld = isStarted && this.#isPaused && isOutdated
    const isPaused = !isStarted || this.isHeld
    this.#isPaused = isPaused
    link.notify('setLogLevel', LOG_LEVELS.find((level) => this.#log.enabled(level)) ?? 'OFF')
    link.notify('setPaused', isPaused)
    this.#driver?.setPaused?.(isPaused)
    const reason = 'The task waits for its new settings from the connector'
    this.#warn('new settings', this.isHeld ? reason : undefined)
  }

  async metrics(): Promise<Sample[]> {
    const ofThread = await within(
      this.#services.world.clock,
      METRICS_MS,
      this.#isolate.link.call('metrics'),
    ).catch(() => [])
    return [...ofThread, ...(this.#driver?.metrics() ?? [])]
  }

  async stop(): Promise<void> {
    const { clock } = this.#services.world
    const { link } = this.#isolate
    const graceMs = this.#services.config.values['task.shutdown.graceful.timeout.ms']
    const finish = async (): Promise<void> => {
      await this.#driving
      await link.call('stop')
    }
    this.#stopping.abort()
    // A sink has half of the time for its last put and flush, before its signal aborts.
    const timer = clock.after(graceMs / 2, () => link.notify('abort'))
    const hasStopped = await within(
      clock,
      graceMs,
      finish(),
      `It was terminated after ${graceMs} ms (task.shutdown.graceful.timeout.ms)`,
    ).then(
      () => true,
      (error: unknown) => {
        if (!this.#hasDied)
          this.#log.warn('The task has not stopped cleanly', { reason: messageOf(error) })
        return false
      },
    )
    timer.cancel()
    link.close(new Error('The task has ended'))
    await Promise.all([this.#isolate.release(hasStopped), this.#driver?.release()])
  }

  #warn(subject: string, message: string | undefined): void {
    if (this.warnings.get(subject) === message) return
    if (message === undefined) this.warnings.delete(subject)
    else {
      this.#log.warn(message)
      this.warnings.set(subject, message)
    }
    this.#events.warned()
  }
}
