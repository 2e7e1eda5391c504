import assert from 'node:assert/strict'
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { pluginsFolder, verifyPlugins } from './folder.ts'

test('a hidden folder or jar among the plugins is rejected, since the worker would load it', async () => {
  for (const stray of ['.hidden/plugin.jar', '.plugin.jar']) {
    using dir = mkdtempDisposableSync(join(tmpdir(), 'samsa-plugins-'))
    const path = join(pluginsFolder(dir.path), stray)
    mkdirSync(pluginsFolder(dir.path))
    writeFileSync(join(pluginsFolder(dir.path), '.DS_Store'), '')
    await verifyPlugins(dir.path, [])
    mkdirSync(join(path, '..'), { recursive: true })
    writeFileSync(path, '')
    await assert.rejects(verifyPlugins(dir.path, []), /was not installed/)
  }
})
