// What the three connectors have in common.
import type { Admin } from '@samsa/client'
import { ConnectError, warnWhileWaiting } from '@samsa/connect'
import type {
  ConnectorContext,
  PluginContext,
  Properties,
  RunningConnector,
  SourceOffset,
  TaskContext,
} from '@samsa/connect'
import { ensureTopic } from '@samsa/service-kit/topics'
import { messageOf } from '@samsa/stdx'
import { Flow } from './flow.ts'

const RETRY_MS = 5000
const MIN_INTERVAL_MS = 50

export const withoutTasks: RunningConnector = { taskConfigs: () => [] }

export const parseFlow = ({ properties, world, log }: PluginContext): Flow =>
  new Flow(properties, { world, logger: log })

/** Reads `JOB.enabled` and `JOB.interval.seconds`. Undefined if the job is disabled. */
export function intervalMsOf<Job extends string>(
  config: Readonly<Record<`${NoInfer<Job>}.${'enabled' | 'interval.seconds'}`, boolean | number>>,
  job: Job,
): number | undefined {
  const seconds = Number(config[`${job}.interval.seconds`])
  return config[`${job}.enabled`] === true && seconds >= 0
    ? Math.max(seconds * 1000, MIN_INTERVAL_MS)
    : undefined
}

/**
 * Runs `work` now and then every `intervalMs`; without an interval, until it succeeds once. Retries
 * soon after a failure, which a task also shows in its status. Never rejects.
 */
export async function repeat(
  context: PluginContext | TaskContext,
  goal: string,
  intervalMs: number | undefined,
  work: () => Promise<void>,
): Promise<void> {
  const { signal, sleep, log } = context
  const task = 'warning' in context ? context : undefined
  for (let failures = 0; !signal.aborted;) {
    try {
      await (task
        ? warnWhileWaiting(task, `wait to ${goal}`, `a cluster, to ${goal}`, work())
        : work())
      task?.warning(goal, undefined)
      if (intervalMs === undefined) return
      failures = 0
      await sleep(intervalMs)
    } catch (error) {
      const retryInMs = Math.min(RETRY_MS * Math.min(++failures, 12), intervalMs ?? Infinity)
      if (signal.aborted) return
      if (task) task.warning(goal, `Cannot ${goal}: ${messageOf(error)}`)
      else log.warn(`Cannot ${goal}`, { reason: messageOf(error), retryInMs })
      await sleep(retryInMs)
    }
  }
}

/** Deals names to tasks in turn, as a list under one key. */
export class Assignment {
  readonly #context: ConnectorContext
  readonly #key: string
  readonly #isKnown = Promise.withResolvers<void>()
  #names: readonly string[] = []
  #propertiesOf: ((names: readonly string[]) => Properties) | undefined

  constructor(context: ConnectorContext, key: string) {
    this.#context = context
    this.#key = key
  }

  static ofTask({ properties }: PluginContext, key: string): string[] {
    return (properties[key] ?? '')
      .split(',')
      .filter(Boolean)
      .map((name) => name.replaceAll(/%2[5C]/g, decodeURIComponent))
  }

  /**
   * The worker restarts the tasks if their names, or the further properties for these names, have
   * changed.
   */
  update(names: readonly string[], propertiesOf?: (names: readonly string[]) => Properties): void {
    this.#propertiesOf = propertiesOf
    this.#names = names.map((name) => name.replaceAll(/[%,]/g, encodeURIComponent)).toSorted()
    this.#isKnown.resolve()
    this.#context.requestTaskReconfiguration()
  }

  readonly taskConfigs: RunningConnector['taskConfigs'] = async (maxTasks) => {
    // Until the source has been read, an empty list would stop the tasks that are running.
    await this.#isKnown.promise
    const names = this.#names
    return Array.from({ length: Math.min(maxTasks, names.length) }, (_, task) => {
      const own = names.filter((_name, index) => index % maxTasks === task)
      return { [this.#key]: own.join(), 'task.index': String(task), ...this.#propertiesOf?.(own) }
    })
  }
}

/** Creates a compacted topic with one partition, unless it exists. */
export async function createInternalTopic(
  admin: Admin,
  name: string,
  replicationFactor: number,
): Promise<void> {
  await ensureTopic(
    admin.cluster,
    name,
    () => ({ partitions: 1, replicationFactor, configs: { 'cleanup.policy': 'compact' } }),
    (cause) => new ConnectError(`Creating the topic ${name} failed: ${cause.message}`, { cause }),
  )
}

/** Checks a user's change of offsets (KIP-875). `keys` are those of a source partition. */
export function checkOffsets(
  offsets: readonly SourceOffset[],
  keys: readonly string[],
  maxOffset: number,
): void {
  const isUpTo = (value: unknown, max: number): boolean =>
    (typeof value === 'bigint' || Number.isInteger(value)) &&
    Number(value) >= 0 &&
    Number(value) <= max
  for (const { partition, offset } of offsets) {
    if (offset === null) continue
    const invalid = keys.find((key) =>
      key === 'partition'
        ? !isUpTo(partition?.[key], 2 ** 31 - 1)
        : typeof partition?.[key] !== 'string',
    )
    if (invalid !== undefined)
      throw new ConnectError(
        `A source partition needs ${invalid === 'partition' ? 'a partition number' : 'a string'} under the key '${invalid}'`,
      )
    if (!isUpTo(offset['offset'], maxOffset))
      throw new ConnectError(
        `A source offset needs an integer from 0 to ${maxOffset} under the key 'offset'`,
      )
  }
}
