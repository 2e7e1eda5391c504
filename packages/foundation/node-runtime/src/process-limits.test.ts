import assert from 'node:assert/strict'
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { containerLimitBytes } from './process-limits.ts'

/** `files` are below /sys/fs/cgroup. */
function limitWith(groups: string, files: Readonly<Record<string, string>>): number | undefined {
  using root = mkdtempDisposableSync(join(tmpdir(), 'samsa-cgroup-'))
  for (const [name, content] of Object.entries({ ...files, '../../../proc/self/cgroup': groups })) {
    const path = join(root.path, 'sys/fs/cgroup', name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, `${content}\n`)
  }
  return containerLimitBytes(root.path)
}

test('the limit of cgroup v2 is the lowest of the group and those above it', () => {
  assert.equal(limitWith('0::/', { 'memory.max': '5000' }), 5000)
  assert.equal(limitWith('0::/pod/one', { 'pod/memory.max': '7', 'pod/one/memory.max': 'max' }), 7)
  assert.equal(limitWith('0::/pod/one', { 'pod/memory.max': '7', 'pod/one/memory.max': '6' }), 6)
  assert.equal(limitWith('0::/a', { 'a/memory.max': 'max', 'b/memory.max': '6' }), undefined)
})

test('the limit of cgroup v1 is found also if the container sees only its own group', () => {
  const groups = '5:cpu,cpuacct:/other\n4:memory:/docker/abc\n0::/'
  assert.equal(limitWith(groups, { 'memory/docker/abc/memory.limit_in_bytes': '9' }), 9)
  assert.equal(limitWith(groups, { 'memory/memory.limit_in_bytes': '8' }), 8)
  assert.equal(
    limitWith(groups, { 'memory/memory.limit_in_bytes': '9223372036854771712' }),
    undefined,
  )
})
