import assert from 'node:assert/strict'
import { test } from 'node:test'

import { ambientFindings } from './ambient.ts'
import { dependencyFindings, layerFindings, packageCycleFindings } from './layers.ts'
import { ownerFindings } from './owners.ts'
import { parseSource } from './sources.ts'
import type { Source } from './sources.ts'

function sources(files: Readonly<Record<string, string>>): Map<string, Source> {
  return new Map(Object.entries(files).map(([path, text]) => [path, parseSource(path, text)]))
}

const said = (findings: readonly { readonly what: string }[]): string[] =>
  findings.map(({ what }) => what)

test('imports are read', () => {
  const source = parseSource(
    'packages/server/log/src/a.ts',
    [
      "import { type A, b as c } from './b.ts'",
      "import type { D } from '@samsa/ports'",
      "export * from './e.ts'",
      "const f = await import('./g.ts')",
    ].join('\n'),
  )
  assert.deepEqual(
    source.imports.map(({ from, file, typeOnly }) => [from, file, typeOnly]),
    [
      ['./b.ts', 'packages/server/log/src/b.ts', false],
      ['@samsa/ports', undefined, true],
      ['./e.ts', 'packages/server/log/src/e.ts', false],
      ['./g.ts', 'packages/server/log/src/g.ts', false],
    ],
  )
})

test('packages import only lower layers, and cores import nothing from Node', () => {
  const findings = layerFindings(
    sources({
      'packages/clients/client/src/a.ts':
        "import { x } from '@samsa/log'\nimport { y } from '@samsa/wire/src/a.ts'\n",
      'packages/server/log/src/a.ts':
        "import { x } from '@samsa/client'\nimport { y } from '@samsa/ports'\nimport { z } from 'node:fs'\n",
      'packages/server/log/src/b.ts': "import { x } from '../../broker/src/x.ts'\n",
      'packages/server/log/src/a.test.ts': "import { x } from '@samsa/sim'\n",
      'packages/server/log/src/c.ts': 'export async function f(): Promise<void> {}\n',
      'packages/server/log/src/d.ts':
        'const f = async () => await g()\nconst $async = 1 // await\n',
    }),
  )
  assert.deepEqual(said(findings), [
    'client must not import log (layers, docs/internals/architecture.md)',
    'the package does not export @samsa/wire/src/a.ts',
    'log must not import client (layers, docs/internals/architecture.md)',
    "a core imports nothing of Node's: node:fs",
    'reaches into packages/server/broker/src/x.ts; import the package',
    'a core awaits nothing',
    'a core awaits nothing',
  ])
})

test('packages of one group must not depend on each other both ways', () => {
  const dependencies: Record<string, string[]> = { log: ['raft'], raft: ['log'], broker: ['log'] }
  assert.deepEqual(said(packageCycleFindings((name) => dependencies[name] ?? [])), [
    'log is in a cycle of packages',
    'raft is in a cycle of packages',
  ])
})

test('a dependency that only a test imports is unused', () => {
  const files = {
    'packages/kafka/auth/src/a.ts': "import { x } from '@samsa/ports'\n",
    'packages/kafka/auth/src/a.test.ts': "import { x } from '@samsa/stdx'\n",
  }
  assert.deepEqual(said(dependencyFindings(sources(files))), [
    'no source imports @samsa/stdx',
    'no source imports @samsa/values',
  ])
})

test('direct uses of time and random numbers are found in code, not in text', () => {
  const findings = ambientFindings(
    sources({
      'packages/server/broker/src/a.ts':
        "const at = Date.now()\n// Date.now would be wrong\nconst text = 'Date.now'\nsetTimeout(f, 1)\n",
      'packages/foundation/node-runtime/src/a.ts': 'const at = Date.now()\n',
    }),
  )
  assert.deepEqual(
    findings.map(({ path, line }) => [path, line]),
    [
      ['packages/server/broker/src/a.ts', 1],
      ['packages/server/broker/src/a.ts', 4],
    ],
  )
})

test('a partition that this node leads is written to in one place', () => {
  const move = 'log.maybeIncrementHighWatermark(3)\n'
  const findings = ownerFindings(
    sources({
      'packages/server/broker/src/replicas/partitions/partition-leader.ts': move,
      'packages/server/broker/src/replicas/partitions/other.ts': move,
      'packages/server/broker/src/replicas/partitions/other.test.ts': move,
      'packages/server/log/src/other.ts': move,
    }),
  )
  assert.deepEqual(
    findings.map(({ path }) => path),
    ['packages/server/broker/src/replicas/partitions/other.ts'],
  )
})
