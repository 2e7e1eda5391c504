import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ServiceSettings } from '@samsa/service-kit'
import { readServiceUrls } from './service-urls.ts'

const read = (given: Record<string, string>, mustEncrypt: boolean, prefix?: string) =>
  readServiceUrls(new ServiceSettings(Object.entries(given)), mustEncrypt, prefix)

test('a cluster gets its own services, and an empty URL means none', () => {
  const given = {
    'a.connect.x.url': 'http://ax',
    'b.connect.url': 'http://b',
    'b.connect.y.url': 'http://by',
    'b.connect.z.url': '',
    'b.schema.registry.url': 'http://r, http://s',
    'b.ksqldb.url': '',
  }
  assert.deepEqual(read(given, false, 'b.'), {
    registryUrl: 'http://r,http://s',
    connectUrls: new Map(Object.entries({ default: 'http://b', y: 'http://by' })),
    ksqlUrl: undefined,
    backupUrl: undefined,
  })
})

test('passwords that the cluster gets through TLS reach no remote service without it', () => {
  for (const key of ['schema.registry.url', 'connect.url', 'connect.east.url', 'ksqldb.url']) {
    assert.throws(() => read({ [key]: 'https://a.example, http://b.example' }, true), /needs https/)
    read({ [key]: 'http://b.example' }, false)
    read({ [key]: 'http://127.0.0.1:8083', url: 'http://console.example' }, true)
  }
})
