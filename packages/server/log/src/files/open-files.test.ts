import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DiskError } from '@samsa/ports'
import { MemoryDisk } from '@samsa/sim'
import { OpenFiles, whileDescriptorsLast } from './open-files.ts'

/** Opens a file for each of these last uses. Those of `inUse` cannot be closed. */
function opened(limit: number, lastUses: readonly number[], inUse: readonly number[] = []) {
  const files = new OpenFiles(new MemoryDisk(), limit)
  const closed: number[] = []
  for (const lastUse of lastUses) {
    const release = (): boolean => {
      if (inUse.includes(lastUse)) return false
      files.closed(holder)
      closed.push(lastUse)
      return true
    }
    const holder = { lastUse, release }
    files.open(holder, `/${lastUse}`, true)
  }
  return { files, closed }
}

test('at the limit a tenth of the files is closed, the least recently used idle ones', () => {
  const lastUses = Array.from({ length: 21 }, (_, index) => 20 - index)
  assert.deepEqual(opened(21, lastUses).closed, [])
  assert.deepEqual(opened(20, lastUses, [2]).closed, [1, 3])
})

test('a call is made again only if it lacks a descriptor and a file could be closed', () => {
  const attempts = (code: string, inUse: readonly number[]): number => {
    const { files } = opened(10, [1], inUse)
    let count = 0
    const call = (): never => {
      count++
      throw new DiskError(code, '/x', code)
    }
    assert.throws(() => whileDescriptorsLast(files, call), { code })
    return count
  }
  assert.deepEqual(
    [attempts('EMFILE', []), attempts('ENFILE', []), attempts('EIO', []), attempts('EMFILE', [1])],
    [2, 2, 1, 1],
  )
})
