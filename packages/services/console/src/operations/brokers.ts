import { configResourceKey } from '@samsa/client'
import type { QuorumReplica } from '@samsa/client'
import {
  RESPONSE_TIMEOUT_MS,
  describeBrokers,
  nodeVersions,
  readClusterState,
} from '@samsa/operations'
import type { BrokerState } from '@samsa/operations'
import { compareText, redactConfig, sum } from '@samsa/stdx'
import * as v from 'valibot'
import type { Broker, Config, ConfigTarget, QuorumMember } from '../api/api.ts'
import { isSetOn } from '../api/config-source.ts'
import { ifAvailable } from '../server/failure.ts'
import { requireOnCluster, untilVisible, visibleTopics } from './lookups.ts'
import { fields, int32, name, nothing, optional } from './operation.ts'
import type { Call, Operations } from './operation.ts'
import { scrape } from './scrape.ts'

const target = { type: v.picklist(['TOPIC', 'BROKER', 'GROUP']), name: v.string() }

export const brokerOperations: Operations<
  'brokers' | 'directories' | 'moveToDirectory' | 'quorum' | 'configs' | 'alterConfigs' | 'metrics'
> = {
  brokers: {
    summary: 'Lists the brokers',
    kind: 'read',
    input: nothing,
    run: readBrokers,
  },
  directories: {
    summary: 'Lists the log directories of a broker',
    kind: 'read',
    input: fields({ broker: int32 }),
    async run({ admin }, { broker }) {
      const directories = (
        await admin.describeLogDirs([broker], { timeoutMs: RESPONSE_TIMEOUT_MS })
      ).one(broker)
      return directories.map(
        ({ path, error, replicas, totalBytes = null, usableBytes = null }) => ({
          path,
          error: error?.message ?? null,
          totalBytes,
          usableBytes,
          replicas,
        }),
      )
    },
  },
  moveToDirectory: {
    summary: 'Moves a replica to another log directory',
    kind: 'change',
    input: fields({ broker: int32, topic: name, partition: int32, path: name }),
    run: async ({ admin }, { broker, ...move }) =>
      void (await admin.alterReplicaLogDirs([{ ...move, brokerId: broker }])).all(),
  },
  quorum: {
    summary: 'Describes the metadata quorum',
    kind: 'read',
    input: nothing,
    async run({ admin }) {
      const { leaderId, leaderEpoch, highWatermark, voters, observers } =
        await admin.describeMetadataQuorum({ timeoutMs: RESPONSE_TIMEOUT_MS })
      const toMember = (replica: QuorumReplica): QuorumMember => ({
        id: replica.replicaId,
        role: observers.includes(replica)
          ? 'observer'
          : replica.replicaId === leaderId
            ? 'leader'
            : 'follower',
        logEndOffset: replica.logEndOffset,
        lag: Math.max(0, highWatermark - replica.logEndOffset),
        lastFetchMs: replica.lastFetchTimestampMs ?? null,
        lastCaughtUpMs: replica.lastCaughtUpTimestampMs ?? null,
      })
      return {
        leaderId,
        leaderEpoch,
        highWatermark,
        members: [...voters, ...observers].map(toMember),
      }
    },
  },
  configs: {
    summary: 'Returns the configuration of a topic, broker or group',
    kind: 'read',
    input: fields(target),
    run: fetchConfigs,
  },
  alterConfigs: {
    summary: 'Changes a configuration. Null restores the default',
    kind: 'change',
    input: fields({ ...target, changes: v.record(name, v.nullable(v.string())) }),
    audited: (input) => ({ ...input, changes: redactConfig(input.changes) }),
    async run(call, { changes, ...resource }) {
      if (resource.type === 'TOPIC') call.site.audit.protect(resource.name)
      const configs = Object.entries(changes).map(
        ([key, value]) =>
          ({ name: key, value, operation: value === null ? 'DELETE' : 'SET' }) as const,
      )
      ;(await call.admin.incrementalAlterConfigs([{ ...resource, configs }])).all()
      const isStale = ({ name: key, value, source, isSensitive }: Config): boolean =>
        changes[key] === null
          ? isSetOn(resource, { source })
          : key in changes && !isSensitive && changes[key] !== value
      await untilVisible(call, async () => !(await fetchConfigs(call, resource)).some(isStale))
    },
  },
  metrics: {
    summary: 'Returns samples of the configured Prometheus endpoints',
    kind: 'read',
    input: fields({ text: optional(v.string()) }),
    async run(call, { text = '' }) {
      await requireOnCluster(call, 'DESCRIBE')
      const matches = (line: string): boolean => line.toLowerCase().includes(text.toLowerCase())
      const urls = call.site.cluster.metricsUrls ?? []
      return (await Promise.all(urls.map((url) => scrape(call, url, matches)))).flat()
    },
  },
}

export async function fetchConfigs({ admin }: Call, resource: ConfigTarget): Promise<Config[]> {
  const outcomes = await admin.describeConfigs([resource], {
    includeSynonyms: true,
    includeDocumentation: true,
  })
  return outcomes.one(configResourceKey(resource)).sort((a, b) => compareText(a.name, b.name))
}

async function readBrokers(call: Call): Promise<Broker[]> {
  const state = await ifAvailable(readClusterState(call.admin))
  const { brokers, partitions } = state ?? (await unverifiedBrokers(call))
  const activeId = state?.controllers?.find((controller) => controller.state === 'active')?.id
  const versions = state && nodeVersions(state)
  const allReplicas = sum(partitions.map(({ replicas }) => replicas.length))
  const skew = (own: number, all: number): number =>
    all === 0 ? 0 : (own * brokers.length) / all - 1
  return brokers.map(({ id, host, port, rack, state: brokerState, directories }) => {
    const stored = directories.flatMap((directory) => directory.replicas)
    const leaders = partitions.filter(({ leaderId }) => leaderId === id).length
    const replicas = partitions.filter((partition) => partition.replicas.includes(id)).length
    return {
      id,
      host,
      port,
      rack,
      state: brokerState,
      version: versions?.get(id) ?? null,
      isActiveController: id === activeId,
      leaders,
      replicas,
      inSyncReplicas: partitions.filter(({ isr }) => isr.includes(id)).length,
      leaderSkew: skew(leaders, partitions.length),
      replicaSkew: skew(replicas, allReplicas),
      sizeBytes: directories.length === 0 ? null : sum(stored.map(({ sizeBytes }) => sizeBytes)),
    }
  })
}

/** For a user who may not ask the quorum: the metadata of any broker. */
async function unverifiedBrokers(call: Call) {
  const { nodes } = await describeBrokers(call.admin)
  return {
    brokers: nodes.map((node): BrokerState => ({
      ...node,
      state: node.isFenced === true ? 'down' : 'unknown',
      directories: [],
    })),
    partitions: (await visibleTopics(call)).flatMap((topic) => topic.partitions),
  }
}
