import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BrokerHeartbeatRequest } from '@samsa/protocol'
import { Cluster, context } from '../../test/cluster.ts'
import { filled } from '../../test/messages.ts'
import { ResourceType } from '../image/keys.ts'
import { configRecord } from '../records/make-record.ts'
import { uuidOf } from '../testing/scripted-controller.ts'

/** Four brokers, and the topic `t` with one partition. */
function clusterWith(...replicas: number[]): Cluster {
  const cluster = new Cluster().begin().addBrokers([1, 2, 3, 4])
  cluster.create('t', replicas)
  return cluster
}

/** Sends a heartbeat, and returns the leader and the ISR. */
function report(cluster: Cluster, brokerId: number, disk: 'fast' | 'slow' | 'hung'): string {
  const own = [uuidOf(1000 + brokerId)]
  const request = {
    ...filled(BrokerHeartbeatRequest, {
      brokerId,
      brokerEpoch: cluster.epochOf(brokerId),
      currentMetadataOffset: cluster.log.length - 1,
    }),
    slowLogDirs: disk === 'fast' ? [] : own,
    hungLogDirs: disk === 'hung' ? own : [],
  }
  cluster.apply(cluster.controller.brokerHeartbeat(context, request))
  const partition = cluster.partitionOf('t')
  return `${partition?.leader} of ${partition?.isr.join()}`
}

test('a leader moves from a slow disk to a sound one, and back when its own has recovered', () => {
  const cluster = clusterWith(1, 2, 3)
  assert.equal(report(cluster, 2, 'slow'), '1 of 1,2,3')
  assert.equal(report(cluster, 1, 'slow'), '3 of 1,2,3')
  assert.equal(report(cluster, 1, 'slow'), '3 of 1,2,3')
  assert.equal(report(cluster, 1, 'fast'), '1 of 1,2,3')
})

test('no leader moves if most brokers are slow, or if no replica is sound', () => {
  const mostlySlow = clusterWith(1, 2, 3)
  for (const brokerId of [3, 4]) report(mostlySlow, brokerId, 'slow')
  assert.equal(report(mostlySlow, 1, 'slow'), '1 of 1,2,3')
  const allSlow = clusterWith(1, 2)
  report(allSlow, 2, 'slow')
  assert.equal(report(allSlow, 1, 'hung'), '1 of 1,2')
})

test('a leader returns only to the preferred replica', () => {
  const cluster = clusterWith(1, 2, 3)
  assert.equal(report(cluster, 1, 'slow'), '2 of 1,2,3')
  assert.equal(report(cluster, 2, 'slow'), '3 of 1,2,3')
  assert.equal(report(cluster, 2, 'fast'), '3 of 1,2,3')
})

test('a replica on a hung disk leaves the ISR, down to min.insync.replicas', () => {
  const cluster = clusterWith(1, 2, 3)
  const topic = { type: ResourceType.TOPIC, name: 't' }
  cluster.replay([configRecord(topic, 'min.insync.replicas', '2')])
  assert.equal(report(cluster, 3, 'hung'), '1 of 1,2')
  assert.equal(report(cluster, 1, 'hung'), '2 of 1,2')
})
