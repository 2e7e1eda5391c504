import { existsSync, readFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { unlessThrown, VERSION } from '@samsa/stdx'

const COMMIT = /^[\da-f]{9}/

/**
 * The release, and the commit if it is known, as `git describe` joins them: `0.1.0-g82d5fe4be`. It
 * reads the installation in `folder`, so a node must call it at its start, before that is replaced.
 */
export function buildVersion(folder = import.meta.dirname): string {
  const commit = COMMIT.exec(unlessThrown(() => findCommit(folder)) ?? '')?.[0]
  return commit === undefined ? VERSION : `${VERSION}-g${commit}`
}

/** A tarball has it in its manifest. Another program that has bundled this code has none. */
function findCommit(folder: string): string | undefined {
  const manifest = join(folder, 'package.json')
  if (!existsSync(manifest))
    return dirname(folder) === folder ? undefined : findCommit(dirname(folder))
  const { name, gitHead } = JSON.parse(read(manifest))
  if (name === '@samsa/platform') return headOf(join(folder, '../../../.git'))
  return /^(samsa$|@samsa\/)/.test(name) ? gitHead : undefined
}

/** It reads the files of a clone, because a node should not need the program. */
function headOf(git: string): string | undefined {
  const head = read(join(git, 'HEAD'))
  const branch = /^ref: (.*)/.exec(head)?.[1]
  if (branch === undefined) return head
  if (existsSync(resolve(git, branch))) return read(resolve(git, branch))
  return read(join(git, 'packed-refs'))
    .split('\n')
    .find((line) => line.endsWith(` ${branch}`))
}

function read(path: string): string {
  return readFileSync(path, 'utf8')
}
