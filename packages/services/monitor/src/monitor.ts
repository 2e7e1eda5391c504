import { Cluster } from '@samsa/client'
import type { ClusterOptions } from '@samsa/client'
import { RecordCounter } from '@samsa/operations'
import type { Logger, Timer } from '@samsa/ports'
import { exponentialDelayMs, messageOf, present, sumOf } from '@samsa/stdx'
import { AlertHistory } from './alerts/alert-history.ts'
import { AlertStore } from './alerts/alert-store.ts'
import { AssumedOffsets } from './alerts/assumed-offsets.ts'
import { createChannels } from './alerts/channels.ts'
import { Incidents } from './alerts/incidents.ts'
import { Notifier } from './alerts/notifier.ts'
import { Silences } from './alerts/silences.ts'
import { GroupWatch } from './collect/group-watch.ts'
import { topicFlows } from './collect/topic-flows.ts'
import { TopicWatch } from './collect/topic-watch.ts'
import { LagHistory } from './lag/lag-history.ts'
import { RateHistory } from './lag/rate-history.ts'
import type { WatchedGroup } from './lag/watched-group.ts'
import type {
  Alert,
  GroupLag,
  GroupSummary,
  LagReports,
  LagSample,
  NewSilence,
  RateSample,
  Silence,
  TopicFlow,
} from './reports.ts'
import { completeSettings } from './settings.ts'
import type { MonitorConfig, Settings } from './settings.ts'

export interface MonitorOptions {
  /** `clusterOptionsOf` of the client makes these from a properties file. */
  readonly cluster: ClusterOptions
  /** The keys of docs/reference/monitor-config.md, in camel case. */
  readonly config?: MonitorConfig | undefined
  readonly logger?: Pick<Logger, 'info' | 'warn'> | undefined
}

/** The state of a monitor, for its HTTP API. */
export interface Watched {
  readonly cluster: Cluster
  readonly settings: Settings
  readonly topics: TopicWatch
  readonly groups: ReadonlyMap<string, WatchedGroup>
  /** When the last round that has reached the cluster began. */
  updatedAtMs: number | undefined
}

/** The next round tries again, so a request need not. */
const CONNECTION = {
  clientId: 'samsa-monitor',
  apiTimeoutMs: 5000,
  requestTimeoutMs: 10_000,
  retries: 2,
}

/** Watches the groups of one cluster in rounds, from its construction until `close`. */
export class Monitor implements LagReports, AsyncDisposable {
  readonly ready: Promise<void>
  /** Not a stable API. */
  readonly watched: Watched
  problem: string | undefined
  isLoaded = false
  readonly #logger: MonitorOptions['logger']
  readonly #groups: GroupWatch
  readonly #counter: RecordCounter
  readonly #history: LagHistory
  readonly #produced: RateHistory
  readonly #consumed: RateHistory
  readonly #store: AlertStore
  readonly #assumedOffsets: AssumedOffsets | undefined
  readonly #alertHistory: AlertHistory | undefined
  readonly #silences: Silences
  readonly #incidents: Incidents
  readonly #notifiers: readonly Notifier[]
  #running = Promise.resolve()
  #next: Promise<void> | undefined
  #timer: Timer | undefined
  #earlyRounds = 0

  /** Throws a ConfigError. An unreachable cluster is reported in `problem`. */
  constructor({ cluster: options, config = {}, logger }: MonitorOptions) {
    const settings = completeSettings(config)
    const cluster = new Cluster({ ...options, ...CONNECTION })
    const topics = new TopicWatch(cluster, settings.windowSize)
    this.#logger = logger
    this.#groups = new GroupWatch(cluster, topics, settings)
    // Thousands of groups can stand before a marker, and must be counted before their alerts open.
    this.#counter = new RecordCounter(cluster, { fetches: 2000 })
    this.#history = new LagHistory(settings.historyMs)
    this.#produced = new RateHistory(settings.historyMs)
    this.#consumed = new RateHistory(settings.historyMs)
    this.#store = new AlertStore(cluster, topics, settings.stateTopic)
    if (settings.alertHistoryEnable) this.#alertHistory = new AlertHistory(this.#store, logger)
    this.#silences = new Silences(cluster.world, this.#store)
    this.#incidents = new Incidents(settings, (groupId) => this.#groups.byId.get(groupId)?.lostAtMs)
    const parts = {
      incidents: this.#incidents,
      silences: this.#silences,
      store: this.#store,
      repeatMs: settings.alertRepeatMs,
    }
    this.#notifiers = createChannels(cluster.world, settings).map(
      (channel) => new Notifier(channel, parts),
    )
    if (settings.alertHistoryEnable || this.#notifiers.length > 0)
      this.#assumedOffsets = new AssumedOffsets(this.#store, topics, this.#groups.byId)
    this.watched = { cluster, settings, topics, groups: this.#groups.byId, updatedAtMs: undefined }
    this.ready = this.refresh()
  }

  /** All calls during a round share the next one. */
  refresh(): Promise<void> {
    return (this.#next ??= this.#running.then(() => {
      this.#next = undefined
      return (this.#running = this.#round())
    }))
  }

