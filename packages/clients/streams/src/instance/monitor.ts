import type { Metric } from '@samsa/client'
import { messageOf } from '@samsa/stdx'
import { REPORTS_TOPIC } from '@samsa/stdx/inventory'

import { Rates } from '../metrics/rates.ts'
import type { Application } from '../runtime/application.ts'
import type { ThreadMetadata } from '../runtime/events.ts'
import { repeat } from '../runtime/housekeeping.ts'
import { ThreadClients, isTransient } from '../runtime/thread-clients.ts'
import { renumberedState } from './renumbered-state.ts'
import { Reporter } from './reports.ts'
import type { StreamsState } from './streams-state.ts'

interface Observed {
  state(): StreamsState
  threads(): ThreadMetadata[]
  /** Without rates. */
  metrics(): Metric[]
}

/**
 * Samples the rates of an instance, publishes its reports, and warns of state that it has left
 * behind. None of this can stop the instance.
 */
export class Monitor {
  readonly #app: Application
  readonly #observed: Observed
  readonly #clients: ThreadClients
  readonly #rates: Rates
  readonly #reporter: Reporter

  /** Throws a ConfigError if the settings that all clients share are invalid. */
  constructor(app: Application, observed: Observed) {
    this.#app = app
    this.#observed = observed
    this.#clients = new ThreadClients(app, app.instanceId, 'monitor')
    this.#rates = new Rates(app.world.clock.monotonicMs())
    this.#reporter = new Reporter(app, this.#clients)
  }

  start(): void {
    const {
      config,
      logger,
      world: { clock },
    } = this.#app
    const { signal } = this.#clients
    const ignore = (error: unknown): void =>
      logger.debug('Monitoring has failed', { error: messageOf(error) })
    this.#warnOfRenumberedState().catch(ignore)
    void repeat(
      clock,
      config.metricsSampleWindowMs,
      signal,
      () => this.#rates.sample(this.#observed.metrics(), clock.monotonicMs()),
      ignore,
    )
    let isReporting = config.topologyDescriptionPushEnabled
    const report = async (): Promise<void> => {
      if (isReporting)
        await this.#reporter.publish(
          this.#observed.state(),
          this.#observed.threads(),
          this.metrics(),
        )
    }
    void repeat(clock, config.topologyReportIntervalMs, signal, report, (error) => {
      if (isTransient(error)) return ignore(error)
      isReporting = false
      logger.warn(
        'Cannot report the topology. Allow the topic, or set topology.description.push.enabled to false',
        {
          topic: REPORTS_TOPIC,
          error: error.message,
        },
      )
    })
  }

  metrics(): Metric[] {
    const metrics = this.#observed.metrics()
    return [...metrics, ...this.#rates.of(metrics, this.#app.world.clock.monotonicMs())]
  }

  async stop(): Promise<void> {
    this.#clients.abort()
    await this.#reporter.close()
    await this.#clients.close()
  }

  async #warnOfRenumberedState(): Promise<void> {
    const { plan, config, logger } = this.#app
    const { admin, signal } = this.#clients
    const topics = await this.#clients.persist(
      'list the topics',
      async () => await admin.listTopics({ signal }),
    )
    for (const found of renumberedState(
      plan,
      config.applicationId,
      topics.map((topic) => topic.name),
    )) {
      logger.warn(
        'State exists under a name that this topology does not use: a change of the code has renumbered its stores. To keep the state, give the store its former name. Otherwise delete the topic',
        {
          ...found,
          formerName: found.unused.slice(config.applicationId.length + 1, -'-changelog'.length),
        },
      )
    }
  }
}
