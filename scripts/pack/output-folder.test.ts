import assert from 'node:assert/strict'
import { mkdtempDisposableSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'

import { prepareOutput } from './output-folder.ts'

test('earlier tarballs are removed, but only from a folder without files of the user', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-output-'))
  const names = ['.DS_Store', 'index.ts', 'packages', 'samsa-client-0.1.0.tgz']
  for (const name of names) writeFileSync(join(folder.path, name), '')
  assert.throws(() => prepareOutput(folder.path), /has index\.ts, which packing did not write/)
  assert.deepEqual(readdirSync(folder.path).sort(), names)

  rmSync(join(folder.path, 'index.ts'))
  prepareOutput(folder.path)
  assert.deepEqual(readdirSync(folder.path), ['.DS_Store'])
})
