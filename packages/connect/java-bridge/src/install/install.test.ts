// These tests must run without Java and Maven, so scripts take their places. The suite
// connect-java-install shows that the real Maven rejects a damaged artifact.
import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { install, readPlugins } from './install.ts'

const skip = process.platform === 'win32' && 'it needs sh'

/** A folder whose `bin` is the whole PATH. */
function createMachine(scripts: Record<string, string>) {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-install-'))
  const write = (name: string, text: string): string => {
    writeFileSync(join(folder.path, name), text, { mode: 0o755 })
    return join(folder.path, name)
  }
  process.env['JAVA_HOME'] = folder.path
  process.env['PATH'] = join(folder.path, 'bin')
  mkdirSync(process.env['PATH'])
  for (const [name, script] of Object.entries({ java: `echo 'version "17"'`, ...scripts }))
    write(`bin/${name}`, `#!/bin/sh\n${script}\n`)
  const options = { dir: folder.path, repositories: [], excluded: [], progress() {} }
  return { ...folder, write, options }
}

test(
  'Maven is told to fail on a wrong checksum, and its failure is reported',
  { skip },
  async () => {
    using machine = createMachine({ mvn: 'echo "$@"; exit 1' })
    await assert.rejects(
      install(['io.shop:sink:1'], machine.options),
      /Maven has failed: .*--strict-checksums/,
    )
  },
)

test('a download of Maven itself is rejected if its checksum is wrong', { skip }, async () => {
  using machine = createMachine({})
  await using server = createServer((_request, response) => response.end('damaged'))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const mirror = `<mirror><id>near</id><url>${url}</url><mirrorOf>*</mirrorOf></mirror>`
  const settings = machine.write(
    'settings.xml',
    `<settings><mirrors>${mirror}</mirrors></settings>`,
  )
  await assert.rejects(install([], { ...machine.options, settings }), /the checksum is wrong/)
})

test('each checksum of each file must be right', { skip }, async () => {
  using machine = createMachine({ mvn: 'exit 1' })
  const { write, options } = machine
  const jars = [write('a.jar', 'a'), write('b.jar', 'b')]
  await assert.rejects(install(jars, { ...options, sha256: 'ab' }), /sha256 checksum of a\.jar/)
  write('b.jar.sha512', `${hash('sha512', 'b')}  b.jar\n`)
  write('b.jar.sha1', hash('sha1', 'other'))
  const sha256 = hash('sha256', 'a')
  await assert.rejects(install(jars, { ...options, sha256 }), /sha1 checksum of b\.jar/)
  assert.deepEqual(await readPlugins(options.dir), [])
})
