import assert from 'node:assert/strict'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { backUp } from '@samsa/backup'
import { Cluster } from '@samsa/client'
import { openObjectStore } from '@samsa/object-store'
import { startKafka } from '@samsa/testing'
import { visit, world } from './running-console.ts'

test('a backup that lacks a topic is not called sound', async (t) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-console-backup-'))
  const backupUrl = `file:${folder.path}`
  await using kafka = await startKafka({ topics: ['saved'] })
  await using cluster = new Cluster({ world, bootstrapServers: kafka.bootstrapServers })
  const store = await openObjectStore(backupUrl, world)
  t.after(() => store.close())
  await backUp(cluster, store, { topics: ['saved', 'absent'] })

  await using page = await visit(kafka, {}, { backupUrl })
  const events = await (await page.post('verifyBackup', {})).text()
  assert.match(events, /"type":"done".*"problems":\["The topic absent does not exist"\]/)
})
