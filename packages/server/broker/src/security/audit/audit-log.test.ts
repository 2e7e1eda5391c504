import assert from 'node:assert/strict'
import { mkdtempDisposableSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { BrokerConfig } from '@samsa/config'
import { MetricRegistry } from '@samsa/metrics'
import { createNodeWorld } from '@samsa/node-runtime'
import { simLogging, SINGLE_NODE } from '@samsa/sim'
import { ANONYMOUS } from '@samsa/wire'
import { AuditLog } from './audit-log.ts'

test('the failures of one address store about 1 MiB, are counted beyond that, and do not hide those of others', async (t) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-audit-'))
  const [world, file] = [createNodeWorld(), join(folder.path, 'audit')]
  t.after(() => world.close())
  const settings = { ...SINGLE_NODE, 'audit.log.file': file }
  const audit = new AuditLog(new BrokerConfig(new Map(Object.entries(settings))), {
    world,
    logging: simLogging(),
    registry: new MetricRegistry(),
  })
  const session = {
    connectionId: '',
    listenerName: '',
    principal: ANONYMOUS,
    clientSoftwareName: '',
    clientSoftwareVersion: '',
  }
  const fail = (clientHost: string): void =>
    audit.login({ ...session, securityProtocol: 'SASL_SSL', clientHost }, 'PLAIN', 'x'.repeat(500))
  for (let n = 0; n < 2000; n++) fail('10.0.0.1')
  fail('10.0.0.2')
  const read = (): string => readFileSync(file, 'utf8')
  for (let waits = 0; !read().includes('"dropped"'); await sleep(50)) assert.ok(waits++ < 600)
  await audit.stop()
  assert.ok(read().length < 1.1 * 2 ** 20 && read().includes('10.0.0.2'))
})
