import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { Kafka } from '@samsa/client'
import { until } from '@samsa/waits'
import { SetupError, startPlatform } from './index.ts'

const HOST = fileURLToPath(new URL('../test/host-program.ts', import.meta.url))

test('a program uses every service of two platforms, and exits by itself after close', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-platform-'))
  // This variable would make the configuration of `samsa start` invalid.
  const env = { ...process.env, SAMSA_NUM_PARTITIONS: 'many' }
  const { stdout } = await promisify(execFile)(process.execPath, [HOST], {
    cwd: folder.path,
    env,
    timeout: 90_000,
  })
  assert.equal(stdout, 'closed\n')
})

test('a failed start states the reason and unlocks the directory', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-platform-'))
  await using first = await startPlatform({
    dataDirectory: join(folder.path, 'first'),
    services: [],
  })
  const dataDirectory = join(folder.path, 'second')
  const config = { 'registry.listener': first.bootstrapServers }
  await assert.rejects(startPlatform({ dataDirectory, config }), /registry cannot listen/)
  const port = Number(first.bootstrapServers.split(':')[1])
  await assert.rejects(
    startPlatform({ dataDirectory, port }),
    (error) => error instanceof SetupError && error.message.includes(String(port)),
  )
  await assert.rejects(
    startPlatform({ dataDirectory, config: { 'num.partitions': 0 } }),
    /num\.partitions/,
  )
  await using second = await startPlatform({ dataDirectory, services: ['registry'] })
  assert.deepEqual(Object.keys(second.urls), ['registry', 'metrics'])
})

test('services get their keys, and report wrong ones before their first client', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-platform-'))
  let logged = ''
  const start = (config: Record<string, string>) =>
    startPlatform({
      dataDirectory: folder.path,
      services: ['registry'],
      config,
      log: (line) => void (logged += JSON.stringify(line)),
    })
  await using first = await start({
    'registry.authentication.method': 'NONE',
    'registry.legacy.responses.enable': 'true',
    'registry.schema.compatibility.level': 'full',
    'registry.mode.mutabilty': 'false',
    'monitor.interval.ms': '1000',
  })
  await until(() => logged.includes('did you mean registry.mode.mutability?'))
  assert.match(logged, /monitor.interval.ms has no effect without monitor.listener/)
  assert.doesNotMatch(logged, /authentication.method/)
  const config = await fetch(`${first.urls.registry}/config`)
  assert.deepEqual(await config.json(), { compatibilityLevel: 'FULL' })
  const registered = await fetch(`${first.urls.registry}/subjects/a/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: '"int"' }),
  })
  assert.deepEqual(await registered.json(), { id: 1 })
  await first.close()

  await using second = await start({ 'registry.kafkastore.topic': 'other' })
  assert.equal((await fetch(`${second.urls.registry}/config`)).status, 503)
  await until(() => logged.includes('remove registry.kafkastore.topic'))
})

test('a node warns once of a service that the cluster turns on and the brokers reject', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-platform-'))
  let logged = ''
  await using platform = await startPlatform({
    dataDirectory: folder.path,
    services: [],
    config: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': true,
    },
    log: (line) => void (logged += JSON.stringify(line)),
  })
  await using kafka = new Kafka({ bootstrapServers: platform.bootstrapServers })
  const warnedOf = (): string[] =>
    logged.match(/(?<=will reject this node's services \()[^)]*/g) ?? []
  for (const name of [
    'delayed.delivery.orders',
    'delayed.delivery.bills',
    'link.rule.key.orders',
  ]) {
    const configs = [{ name, operation: 'SET', value: 'true' }] as const
    ;(await kafka.admin().incrementalAlterConfigs([{ type: 'BROKER', name: '', configs }])).all()
  }
  await until(() => warnedOf().includes('link'))
  assert.deepEqual(warnedOf(), ['delays', 'link'])
})
