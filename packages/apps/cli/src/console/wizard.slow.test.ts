import assert from 'node:assert/strict'
import {
  existsSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { after, before, describe, test } from 'node:test'
import { createCa, issueCertificate } from '@samsa/node-runtime/certificates'
import type { Api, ClusterDraft, Input, Output } from '@samsa/console'
import { createNodeWorld } from '@samsa/node-runtime'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import { consoleCommand } from './standalone-console.ts'

/**
 * Runs `samsa console start`. `call` keeps the cookie of a login, and its errors begin with the
 * status.
 */
async function runConsole(config: string | NodeJS.ProcessEnv, ...override: string[]) {
  const [stop, ready] = [new AbortController(), Promise.withResolvers<string>()]
  const out = async (text: unknown): Promise<void> =>
    /http\S+/.exec(String(text))?.forEach(ready.resolve)
  const terminal = {
    stdin: Readable.from([]),
    out,
    err() {},
    interactive: false,
    clock: createNodeWorld().clock,
    interrupted: stop.signal,
  }
  const ended =
    typeof config === 'string'
      ? consoleCommand(terminal, { config, override, port: 0 })
      : consoleCommand(terminal, { override, port: 0 }, config)
  const url = await Promise.race([ready.promise, ended.then(() => assert.fail())])
  const cookies = new Map<string, string>()
  return {
    async call<Name extends keyof Api>(
      name: Name,
      input?: Input<Name>,
      cluster = '',
    ): Promise<Output<Name>> {
      const headers = {
        'content-type': 'application/json',
        cookie: [...cookies.values()].join('; '),
      }
      const response = await fetch(`${url}/api/${name}?cluster=${cluster}`, {
        method: 'POST',
        headers,
        body: JSON.stringify(input ?? {}),
      })
      for (const line of response.headers.getSetCookie())
        cookies.set(cluster, line.replace(/;.*/, ''))
      const text = await response.text()
      return response.ok
        ? JSON.parse(text)
        : Promise.reject(new Error(`${response.status} ${text}`))
    },
    async [Symbol.asyncDispose]() {
      stop.abort()
      await ended
    },
  }
}

test('the variables of kafka-ui name the clusters, and a mask is not dropped', async () => {
  await using kafka = await startKafka({ topics: ['orders'] })
  const environment = {
    KAFKA_CLUSTERS_1_NAME: 'Test 1',
    KAFKA_CLUSTERS_1_BOOTSTRAPSERVERS: kafka.bootstrapServers,
    KAFKA_CLUSTERS_1_PROPERTIES_SECURITY_PROTOCOL: 'PLAINTEXT',
    KAFKA_CLUSTERS_0_NAME: 'prod',
    KAFKA_CLUSTERS_0_BOOTSTRAPSERVERS: kafka.bootstrapServers,
    KAFKA_CLUSTERS_0_READONLY: 'true',
    KAFKA_CLUSTERS_0_SCHEMAREGISTRY: '127.0.0.1:1',
    KAFKA_CLUSTERS_0_KAFKACONNECT_0_NAME: 'first',
    KAFKA_CLUSTERS_0_KAFKACONNECT_0_ADDRESS: 'http://127.0.0.1:1',
    KAFKA_CLUSTERS_0_KAFKACONNECT_0_USERNAME: 'ada',
  }
  await using page = await runConsole(environment, 'prod.monitor=false', 'Test-1.monitor=false')
  const { clusters, connectClusters, isReadOnly, has } = await page.call('session')
  assert.deepEqual(
    [clusters, connectClusters, isReadOnly, has.registry],
    [['prod', 'Test-1'], ['first'], true, true],
  )
  await assert.rejects(page.call('createTopic', { topic: 'a' }, 'prod'), /403.*prod is read-only/)
  await page.call('createTopic', { topic: 'a' }, 'Test-1')

  for (const [name, value, reason] of [
    ['MASKING_0_TYPE', 'REMOVE', /cannot take KAFKA_CLUSTERS_0_MASKING_0_TYPE/],
    ['PROPERTIES_SECURITY_PROTOCOL', 'TSL', /security.protocol/],
    ['READONLY', 'yes', /prod.read.only/],
  ] as const)
    await assert.rejects(
      runConsole({ ...environment, [`KAFKA_CLUSTERS_0_${name}`]: value }),
      reason,
    )
})

test('an empty algorithm in the variables of kafka-ui turns off the check of host names', async () => {
  const validity = { nowMs: Date.now(), days: 1 }
  const ca = await createCa({ subject: 'CN=ca', ...validity })
  const names = { subject: 'CN=node', hosts: ['elsewhere.test'] }
  const { key, certificate } = await issueCertificate(ca, { ...names, ...validity })
  const config = {
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,PEOPLE:SSL',
    'ssl.keystore.key': key,
    'ssl.keystore.certificate.chain': certificate,
  }
  await using kafka = await startKafka({ config, listeners: { PEOPLE: 0 } })
  const environment = {
    KAFKA_CLUSTERS_0_BOOTSTRAPSERVERS: kafka.bootstrapServersOf('PEOPLE'),
    KAFKA_CLUSTERS_0_PROPERTIES_SECURITY_PROTOCOL: 'SSL',
    KAFKA_CLUSTERS_0_PROPERTIES_SSL_TRUSTSTORE_TYPE: 'PEM',
    KAFKA_CLUSTERS_0_PROPERTIES_SSL_TRUSTSTORE_CERTIFICATES: ca.certificate,
    KAFKA_CLUSTERS_0_PROPERTIES_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM: '',
  }
  await using page = await runConsole(environment, 'default.monitor=false')
  await page.call('createTopic', { topic: 'a' }, 'default')
})

describe('the configuration wizard on the page', () => {
  const running = new AsyncDisposableStack()
  const folder = running.use(mkdtempDisposableSync(join(tmpdir(), 'samsa-wizard-'))).path
  const fileWith = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text)
    return join(folder, name)
  }
  let kafka: TestKafka
  let plain: ClusterDraft
  let secured: ClusterDraft & Required<Pick<ClusterDraft, 'security'>>

  before(async () => {
    const validity = { nowMs: Date.now(), days: 1 }
    const ca = await createCa({ subject: 'CN=ca', ...validity })
    const { key, certificate } = await issueCertificate(ca, {
      subject: 'CN=node',
      hosts: ['127.0.0.1', 'localhost'],
      ...validity,
    })
    const config = {
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,PEOPLE:SASL_SSL',
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.plain.user.ada': 'hunter2',
      'sasl.plain.user.bob': 'builder',
      'ssl.keystore.key': key,
      'ssl.keystore.certificate.chain': certificate,
      'ssl.truststore.certificates': ca.certificate,
      'listener.name.people.ssl.client.auth': 'required',
    }
    kafka = running.use(
      await startKafka({ config, listeners: { PEOPLE: 0 }, topics: ['orders'], registry: true }),
    )
    plain = { name: 'plain', isNew: true, bootstrapServers: kafka.bootstrapServers, services: {} }
    const stores = {
      truststore: { base64: btoa(ca.certificate) },
      keystore: { base64: btoa(key + certificate) },
    }
    const security = {
      usesTls: true,
      login: { mechanism: 'PLAIN', user: 'ada', password: 'hunter2' },
      ...stores,
    } as const
    const services = { 'schema.registry.url': kafka.registryUrl.replace('//', '//ada:hunter2@') }
    secured = {
      name: 'secured',
      isNew: true,
      bootstrapServers: kafka.bootstrapServersOf('PEOPLE'),
      security,
      services,
    }
  })
  after(() => running.disposeAsync())

  test('the first set-up is open once, on loopback, and its cluster works at once and after a restart', async () => {
    const path = join(folder, 'first.properties')
    await assert.rejects(runConsole(path, 'listeners=0.0.0.0:0'), /first set-up .* loopback/)
    await using page = await runConsole(path)
    assert.deepEqual((await page.call('session')).clusters, [])
    const wrong = {
      ...secured,
      security: { ...secured.security, login: { mechanism: 'PLAIN', user: 'ada', password: 'x' } },
    } as const
    assert.match(
      JSON.stringify(await page.call('tryCluster', wrong)),
      /bootstrap.servers","error":".*uthentication.*registry.url","error":null/,
    )
    await assert.rejects(page.call('saveCluster', wrong), /400 .*bootstrap.servers/)
    assert.deepEqual([existsSync(path), readdirSync(`${path}.d`)], [false, []])

    await page.call('saveCluster', secured)
    await assert.rejects(page.call('saveCluster', plain), /401/)
    for (const name of [
      '../first.properties',
      ...readdirSync(`${path}.d`, { recursive: true, encoding: 'utf8' }),
    ])
      assert.equal(statSync(join(`${path}.d`, name)).mode & 0o077, 0, name)
    await using restarted = await runConsole(path)
    for (const client of [page, restarted]) {
      await client.call('logIn', { user: 'ada', password: 'hunter2' })
      assert.partialDeepStrictEqual(await client.call('topics'), [{ name: 'orders' }])
      await assert.rejects(client.call('configuredClusters'), /40[34] .*setup.admins/)
    }
    assert.partialDeepStrictEqual(await page.call('audit'), [
      { operation: 'saveCluster', outcome: 'done', details: { name: 'secured' } },
    ])
  })

  test('only administrators change clusters, and they get no secret back', async () => {
    const path = join(folder, 'admins.properties')
    await using page = await runConsole(path, 'setup.admins=ada')
    await page.call('saveCluster', secured)
    await page.call('logIn', { user: 'bob', password: 'builder' })
    await assert.rejects(page.call('saveCluster', plain), /403/)
    assert.partialDeepStrictEqual((await page.call('audit'))[0], {
      user: 'bob',
      operation: 'saveCluster',
      outcome: 'denied',
    })
    await page.call('logIn', { user: 'ada', password: 'hunter2' })
    await page.call('saveCluster', { ...secured, name: 'other' })
    const [, shown = assert.fail()] = await page.call('configuredClusters')
    assert.doesNotMatch(JSON.stringify([shown, await page.call('audit')]), /hunter2|LS0tLS1/)

    const edit = {
      name: 'other',
      isNew: false,
      bootstrapServers: shown.bootstrapServers,
      services: shown.services,
    }
    await page.call('saveCluster', edit)
    assert.match(readFileSync(path, 'utf8'), /other.schema.registry.url=.*hunter2@/)
    await assert.rejects(
      page.call('tryCluster', { ...edit, bootstrapServers: 'localhost:1' }),
      /enter the login and the certificates again/,
    )
    const elsewhere = { 'schema.registry.url': 'http://ada:********@localhost:1' }
    await assert.rejects(
      page.call('tryCluster', { ...edit, services: elsewhere }),
      /enter its password again/,
    )
    await assert.rejects(page.call('deleteCluster', { name: 'secured' }), /first cluster stays/)
    await page.call('deleteCluster', { name: 'other' })
    assert.deepEqual(
      [(await page.call('session')).clusters, readdirSync(`${path}.d`).length],
      [['secured'], 1],
    )
    assert.doesNotMatch(readFileSync(path, 'utf8'), /other/)
  })

  test('no input names a file or sets another key, and a second cluster keeps the first', async () => {
    const text = `# Ours\nbootstrap.servers=${kafka.bootstrapServers}\nmonitor=false\nmask.a.topics=cards\nsetup.admins=*\n`
    const path = fileWith('single.properties', text)
    await using page = await runConsole(path)
    const attempts = [
      { name: '../up' },
      { name: 'mask' },
      { bootstrapServers: `${kafka.bootstrapServers}\rclient.config=/etc/passwd` },
      { services: { 'client.config': '/etc/passwd' } },
      { services: { 'connect.url': 'file:///etc/passwd' } },
      { security: { usesTls: true, truststore: { path: '/etc/passwd' } } },
      {
        ...secured,
        security: {
          ...secured.security,
          login: { mechanism: 'PLAIN', user: 'ada', password: 'a\nconfig.providers=file' },
        },
      },
    ]
    for (const attempt of attempts)
      await assert.rejects(
        page.call('saveCluster', { ...plain, ...attempt } as ClusterDraft),
        /400/,
      )
    assert.equal(readFileSync(path, 'utf8'), text)
    await page.call('saveCluster', plain)
    assert.match(
      readFileSync(path, 'utf8'),
      /^# Ours\nmask.a.topics=cards\n.*clusters=default,plain\n.*default.monitor=false/s,
    )
    await using reader = await runConsole(path, 'read.only=true')
    assert.partialDeepStrictEqual(await reader.call('topics', {}, 'plain'), [{ name: 'orders' }])
    await assert.rejects(reader.call('deleteCluster', { name: 'plain' }), /403 .*read-only/)
    await assert.rejects(
      runConsole(path, 'plain.connect.url=http://localhost:1'),
      /setup.admins needs .* in the file/,
    )
    await assert.rejects(
      runConsole(path, 'url=https://console.example.com'),
      /setup.admins needs logins/,
    )
  })

  test('a change that would open a cluster by accident is not saved', async () => {
    const path = join(folder, 'open.properties')
    await using first = await runConsole(path)
    await first.call('saveCluster', secured)
    await using page = await runConsole(path, 'setup.admins=ada', 'url=https://console.example.com')
    await page.call('logIn', { user: 'ada', password: 'hunter2' })
    await assert.rejects(
      page.call('saveCluster', {
        ...plain,
        name: 'secured',
        isNew: false,
        security: { usesTls: false },
      }),
      /needs logins/,
    )
    assert.match(readFileSync(path, 'utf8'), /secured.client.config/)
  })
})
