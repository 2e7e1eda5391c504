import assert from 'node:assert/strict'
import { mkdtempDisposableSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { testConnect } from '@samsa/connect'
import { startKafka } from '@samsa/testing'
import { samsa } from '../../test/command-line.ts'

test('each exported secret has a variable of its own, which a shell can set', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-export-'))
  await using kafka = await startKafka({ registry: true })
  await using connect = await testConnect(kafka)
  for (const name of ['shop-db', 'shop.db', '2nd']) {
    const file = join(folder.path, name)
    const config = { 'connector.class': 'FileStreamSink', topics: 'none', file, password: name }
    const response = await fetch(`${connect.worker.url}/connectors`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ name, config, initial_state: 'STOPPED' }),
    })
    assert.equal(response.status, 201)
  }
  const path = join(folder.path, 'samsa.yaml')
  const target = `--registry ${kafka.registryUrl} --connect ${connect.worker.url}`
  await samsa(`resources export ${path} --owner o -b ${kafka.bootstrapServers} ${target}`)
  assert.deepEqual(readFileSync(path, 'utf8').match(/(?<=env: )\w+/g), [
    '_2ND_PASSWORD',
    'SHOP_DB_PASSWORD',
    'SHOP_DB_PASSWORD_2',
  ])
})
