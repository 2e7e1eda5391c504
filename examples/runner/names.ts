import { globSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** The folders that have a scenario. */
export const exampleNames = globSync('*/scenario.ts', { cwd: join(import.meta.dirname, '..') })
  .map(dirname)
  .sort()
