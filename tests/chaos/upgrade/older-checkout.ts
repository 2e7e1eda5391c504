import { existsSync, mkdtempSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { cacheDir, repositoryDir } from '../../harness/artifacts.ts'
import { mustRun, run } from '../../harness/children.ts'

/**
 * The version from which the suite upgrades: before the inventory of state, the newer keys of links,
 * and versions in the reports of nodes. `doomed.ts` and `link.ts` rely on what it lacks.
 */
const OLDER_COMMIT = '51c7df6dec46ade7f571257954c9c8ac714ea389'

/** The folder of that commit with its dependencies. It is installed once. */
export async function olderCheckout(): Promise<string> {
  const folder = join(cacheDir, `samsa-${OLDER_COMMIT.slice(0, 9)}`)
  if (existsSync(folder)) return folder
  const cwd = repositoryDir
  if ((await run('git', ['cat-file', '-e', `${OLDER_COMMIT}^{commit}`], { cwd })).code !== 0)
    throw new Error(
      `This checkout lacks the commit ${OLDER_COMMIT}. In a shallow clone, run: git fetch --unshallow`,
    )
  const partial = mkdtempSync(`${folder}-`)
  try {
    const archive = join(partial, 'sources.tar')
    await mustRun('git', ['archive', '--output', archive, OLDER_COMMIT], { cwd })
    await mustRun('tar', ['-xf', archive], { cwd: partial })
    rmSync(archive)
    const install = ['ci', '--omit=dev', '--ignore-scripts', '--prefer-offline']
    await mustRun('npm', install, { cwd: partial, timeoutMs: 900_000 })
    renameSync(partial, folder)
  } finally {
    rmSync(partial, { recursive: true, force: true })
  }
  return folder
}
