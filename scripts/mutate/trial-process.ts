// One process of trial.ts: loads one module with a fault in it, as the environment variable TRIAL describes it, and runs test files one after another.
import { test } from 'node:test'
import { pathToFileURL } from 'node:url'

import fc from 'fast-check'

import { root } from '../command.ts'
import { plant } from './plant.ts'
import type { TrialInput } from './trial.ts'

const { tests, fault } = JSON.parse(process.env['TRIAL'] ?? '') as TrialInput

if (fault !== undefined) plant(fault.path, (source) => source.slice(0, fault.start) + fault.after + source.slice(fault.end))
// Each trial sees the same examples, and the first that fails is enough.
fc.configureGlobal({ seed: 1, endOnFailure: true })

for (const path of tests) {
  console.log(`file ${path}`)
  await import(pathToFileURL(root + path).href)
  // Tests run in the order in which they are registered, so this one is the file's last.
  await test('the end of the file', () => {})
}
