import assert from 'node:assert/strict'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'

import { findPackageManager } from './package-manager.ts'
import { runTool } from './tool.ts'

/** The package manager of `folder`, below a folder with these files. */
function found(files: Record<string, string>, folder = '.'): string {
  using top = mkdtempDisposableSync(join(tmpdir(), 'samsa-manager-'))
  for (const [name, text] of Object.entries(files)) writeFileSync(join(top.path, name), text)
  return findPackageManager(join(top.path, folder)).name
}

test('the field packageManager decides, and otherwise the only lock file', () => {
  const locks = { 'yarn.lock': '', 'package-lock.json': '' }
  assert.equal(found({}), 'npm')
  assert.equal(found({ 'bun.lock': '' }), 'bun')
  assert.equal(found({ ...locks, 'package.json': '{"packageManager":"yarn@4.0.0"}' }), 'yarn')
  assert.throws(() => found(locks), /lock files of npm and yarn/)
})

test('a parent folder counts only if the project is in its workspace', () => {
  const pnpm = { 'pnpm-workspace.yaml': 'packages: [./apps/*, "!apps/old"]' }
  assert.equal(found(pnpm, 'apps/shop'), 'pnpm')
  assert.equal(found(pnpm, 'apps/old'), 'npm')
  assert.equal(found({ 'yarn.lock': '' }, 'shop'), 'npm')
  assert.equal(found({ 'yarn.lock': '', 'package.json': '{"workspaces":["*"]}' }, 'shop'), 'yarn')
})

test('a missing package manager is named', async () => {
  await assert.rejects(runTool('no-such-manager', [], {}), /no-such-manager/)
})
