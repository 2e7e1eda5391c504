import type { RawConfig } from '../config/worker-config.ts'
import { parseTaskName, workId } from '../group/work.ts'
import type { WorkId } from '../group/work.ts'
import { isTextMap } from './json.ts'
import type { JsonObject } from './json.ts'
import type { Entry } from './state-log.ts'

const TARGET_STATES = ['STARTED', 'PAUSED', 'STOPPED'] as const
const KEY =
  /^(connector|task|commit|target-state|tasks-fencing|restart-connector|logger-cluster|session|abandoned-slot|java)-(.*)$/s

export type TargetState = (typeof TARGET_STATES)[number]

export interface StoredConnector {
  readonly config: RawConfig
  /** The offset of the record with `config`. */
  readonly revision: number
  readonly tasks: readonly RawConfig[]
  /** The offset of the record that committed `tasks`. */
  readonly tasksRevision: number
  /** What `config` was when `tasks` were committed. */
  readonly configOfTasks?: RawConfig
}

export interface RestartRequest {
  readonly connector: string
  readonly includeTasks: boolean
  readonly onlyFailed: boolean
}

export interface SessionKey {
  readonly key: Buffer
  readonly algorithm: string
  readonly createdAtMs: number
}

/** A replication slot whose connector is deleted, or has another slot. */
export interface AbandonedSlot {
  /** The keys that lead to it, without secrets. */
  readonly properties: RawConfig
  /** The size of its log when it was abandoned, and that time. */
  readonly retainedBytes?: number | undefined
  readonly measuredAtMs?: number | undefined
}

export interface ConfigListener {
  changed(): void
  usesJava(): void
  restart(request: RestartRequest): void
  logLevel(logger: string, level: string): void
}

/** The records of the config topic, in Apache Connect's format. */
export const configEntries = {
  connector: (name: string, properties: RawConfig): Entry[] => [
    [`connector-${name}`, { properties }],
  ],
  /** Unlike Apache Connect 4.4, it also removes the tasks, which have the connector's secrets. */
  removal: (name: string, taskCount: number): Entry[] => [
    [`connector-${name}`, null],
    [`target-state-${name}`, null],
    ...Array.from({ length: taskCount }, (_, task): Entry => [`task-${name}-${task}`, null]),
  ],
  tasks: (name: string, tasks: readonly RawConfig[]): Entry[] => [
    ...tasks.map((properties, task): Entry => [`task-${name}-${task}`, { properties }]),
    [`commit-${name}`, { tasks: tasks.length }],
  ],
  /** Workers before KIP-875 only read `state`. */
  target: (name: string, state: TargetState): Entry[] => [
    [`target-state-${name}`, { state: state === 'STOPPED' ? 'PAUSED' : state, 'state.v2': state }],
  ],
  fenced: (name: string, taskCount: number): Entry[] => [
    [`tasks-fencing-${name}`, { 'task-count': taskCount }],
  ],
  restart: ({ connector, includeTasks, onlyFailed }: RestartRequest): Entry[] => [
    [
      `restart-connector-${connector}`,
      { 'include-tasks': includeTasks, 'only-failed': onlyFailed },
    ],
  ],
  /** Samsa's own. Apache Connect logs such a record and skips it. */
  abandonedSlot: (id: string, slot: AbandonedSlot | null): Entry[] => [
    [`abandoned-slot-${id}`, slot && { ...slot }],
  ],
  /** Samsa's own, too: this worker has Java plugins (ADR 0074). */
  javaWorker: (workerId: string): Entry[] => [['java-worker', { workerId }]],
  /** No connector has an empty name, so this changes nothing. */
  nothing: (): Entry[] => [['target-state-', null]],
  logLevel: (logger: string, level: string): Entry[] => [[`logger-cluster-${logger}`, { level }]],
  sessionKey: ({ key, algorithm, createdAtMs }: SessionKey): Entry[] => [
    ['session-key', { key: key.toString('base64'), algorithm, 'creation-timestamp': createdAtMs }],
  ],
}

/** What the config topic says should run. */
export class ConfigState {
  readonly connectors = new Map<string, StoredConnector>()
  /**
   * By connector: how many tasks may have producers, and the offset of the record that says so
   * (KIP-618).
   */
  readonly fencings = new Map<string, { readonly taskCount: number; readonly offset: number }>()
  /** By the id of the slot. */
  readonly abandonedSlots = new Map<string, AbandonedSlot>()
  /** By connector: the number of tasks with a record in the topic, also former ones. */
  readonly taskRecordCounts = new Map<string, number>()
  readonly #targets = new Map<string, TargetState>()
  readonly #uncommitted = new Map<string, Map<number, RawConfig>>()
  /** The last worker that has found Java plugins; undefined if none ever has. */
  javaWorker: string | undefined
  sessionKey: SessionKey | undefined
  previousSessionKey: SessionKey | undefined
  /** The offset after the last applied record; -1 before the first. */
  offset = -1
  /** Changes when the workers have to rebalance. */
  workRevision = 0
  /** Set after the topic was read, so that old requests are not repeated. */
  listener: ConfigListener | undefined

