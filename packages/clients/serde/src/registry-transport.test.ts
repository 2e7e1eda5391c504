import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Web } from '@samsa/ports'
import { Simulation } from '@samsa/sim'
import { RegistryTransport } from './registry-transport.ts'

test('a read overtakes a silent node, which is then asked last; a deletion is sent once', async () => {
  const simulation = new Simulation({ seed: 1 })
  const asked: string[] = []
  const web: Web = {
    request({ method, url }) {
      asked.push(`${method} ${new URL(url).host}`)
      const isSilent = url.includes('silent') || method === 'DELETE'
      return isSilent ? new Promise(() => {}) : Promise.resolve({ status: 200, body: '[]' })
    },
  }
  const client = simulation.node('client', async (world) => {
    const url = 'http://silent,http://live'
    const transport = new RegistryTransport({ url, world: { ...world, web } })
    for (const method of ['GET', 'POST', 'DELETE'] as const)
      await transport.request(method, '/subjects', {})
  })
  client.start()
  await simulation.run(5000)
  assert.deepEqual(asked, ['GET silent', 'GET live', 'POST live', 'DELETE live'])
})
