import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BrokerConfig } from './broker-config.ts'

test('log directories on Windows are absolute, with forward slashes', () => {
  const properties = new Map([
    ['node.id', '1'],
    ['process.roles', 'broker'],
    ['controller.listener.names', 'CONTROLLER'],
    ['controller.quorum.voters', '2@localhost:9093'],
    ['log.dirs', String.raw`a\b\,D:\c,d:/e,/tmp/f,\\server\share\g`],
  ])
  assert.deepEqual(new BrokerConfig(properties, 'C:\\shop').logDirs, [
    'C:/shop/a/b',
    'D:/c',
    'd:/e',
    'C:/tmp/f',
    '//server/share/g',
  ])
})