  groups(): GroupSummary[] {
    return Array.from(this.#groups.byId.values(), (group) => group.summary())
  }

  group(groupId: string): GroupLag | undefined {
    return this.#groups.byId.get(groupId)?.report()
  }

  history(groupId: string): LagSample[] {
    return this.#history.of(groupId)
  }

  producedHistory(topics: readonly string[]): RateSample[] {
    return this.#produced.total(topics)
  }

  consumedHistory(groupId: string): RateSample[] {
    return this.#consumed.total([groupId])
  }

  alerts(): Alert[] {
    const { open, recovered } = this.#incidents
    const earlier =
      this.#alertHistory?.stored.filter(({ recoveredAtMs }) => recoveredAtMs !== null) ?? []
    const all = [...earlier, ...open.values(), ...recovered]
    return [...new Map(all.map((incident) => [incident.id, incident])).values()]
      .map((incident) => ({ ...incident, isSilenced: this.#silences.covers(incident.groupId) }))
      .sort((a, b) => b.startedAtMs - a.startedAtMs)
  }

  silences(): Silence[] {
    return this.#silences.active()
  }

  silence(silence: NewSilence): Promise<Silence> {
    return this.#silences.add(silence)
  }

  unsilence(id: string): Promise<boolean> {
    return this.#silences.remove(id)
  }

  flows(names?: readonly string[]): Promise<TopicFlow[]> {
    const { cluster, topics, groups } = this.watched
    return topicFlows(cluster, topics, [...groups.values()], names ?? topics.names)
  }

  async close(): Promise<void> {
    this.#timer?.cancel()
    await this.watched.cluster.close()
    await this.#running
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }

  async #round(): Promise<void> {
    const { cluster, settings } = this.watched
    const { clock } = cluster.world
    this.#timer?.cancel()
    const errors: unknown[] = []
    await this.#update(clock.nowMs(), (error) => errors.push(error)).catch((error: unknown) =>
      errors.unshift(error),
    )
    if (cluster.isClosed) return
    const problem =
      errors.length > 0
        ? messageOf(errors[0])
        : this.#notifiers.find((notifier) => notifier.problem)?.problem
    if (problem !== undefined && this.problem === undefined)
      this.#logger?.warn('The lag monitor has a problem', { reason: problem })
    if (problem === undefined && this.problem !== undefined)
      this.#logger?.info('The lag monitor works again')
    this.problem = problem
    const { intervalMs } = settings
    const delayMs = this.isLoaded
      ? intervalMs
      : exponentialDelayMs(this.#earlyRounds++, { firstMs: 1000, largestMs: intervalMs })
    this.#timer = clock.after(delayMs, () => void this.refresh())
  }

  /**
   * Without the cluster it rejects before it evaluates anything, or all groups would seem to have
   * stopped.
   */
  async #update(nowMs: number, failed: (error: unknown) => void): Promise<void> {
    await this.watched.topics.updateMetadata()
    await this.#groups.update(nowMs, failed)
    await this.#store.catchUp().catch(failed)
    const groups = [...this.#groups.byId.values()]
    this.#assumedOffsets?.restore(nowMs)
    for (const group of groups) group.expectCommits(nowMs)
    const positions = groups.flatMap((group) => group.allPositions())
    const readable = positions.filter(({ source }) => source.leaderId >= 0 && !source.isDeleted)
    await this.#counter.update(readable.map(({ unreadRange }) => unreadRange))
    if (this.watched.cluster.isClosed) return

    for (const position of positions) position.unread = this.#counter.count(position.unreadRange)
    for (const group of groups) group.evaluate(nowMs)
    this.watched.updatedAtMs = nowMs
    this.isLoaded = this.#groups.isLoaded
    const summaries = this.groups()
    this.#addToHistories(nowMs, summaries)
    const sent = [
      ...(this.#alertHistory?.stored.filter(({ recoveredAtMs }) => recoveredAtMs === null) ?? []),
      ...this.#notifiers.flatMap((notifier) => notifier.sent),
    ]
    this.#incidents.update(
      nowMs,
      summaries,
      (groupId) => present(this.group(groupId), 'the group is watched'),
      sent,
      this.isLoaded,
    )
    // A slow receiver must not delay the next round.
    for (const notifier of this.#notifiers) void notifier.notify(nowMs)
    void this.#alertHistory?.save(this.#incidents)
    void this.#assumedOffsets?.save(this.#incidents)
  }

  #addToHistories(nowMs: number, groups: readonly GroupSummary[]): void {
    const { topics } = this.watched
    const rateOf = (topic: string): number =>
      sumOf(topics.partitionsOf(topic), ({ produced }) => produced.perSecond)
    this.#history.add(nowMs, groups)
    this.#produced.add(nowMs, new Map(topics.names.map((topic) => [topic, rateOf(topic)])))
    this.#consumed.add(
      nowMs,
      new Map(groups.map((group) => [group.groupId, group.consumedPerSecond])),
    )
  }
}
