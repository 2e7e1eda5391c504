import assert from 'node:assert/strict'
import { test } from 'node:test'
import { forbiddenFileKey } from './file-access.ts'
import { WorkerConfig } from './worker-config.ts'

const WORKER = { 'bootstrap.servers': 'broker:9092', 'key.converter': 'StringConverter', 'value.converter': 'StringConverter' }

test('a worker without file access names the key that uses a file', () => {
  const [open, closed] = [
    new WorkerConfig('standalone', WORKER),
    new WorkerConfig('standalone', { ...WORKER, 'connector.file.access': 'false' }),
  ]
  const harmless = {
    'offset-syncs.topic.location': 'source',
    'file.delim': '+',
    'iceberg.catalog.warehouse': 's3://lake',
    'aws.profile': 'a',
    'connection.url': 'jdbc:postgresql://h/d?sslmode=require',
  }
  assert.equal(forbiddenFileKey(closed, harmless), undefined)
  for (const [key, value] of [
    ['connector.class', 'FileStreamSink'],
    ['iceberg.catalog.warehouse', '/var/lake'],
    ['schema.filename', 'order.avsc'],
    ['connection.url', 'jdbc:sqlite:shop.db'],
    ['connection.url', 'jdbc:postgresql://h/d?sslrootcert=ca.pem'],
    ['connection.uri', 'mongodb://h/?tlsCAFile=ca.pem'],
    ['producer.override.sslTruststoreLocation', 'ca.pem'],
  ] as const)
    assert.deepEqual([forbiddenFileKey(closed, { [key]: value }), forbiddenFileKey(open, { [key]: value })], [key, undefined])
})
