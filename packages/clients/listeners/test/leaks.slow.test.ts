import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { test } from 'node:test'
import { promisify } from 'node:util'
import { startKafka } from '@samsa/testing'

test('a closed application leaves no AsyncLocalStorage behind, also where it uses async hooks', async () => {
  await using broker = await startKafka()
  const program = `
    import { AsyncLocalStorage } from 'node:async_hooks'
    import { queryObjects } from 'node:v8'
    import { KafkaApplication } from '${import.meta.resolve('../src/index.ts')}'
    const client = { bootstrapServers: '${broker.bootstrapServers}' }
    const before = queryObjects(AsyncLocalStorage)
    for (let cycle = 0; cycle < 20; cycle++) {
      await using app = new KafkaApplication({ client, transactionalIdPrefix: 'shop' })
      await app.template.transaction(() => {})
    }
    console.log(String(queryObjects(AsyncLocalStorage) - before))`
  const args = ['--no-async-context-frame', '--input-type=module', '--eval', program]
  const { stdout } = await promisify(execFile)(process.execPath, args)
  // The sockets of the last application may still be closing.
  assert.ok(Number(stdout) < 5, `${stdout.trim()} of 20 are left`)
})
