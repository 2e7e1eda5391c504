// The suite `example-hdfs` runs Hadoop, which gives these errors only at some moments of a restart.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { UnavailableError } from '../errors.ts'
import { HdfsStorage } from './hdfs-storage.ts'

test('a name node that restarts is unavailable, but a missing permission is an error', async () => {
  await using server = createServer(({ url = '' }, response) => {
    const exception = /(\w+)\?/.exec(url)?.[1]
    response.writeHead(403).end(JSON.stringify({ RemoteException: { exception, message: 'no' } }))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const storage = new HdfsStorage({ 'webhdfs.url': url }, createNodeWorld().random)
  const passes = (name: string) =>
    storage.read(`hdfs://one/${name}Exception`).catch((error) => error instanceof UnavailableError)
  for (const name of ['EOF', 'Standby', 'SafeMode', 'ClosedChannel'])
    assert.equal(await passes(name), true, name)
  for (const name of ['AccessControl', 'Security', 'ParentNotDirectory'])
    assert.equal(await passes(name), false, name)
})
