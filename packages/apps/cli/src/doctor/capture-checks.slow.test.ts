import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setting, sourceConnector, testConnect } from '@samsa/connect'
import { startKafka } from '@samsa/testing'
import { captureFindings } from './capture-checks.ts'

test('only a grave risk of a database with a replica is a problem', async () => {
  const plugin = sourceConnector({
    className: 'CaptureConnector',
    settings: { outlook: setting.string({ doc: 'As JSON.' }) },
    task: (_config, { sleep }) => ({ poll: () => sleep(1000).then(() => []) }),
    failover: async ({ outlook }) => JSON.parse(outlook),
  })
  await using kafka = await startKafka()
  await using connect = await testConnect(kafka, { plugins: [plugin] })
  const risk = { problem: 'No slot.', advice: 'Copy it.' }
  const outlooks = {
    alone: { hasReplica: false, risks: [risk] },
    ready: { hasReplica: true, risks: [] },
    minor: { hasReplica: true, risks: [{ ...risk, isMinor: true }] },
    grave: { hasReplica: true, risks: [risk] },
  }
  for (const [name, outlook] of Object.entries(outlooks))
    await connect.run(name, {
      'connector.class': 'CaptureConnector',
      outlook: JSON.stringify(outlook),
    })
  const findings = await captureFindings({ url: connect.worker.url })
  assert.deepEqual(
    findings.map(({ severity, problem }) => `${severity}: ${problem}`),
    [
      'note: The connector alone captures a database that has no replica to fail over to.',
      'note: The connector ready would survive a failover of its database.',
      'note: The connector minor can survive a failover, with a risk. No slot.',
      'warning: The connector grave would not survive a failover. No slot.',
    ],
  )
})
