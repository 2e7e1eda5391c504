import assert from 'node:assert/strict'
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'

import { VERSION } from '@samsa/stdx'

import { root } from '../command.ts'
import { publications } from '../pack/publications.ts'
import { releasedChangelog } from './changelog.ts'
import { nextVersion, publishedVersion, setVersion } from './versions.ts'

test('the next version is a step, or any version that is not lower', () => {
  const wishes = ['major', 'minor', 'patch', '1.9.3', '1.10.0-rc.1']
  assert.deepEqual(
    wishes.map((wanted) => nextVersion('1.9.3', wanted)),
    ['2.0.0', '1.10.0', '1.9.4', '1.9.3', '1.10.0-rc.1'],
  )
  assert.equal(nextVersion('2.0.0-rc.9', '2.0.0-rc.10'), '2.0.0-rc.10')
  assert.equal(nextVersion('2.0.0-rc.1', '2.0.0'), '2.0.0')
  assert.throws(() => nextVersion('1.10.0', '1.9.9'), /lower/)
  assert.throws(() => nextVersion('2.0.0', '2.0.0-rc.1'), /lower/)
  assert.throws(() => nextVersion('2.0.0-rc.1', 'patch'), /prerelease/)
  assert.throws(() => nextVersion('1.0.0', 'v2'), /"v2" is not/)
})

test('a release takes the unreleased entries, and needs some', () => {
  const released = releasedChangelog(
    '# Changelog\n\n## Unreleased\n\n### Safety\n- Fixed.\n',
    '1.0.0',
    '2027-01-02',
  )
  assert.equal(
    released,
    '# Changelog\n\n## Unreleased\n\n## 1.0.0 (2027-01-02)\n\n### Safety\n- Fixed.\n',
  )
  assert.throws(() => releasedChangelog(released, '1.0.1', '2027-01-03'), /no entries/)
})

test('a new version reaches every manifest, and changes no third-party version', (context) => {
  const copy = mkdtempSync(join(tmpdir(), 'samsa-version-'))
  context.after(() => rmSync(copy, { recursive: true }))
  const manifests = globSync(['package.json', '{packages/*/*,examples,tests,bench}/package.json'], {
    cwd: root,
  })
  const files = [
    ...manifests,
    'package-lock.json',
    'packages/foundation/stdx/src/version.ts',
    'README.md',
  ]
  for (const file of files) cpSync(root + file, join(copy, file))
  const read = (file: string): string => readFileSync(join(copy, file), 'utf8')
  const thirdParty = (): unknown =>
    Object.entries(JSON.parse(read('package-lock.json')).packages).filter(([path]) =>
      path.includes('node_modules/'),
    )
  const before = thirdParty()

  setVersion(copy, VERSION, '99.0.0')
  for (const file of manifests) assert.match(read(file), /"version": "99\.0\.0"/, file)
  for (const file of files)
    assert.doesNotMatch(
      read(file),
      /"@samsa\/[\w-]+": "\^?(?!99\.)\d|samsa(-[a-z]+)*-(?!99\.)\d+\.\d+\.\d+\.tgz/,
      file,
    )
  assert.match(read('packages/foundation/stdx/src/version.ts'), /'99\.0\.0'/)
  assert.deepEqual(thirdParty(), before)
})

test('libraries, plugins and the command are published with one version, and the cores are not', () => {
  const names = publications().map(({ name }) => name)
  for (const name of ['@samsa/client', '@samsa/kafkajs', '@samsa/connect-http'])
    assert.ok(names.includes(name), name)
  for (const name of ['@samsa/log', '@samsa/broker', '@samsa/sim'])
    assert.ok(!names.includes(name), name)
  assert.equal(names.at(-1), 'samsa')
  assert.deepEqual(
    [...new Set(publications().map(({ version }) => version))],
    [VERSION, publishedVersion('kafkajs', VERSION)],
  )
})

test('@samsa/kafkajs is published as kafkajs 2, in the order of our versions', () => {
  assert.deepEqual(
    ['0.1.0', '0.12.3', '1.0.0-rc.1'].map((version) => publishedVersion('kafkajs', version)),
    ['2.1001.0', '2.1012.3', '2.2000.0-rc.1'],
  )
})
