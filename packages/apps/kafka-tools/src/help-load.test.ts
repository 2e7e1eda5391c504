import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'
import { catalogue } from './catalogue.ts'

/** Says on its last line which packages were loaded when every tool has shown its help. */
const program = `
import { registerHooks } from 'node:module'
const packages = new Map()
let tool = 'the tools'
registerHooks({ load(url, context, next) {
  const name = /\\/packages\\/[^/]+\\/([^/]+)\\//.exec(url)?.[1]
  // These are small entry points of their own.
  const small = ['/config/src/value/', '/sources/properties-file.ts', '/protocol/src/errors/']
  const isSmall = small.some((path) => url.includes(path))
  if (name !== undefined && !isSmall && !packages.has(name)) packages.set(name, tool)
  return next(url, context)
} })
const { runTool } = await import(${JSON.stringify(new URL('run-tool.ts', import.meta.url).href)})
const { catalogue } = await import(${JSON.stringify(new URL('catalogue.ts', import.meta.url).href)})
const io = { stdin: [], out() {}, err() {}, prompting: false, watched: false, clock: {}, interrupted: new AbortController().signal }
for (tool of Object.keys(catalogue)) await runTool(tool, ['--help'], {}, io)
console.log(JSON.stringify([...packages]))
process.exit(0)
`

/** Modules that run a node, connect to one, or are large. */
const HEAVY = new Set([
  'client',
  'protocol',
  'broker',
  'wire',
  'log',
  'config',
  'group',
  'txn',
  'raft',
])

test('the help of a tool loads no code that connects to a cluster', () => {
  assert.ok(Object.keys(catalogue).length > 25)
  const output = execFileSync(
    process.execPath,
    ['--disable-warning=ExperimentalWarning', '--input-type=module', '-e', program],
    {
      encoding: 'utf8',
    },
  )
  const loaded: [string, string][] = JSON.parse(output.trim().split('\n').at(-1) ?? '')
  assert.ok(loaded.some(([name]) => name === 'stdx'))
  assert.deepEqual(
    loaded.filter(([name]) => HEAVY.has(name)),
    [],
    'packages, and the tool that loaded each first',
  )
})
