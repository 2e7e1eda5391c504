import assert from 'node:assert/strict'
import {
  decodeMessage,
  encodeMessage,
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
} from '@samsa/protocol'
import type { Input, Message, MessageSchema } from '@samsa/protocol'
import { present } from '@samsa/stdx'
import { defaultGroupSettings } from '../src/group-settings.ts'
import type { StreamsGroupConfig } from '../src/group-settings.ts'
import type { StreamsHeartbeatResult } from '../src/index.ts'
import { StreamsGroup } from '../src/streams/streams-group.ts'
import { NO_TASKS, taskLists, toTasks } from '../src/streams/tasks.ts'
import { ScriptedHost } from './scripted-host.ts'

export type Fields = Input<typeof StreamsGroupHeartbeatRequest>

/** Reads `in`, and counts after a repartition. */
export const COUNTING = {
  subtopologies: [
    { subtopologyId: '0', sourceTopics: ['in'], repartitionSinkTopics: ['by-key'] },
    {
      subtopologyId: '1',
      repartitionSourceTopics: [{ name: 'by-key' }],
      stateChangelogTopics: [{ name: 'changelog' }],
    },
  ],
}

/** A member of the streams group `app` that does at once what each response says. */
export class StreamsClient {
  epoch = 0
  tasks = NO_TASKS
  readonly fields: Fields
  readonly #host: ScriptedHost

  constructor(host: ScriptedHost, memberId: string, fields: Fields = {}) {
    this.#host = host
    this.fields = {
      groupId: 'app',
      memberId,
      processId: memberId,
      rebalanceTimeoutMs: 10_000,
      ...fields,
    }
  }

  /** Sends a heartbeat and ignores its response. */
  send(fields: Fields = {}): StreamsHeartbeatResult {
    const host = this.#host
    const state = {
      memberEpoch: this.epoch,
      topology: this.epoch === 0 ? COUNTING : null,
      ...taskLists(this.tasks),
    }
    const request = complete(StreamsGroupHeartbeatRequest, { ...this.fields, ...state, ...fields })
    const results: StreamsHeartbeatResult[] = []
    const heartbeat = {
      apiVersion: 1,
      request,
      clientId: 'client',
      clientHost: '/host',
      to: results.push.bind(results),
    }
    host.perform(host.shard.heartbeatOfStreamsMember(host.nowMs, heartbeat))
    return present(results[0], 'the heartbeat gets a response')
  }

  beat(fields: Fields = {}): StreamsHeartbeatResult {
    const result = this.send(fields)
    const { memberEpoch, activeTasks, standbyTasks, warmupTasks } = complete(
      StreamsGroupHeartbeatResponse,
      result,
    )
    this.epoch = Math.max(memberEpoch, 0)
    if (this.epoch === 0) this.tasks = NO_TASKS
    else if (activeTasks && standbyTasks && warmupTasks)
      this.tasks = toTasks({ activeTasks, standbyTasks, warmupTasks })
    return result
  }
}

/** A coordinator without delays, with the topics of `COUNTING`. */
export function hostWith(config: Partial<StreamsGroupConfig> = {}, partitions = 2): ScriptedHost {
  const { streams } = defaultGroupSettings
  const own = {
    ...streams.configOf(''),
    initialRebalanceDelayMs: 0,
    assignmentIntervalMs: 0,
    ...config,
  }
  const host = new ScriptedHost({
    ...defaultGroupSettings,
    streams: { ...streams, maxSize: 6, keepsDescriptions: true, configOf: () => own },
  })
  for (const topic of ['in', 'by-key', 'changelog']) host.setTopic(topic, partitions)
  return host
}

export function buildGroup({ shard }: Pick<ScriptedHost, 'shard'>): StreamsGroup {
  const group = shard.group('app')
  assert.ok(group instanceof StreamsGroup)
  return group
}

export function settle(...clients: StreamsClient[]): void {
  for (let round = 0; round < 6; round++) for (const client of clients) client.beat()
}

/** Adds the defaults of the fields that are left out. */
export function complete<Schema extends MessageSchema>(
  schema: Schema,
  body: Input<Schema>,
  version = 1,
): Message<Schema> {
  return decodeMessage(schema, version, Buffer.concat(encodeMessage(schema, version, body)), 0)
}
