import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { readConfiguration, readStartConfiguration, validConfiguration } from './configuration.ts'

const skip = process.platform === 'win32' && 'it needs symbolic links'

function resolveRack(
  variable: string,
  provider: string,
  allowedPaths = '',
): string | null | undefined {
  const overrides = [
    'config.providers=p',
    `config.providers.p.class=org.apache.kafka.common.config.provider.${provider}ConfigProvider`,
    `config.providers.p.param.allowed.paths=${allowedPaths}`,
    `broker.rack=${variable}`,
  ]
  return readConfiguration(undefined, overrides).config?.get('broker.rack')
}

test('allowed.paths applies to the real path of a file', { skip }, (context) => {
  const root = mkdtempSync(join(tmpdir(), 'samsa-providers-'))
  context.after(() => rmSync(root, { recursive: true }))
  mkdirSync(`${root}/racks`)
  writeFileSync(`${root}/racks/own`, 'rack=a')
  writeFileSync(`${root}/racks-other`, 'rack=b')
  symlinkSync(`${root}/racks-other`, `${root}/racks/link`)
  symlinkSync(`${root}/racks`, `${root}/mount`)
  assert.equal(resolveRack(`\${p:${root}/racks/own:rack}`, 'File', `${root}/mount/`), 'a')
  const linked = `\${p:${root}/racks/link:rack}`
  assert.equal(resolveRack(linked, 'File'), 'b')
  assert.equal(resolveRack(linked, 'File', `${root}/racks`), linked)
})

test('members of Object are not environment variables', () => {
  assert.equal(resolveRack('${p:constructor}', 'EnvVar'), '${p:constructor}')
})

test('a file with only tuning keys changes the default node, unless that is secured', (context) => {
  const [before, root] = [process.cwd(), mkdtempSync(join(tmpdir(), 'samsa-tuning-'))]
  process.chdir(root)
  context.after(() => {
    process.chdir(before)
    rmSync(root, { recursive: true })
  })
  writeFileSync('tuning', 'num.partitions=6\nbroker.rack=a')
  const { config, isDefaultNode } = readStartConfiguration('tuning', ['broker.rack=b'])
  assert.deepEqual(
    [isDefaultNode, config?.get('num.partitions'), config?.get('broker.rack'), config?.logDirs],
    [true, 6, 'b', ['samsa-data']],
  )
  assert.throws(() => validConfiguration('tuning'), /needs a whole server\.properties/)

  writeFileSync('member', 'node.id=2')
  assert.match(readStartConfiguration('member', []).problems.join(), /process\.roles/)

  mkdirSync('samsa-security')
  writeFileSync('samsa-security/server.properties', '')
  assert.throws(() => readStartConfiguration('tuning', []), /is secured/)
})