  targetOf(name: string): TargetState {
    return this.#targets.get(name) ?? 'STARTED'
  }

  /** All connectors and tasks. */
  work(): Set<WorkId> {
    return new Set(
      [...this.connectors].flatMap(([name, { tasks }]) => [
        workId(name),
        ...tasks.map((_, task) => workId(name, task)),
      ]),
    )
  }

  readonly apply = (entry: Entry, offset: number): void => {
    this.offset = offset + 1
    this.applyAgain(entry, offset)
  }

  /** Passes a record that changes nothing. */
  skip(offset: number): void {
    this.offset = offset + 1
    this.listener?.changed()
  }

  /** For an earlier record, which could not be decrypted at its time. */
  applyAgain([key, value]: Entry, offset: number): void {
    const [, kind, name = ''] = KEY.exec(key) ?? []
    if (kind === undefined) throw new TypeError(`the key ${key} is not known`)
    if (value !== null) this.#put(kind, name, value, offset)
    else if (kind === 'abandoned-slot') this.abandonedSlots.delete(name)
    else if (kind === 'task') this.taskRecordCounts.delete(parseTaskName(name).connector)
    else if (kind === 'target-state') this.#targets.delete(name)
    else if (kind === 'connector' && this.connectors.delete(name)) {
      this.#uncommitted.delete(name)
      this.workRevision++
    }
    this.listener?.changed()
  }

  #put(kind: string, name: string, value: JsonObject, offset: number): void {
    switch (kind) {
      case 'connector': {
        const before = this.connectors.get(name)
        this.connectors.set(name, {
          tasks: [],
          tasksRevision: -1,
          ...before,
          config: propertiesOf(value),
          revision: offset,
        })
        if (before === undefined) this.workRevision++
        break
      }
      case 'task': {
        const { connector, task } = parseTaskName(name)
        const count = Math.max(task + 1, this.taskRecordCounts.get(connector) ?? 0)
        this.taskRecordCounts.set(connector, count)
        this.#uncommitted.set(
          connector,
          (this.#uncommitted.get(connector) ?? new Map<number, RawConfig>()).set(
            task,
            propertiesOf(value),
          ),
        )
        break
      }
      case 'commit':
        this.#commit(name, countAt(value, 'tasks'), offset)
        break
      case 'target-state': {
        const state = TARGET_STATES.find(
          (targetState) => targetState === (value['state.v2'] ?? value['state']),
        )
        if (state === undefined) throw new TypeError('the target state is not known')
        this.#targets.set(name, state)
        break
      }
      case 'tasks-fencing':
        this.fencings.set(name, { taskCount: countAt(value, 'task-count'), offset })
        break
      case 'restart-connector':
        this.listener?.restart({
          connector: name,
          includeTasks: value['include-tasks'] === true,
          onlyFailed: value['only-failed'] === true,
        })
        break
      case 'abandoned-slot':
        this.abandonedSlots.set(name, { ...value, properties: propertiesOf(value) })
        break
      case 'java':
        this.javaWorker = String(value['workerId'])
        this.listener?.usesJava()
        break
      case 'logger-cluster':
        this.listener?.logLevel(name, String(value['level']))
        break
      case 'session': {
        const { key, algorithm } = value
        if (typeof key !== 'string' || typeof algorithm !== 'string')
          throw new TypeError('the session key is incomplete')
        this.previousSessionKey = this.sessionKey
        this.sessionKey = {
          key: Buffer.from(key, 'base64'),
          algorithm,
          createdAtMs: countAt(value, 'creation-timestamp'),
        }
      }
    }
  }

  /**
   * Compaction can leave a commit without all of its tasks. The connector then has none until it
   * writes them again.
   */
  #commit(name: string, count: number, offset: number): void {
    const written = [...(this.#uncommitted.get(name) ?? [])]
      .filter(([task]) => task < count)
      .sort(([a], [b]) => a - b)
    const connector = this.connectors.get(name)
    this.#uncommitted.delete(name)
    if (connector === undefined) return
    this.connectors.set(name, {
      ...connector,
      tasks: written.length === count ? written.map(([, config]) => config) : [],
      tasksRevision: offset,
      configOfTasks: connector.config,
    })
    this.workRevision++
  }
}

function propertiesOf({ properties }: JsonObject): RawConfig {
  if (!isTextMap(properties)) throw new TypeError('the properties are not a map of strings')
  return properties
}

function countAt(value: JsonObject, field: string): number {
  const count = value[field]
  if (typeof count !== 'number' || !Number.isInteger(count) || count < 0)
    throw new TypeError(`${field} is not a natural number`)
  return count
}
