import assert from 'node:assert/strict'
import {
  chmodSync,
  mkdirSync,
  mkdtempDisposableSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { validConfiguration } from '@samsa/platform/setup'
import { samsa } from '../../test/command-line.ts'
import { makeDataPrivate } from './private-data.ts'

const skip = process.platform === 'win32' && 'it needs the permissions of POSIX'

test(
  'doctor names open data until it is made private; links and the group of a shared volume stay as they are',
  { skip },
  async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-private-'))
    const at = (name: string): string => join(folder.path, name)
    const modes = {
      'data/': 0o755,
      'data/0.log': 0o644,
      'volume/': 0o2775,
      'cold/': 0o750,
      'server.open': 0o644,
      other: 0o644,
    }
    for (const [name, mode] of Object.entries(modes)) {
      if (name.endsWith('/')) mkdirSync(at(name))
      else writeFileSync(at(name), '')
      chmodSync(at(name), mode)
    }
    symlinkSync(at('other'), at('data/link'))
    const node =
      'node.id=1\nprocess.roles=broker\ncontroller.listener.names=CONTROLLER\ncontroller.quorum.bootstrap.servers=localhost:1'
    const paths = `log.dirs=${at('data')}\nmetadata.log.dir=${at('volume')}\nrsm.config.url=file://${at('cold')}`
    writeFileSync(at('server'), `${node}\nlisteners=PLAINTEXT://localhost:0\n${paths}\n`)
    const reported = async (): Promise<unknown> =>
      (await samsa(`doctor -c ${at('server')}`)).out.match(/(?<=go-rwx )\S+/g)
    assert.deepEqual(await reported(), ['data', 'volume', 'cold', 'server.open'].map(at))
    makeDataPrivate(validConfiguration(at('server')), '.', at('server'))
    assert.equal(await reported(), null)
    assert.deepEqual(
      Object.keys(modes).map((name) => statSync(at(name)).mode & 0o7777),
      [0o700, 0o600, 0o2770, 0o700, 0o600, 0o644],
    )
  },
)
