import assert from 'node:assert/strict'
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { BrokerConfig } from '@samsa/config'
import { findingsText } from '@samsa/health'
import type { PropertyChanges } from '@samsa/platform/setup'
import { CertificateAuthority, storesIn } from './certificate-authority.ts'
import { storeFindings } from './certificate-checks.ts'
import { withChanges } from './node-files.ts'
import { openSettings } from './open-settings.ts'
import { allAtOnce, stepsDone, stepSettings } from './secure-settings.ts'

const STORES = storesIn('/etc/samsa')
const changed = (
  { properties }: Pick<BrokerConfig, 'properties'>,
  changes: PropertyChanges,
): BrokerConfig => new BrokerConfig(withChanges(properties, changes))
const report = (config: BrokerConfig): string => findingsText([...openSettings(config)])

const combined = changed(
  { properties: new Map() },
  {
    'node.id': '1',
    'process.roles': 'broker,controller',
    listeners: 'PLAINTEXT://kafka1:9092,CONTROLLER://kafka1:9093',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': 'kafka1:9093,kafka2:9093',
  },
)
const NODES = {
  combined,
  controller: changed(combined, {
    'process.roles': 'controller',
    listeners: 'CONTROLLER://[::1]:9093',
  }),
  static: changed(combined, {
    listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093',
    'controller.quorum.bootstrap.servers': undefined,
    'controller.quorum.voters': '1@kafka1:9093',
  }),
  broker: changed(combined, {
    'process.roles': 'broker',
    listeners: 'INSIDE://0.0.0.0:9092,OUTSIDE://0.0.0.0:9094',
    'advertised.listeners': 'INSIDE://kafka1:9092,OUTSIDE://example.org:19094',
    'listener.security.protocol.map': 'INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'INSIDE',
  }),
}

for (const [name, open] of Object.entries(NODES)) {
  test(`${name}: nothing is open after the last step, and the old listeners stay until then`, () => {
    assert.equal(report(changed(open, allAtOnce(open, STORES))), '')
    let config = open
    for (const step of [1, 2, 3]) {
      assert.match(report(config), /no authentication and no encryption/)
      assert.deepEqual(
        config.advertisedListeners.slice(0, open.advertisedListeners.length),
        open.advertisedListeners,
      )
      config = changed(config, stepSettings(config, step, STORES))
      assert.equal(stepsDone(config), step)
    }
    assert.equal(report(config), '')
  })
}

test('each setting that opens a secured node is named', () => {
  const secured = changed(combined, allAtOnce(combined, STORES))
  const cases: [PropertyChanges, RegExp][] = [
    [
      { 'listener.name.controller.ssl.client.auth': 'requested' },
      /CRITICAL +Listener CONTROLLER .* no authentication/,
    ],
    [
      { 'listener.security.protocol.map': 'CLIENTS:SASL_PLAINTEXT,NODES:SSL,CONTROLLER:SSL' },
      /CLIENTS .* no encryption/,
    ],
    [{ 'sasl.enabled.mechanisms': 'OAUTHBEARER' }, /without a signature/],
    [{ 'authorizer.class.name': undefined }, /no authorizer/],
    [{ 'super.users': 'User:ANONYMOUS' }, /ANONYMOUS is a super user/],
    [{ 'allow.everyone.if.no.acl.found': 'true' }, /has no ACL/],
    [
      { 'http.listener': '0.0.0.0:9404', 'http.security.listener.name': 'none' },
      /can read the metrics/,
    ],
  ]
  for (const [changes, finding] of cases) assert.match(report(changed(secured, changes)), finding)
  assert.equal(stepsDone(changed(secured, { 'super.users': 'User:other' })), undefined)
})

test('certificates are checked for names, dates and permissions, and a renewal keeps their names', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-secure-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const ca = await CertificateAuthority.openOrCreate(folder)
  const stores = ca.storesOf('first')
  const after = (days: number): string =>
    findingsText([
      ...storeFindings(
        changed(combined, allAtOnce(combined, stores)),
        '.',
        Date.now() + days * 86_400_000,
      ),
    ])
  assert.match(after(0), /cannot be read/)
  await ca.issue('first', [], 100)
  assert.match(after(0), /not valid for the advertised host kafka1/)
  await ca.issue('first', ['kafka1', '::1'], 100)
  await ca.issue('first', [], 100)
  assert.equal(after(0), '')
  assert.match(after(80), /WARNING .* expires on/)
  assert.match(after(101), /CRITICAL .* has expired/)
  chmodSync(stores.keystore, 0o644)
  if (process.platform !== 'win32') assert.match(after(0), /All users .* a private key/)
  await assert.rejects(ca.issue('a b', [], 1), /not a host name/)
})
