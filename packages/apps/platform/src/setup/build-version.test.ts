import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { VERSION } from '@samsa/stdx'
import { buildVersion } from './build-version.ts'

const COMMIT = '0123456789abcdef0123456789abcdef01234567'
const BUILD = `${VERSION}-g012345678`
const SOURCES = { 'packages/apps/platform/package.json': '{"name":"@samsa/platform"}' }

function versionOf(files: Readonly<Record<string, string>>): string {
  const root = mkdtempSync(join(tmpdir(), 'samsa-build-'))
  try {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(root, path)), { recursive: true })
      writeFileSync(join(root, path), text)
    }
    return buildVersion(join(root, 'packages/apps/platform/src/setup'))
  } finally {
    rmSync(root, { recursive: true })
  }
}

test('a tarball has the commit of its manifest', () => {
  const manifest = (name: string, gitHead?: string) => ({
    'package.json': JSON.stringify({ name, gitHead }),
  })
  assert.equal(versionOf(manifest('samsa', COMMIT)), BUILD)
  assert.equal(versionOf(manifest('samsa')), VERSION)
  assert.equal(versionOf(manifest('an-application', COMMIT)), VERSION)
})

test('a clone has the commit of its HEAD', () => {
  const onBranch = { ...SOURCES, '.git/HEAD': 'ref: refs/heads/main\n' }
  const packed = `${'f'.repeat(40)} refs/heads/other\n${COMMIT} refs/heads/main\n`
  assert.equal(versionOf({ ...onBranch, '.git/refs/heads/main': `${COMMIT}\n` }), BUILD)
  assert.equal(versionOf({ ...onBranch, '.git/packed-refs': packed }), BUILD)
  assert.equal(versionOf({ ...SOURCES, '.git/HEAD': `${COMMIT}\n` }), BUILD)
  assert.equal(versionOf(SOURCES), VERSION)
})
