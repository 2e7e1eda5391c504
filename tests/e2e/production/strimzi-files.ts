// Strimzi's own CRDs and sample resources.
import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseResources } from '@samsa/strimzi'
import type { Input } from '@samsa/strimzi'
import { cacheDir } from '../../harness/artifacts.ts'
import { mustRun } from '../../harness/children.ts'

/** It has both v1beta2 and v1. */
const VERSION = '0.49.0'

/**
 * Returns the resources of each YAML file in the tests of Strimzi's API. `STRIMZI_FILES` names
 * another folder, such as one with `examples` and `install` of a release.
 */
export async function strimziFiles(): Promise<Map<string, Input[]>> {
  const folder = process.env['STRIMZI_FILES'] ?? (await download())
  const names = globSync('**/*.yaml', { cwd: folder }).toSorted()
  return new Map(
    names.map((name) => [name, parseResources(name, readFileSync(join(folder, name), 'utf8'))]),
  )
}

async function download(): Promise<string> {
  const folder = join(cacheDir, `strimzi-${VERSION}`)
  if (existsSync(join(folder, 'io'))) return folder
  const args = [`-Dartifact=io.strimzi:api:${VERSION}:jar:tests`, `-DoutputDirectory=${folder}`]
  await mustRun('mvn', ['-q', '-B', 'dependency:copy', ...args], { timeoutMs: 600_000 })
  await mustRun('jar', ['xf', `api-${VERSION}-tests.jar`], { cwd: folder })
  return folder
}
