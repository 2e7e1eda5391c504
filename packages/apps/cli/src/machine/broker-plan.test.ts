import assert from 'node:assert/strict'
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { BrokerConfig } from '@samsa/config'
import { present } from '@samsa/stdx'
import { needsFormatting, strandedData } from './broker-directories.ts'
import { planBrokers } from './broker-plan.ts'

const FIRST = {
  'broker.processes': '3',
  'process.roles': 'broker,controller',
  'node.id': '2',
  listeners: 'CLIENTS://[::1]:9092,CONTROLLER://:9093,NODES://:10092',
  'advertised.listeners': 'CLIENTS://kafka2:19092,NODES://kafka2:10092,CONTROLLER://kafka2:9093',
  'listener.security.protocol.map': 'CLIENTS:SASL_SSL,NODES:SSL,CONTROLLER:SSL',
  'inter.broker.listener.name': 'NODES',
  'controller.listener.names': 'CONTROLLER',
  'controller.quorum.bootstrap.servers': 'kafka1:9093,kafka2:9093',
  'controller.quorum.auto.join.enable': 'true',
  'log.dirs': '/a,/b',
}
const configWith = (changes: Record<string, string>): BrokerConfig =>
  new BrokerConfig(new Map(Object.entries({ ...FIRST, ...changes })))

test('a further broker has its own id, ports and files, and no controller or service', () => {
  const config = configWith({
    'metadata.log.dir': '/meta',
    'cordoned.log.dirs': '/b',
    'audit.log.file': '/audit',
    'early.start.listeners': 'CONTROLLER,NODES',
    'registry.listener': '8081',
    'num.network.threads': '7',
  })
  const [first, , third] = planBrokers(config, 12).map(({ changes }) => Object.fromEntries(changes))
  assert.deepEqual(first, { 'num.io.threads': '3' })
  assert.deepEqual(third, {
    'num.io.threads': '3',
    'process.roles': 'broker',
    'node.id': '2002',
    'broker.id': '2002',
    listeners: 'CLIENTS://[::1]:9112,NODES://:10112',
    'advertised.listeners': 'CLIENTS://kafka2:19112,NODES://kafka2:10112',
    'early.start.listeners': 'NODES',
    'http.listener': '127.0.0.1:9424',
    'log.dirs': '/a/brokers/2002,/b/brokers/2002',
    'metadata.log.dir': '/meta/brokers/2002',
    'cordoned.log.dirs': '/b/brokers/2002',
    'audit.log.file': '/audit-2002',
    'controller.quorum.auto.join.enable': 'false',
    'registry.listener': '',
  })
  assert.equal(planBrokers(config, 2)[1]?.changes.get('num.io.threads'), '1')
})

test('settings with which the brokers cannot run together are rejected', () => {
  for (const [changes, expected] of [
    [{ 'broker.processes': '0' }, /'0' for configuration broker.processes/],
    [{ 'broker.processes.port.step': '1' }, /Broker 1002 .* port 9093, which broker 2 has/],
    [{ 'console.listener': 'localhost:9112' }, /Broker 2002 .* port 9112, which broker 2 has/],
    [{ 'http.listener': '65530' }, /port 65540, which does not exist/],
  ] as const)
    assert.throws(() => planBrokers(configWith(changes), 8), expected)
})

test('replicas of a broker that is no longer started are found', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-machine-'))
  for (const path of ['1002/orders-0', '2002/__cluster_metadata-0', '2002/orders-1.abc-delete'])
    mkdirSync(join(folder.path, 'brokers', path), { recursive: true })
  const count = (changes: Record<string, string>): number =>
    [...strandedData(configWith({ 'log.dirs': folder.path, ...changes }))].length
  assert.deepEqual(
    ['3', '2', '1'].map((n) => count({ 'broker.processes': n })),
    [0, 0, 1],
  )
  assert.equal(count({ 'broker.processes.id.step': '100' }), 1)
})

test('a directory is formatted only if it is empty and its disk is there', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-machine-'))
  const [, second] = planBrokers(configWith({ 'log.dirs': folder.path }), 8)
  const { config } = present(second, 'there is a second broker')
  assert.equal(needsFormatting(config), false)
  writeFileSync(join(folder.path, 'meta.properties'), '')
  assert.equal(needsFormatting(config), true)
  mkdirSync(join(config.metadataLogDir, 'orders-0'), { recursive: true })
  assert.equal(needsFormatting(config), false)
})
