import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { PeerSoftware } from '@samsa/protocol'
import type { ClusterState, ControllerState } from './cluster-state.ts'
import { nodeVersions, versionFindings } from './node-versions.ts'

const DIRECTORY = {
  path: '/data',
  error: undefined,
  replicas: [],
  totalBytes: undefined,
  usableBytes: undefined,
}

const broker = (id: number, state: 'up' | 'down') =>
  ({
    id,
    host: 'a',
    port: 1,
    rack: null,
    state,
    directories: state === 'up' ? [DIRECTORY] : [],
  }) as const
const controller = (id: number, state: ControllerState['state']): ControllerState => ({
  id,
  host: 'a',
  port: 1,
  directoryId: '',
  caughtUpAtMs: 0,
  state,
})
const report = (nodeId: number, version: string, voters: PeerSoftware[] = []) => ({
  nodeId,
  clockMs: 0,
  conditions: [],
  version,
  voters,
})

test('each node that responds, or that the active controller hears, has a version', () => {
  const voters = [
    { nodeId: 6, name: 'samsa', version: '0.1.0' },
    { nodeId: 7, name: 'apache-kafka-java', version: '4.4.0' },
    { nodeId: 8, name: 'samsa', version: '0.1.0' },
  ]
  const state: ClusterState = {
    clusterId: '',
    partitions: [],
    brokers: [broker(1, 'up'), broker(2, 'up'), broker(3, 'up'), broker(4, 'down')],
    controllers: [
      controller(5, 'active'),
      controller(6, 'standby'),
      controller(7, 'behind'),
      controller(8, 'down'),
    ],
    reports: [report(1, '0.2.0'), report(2, ''), report(5, '0.2.0', voters)],
  }
  assert.deepEqual(
    Array.from(versionFindings(state), ({ severity, problem }) => `${severity}: ${problem}`),
    [
      'note: The nodes run different versions: Samsa 0.2.0 on 1, 5; Samsa (older) on 2; Apache Kafka on 3, 7; Samsa 0.1.0 on 6.',
    ],
  )
  const ofApache = { ...state, reports: [] }
  assert.deepEqual([...nodeVersions(ofApache).keys()], [1, 2, 3, 5])
  assert.deepEqual([...versionFindings(ofApache)], [])
})
