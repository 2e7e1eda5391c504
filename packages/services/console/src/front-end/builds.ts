// Finds the built page, and builds it if a clone has none for its sources
// (docs/internals/adr/0031).
import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'
import { join, relative, resolve } from 'node:path'
import { promisify } from 'node:util'

const PACKAGE = join(import.meta.dirname, '../..')
/** An archive has the page beside its bundled code. */
const PACKED = join(import.meta.dirname, 'web')
/** The folders from which the page imports code. */
const SOURCES = ['web', 'src/api', '../../foundation/stdx/src']
const BUILD_TIMEOUT_MS = 120_000

/** The files below an absolute folder, relative to it and sorted. */
export async function filesIn(folder: string): Promise<string[]> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true })
  const files = entries.filter((entry) => entry.isFile())
  // Within an archive of Yarn's Plug'n'Play, `parentPath` is relative to the folder.
  return files
    .map((file) =>
      relative(folder, resolve(folder, file.parentPath, file.name)).replaceAll('\\', '/'),
    )
    .sort()
}

/**
 * The folder for the build of the current sources. Its name is their hash; package.json stands for
 * the libraries.
 */
export async function buildFolder(packageFolder = PACKAGE): Promise<string> {
  const paths = ['package.json']
  for (const folder of SOURCES)
    paths.push(...(await filesIn(join(packageFolder, folder))).map((path) => `${folder}/${path}`))
  const hash = createHash('sha256').update(paths.join())
  for (const content of await Promise.all(paths.map((path) => readFile(join(packageFolder, path)))))
    hash.update(content)
  return join(packageFolder, '.cache/web', hash.digest('hex').slice(0, 16))
}

/**
 * The folder of the built page. A build runs in a child process, so the server neither waits for it
 * nor keeps its memory.
 */
export async function builtPage(): Promise<string> {
  if (existsSync(PACKED)) return PACKED
  const folder = await buildFolder()
  if (!existsSync(folder))
    await promisify(execFile)(process.execPath, [join(PACKAGE, 'web/build.ts')], {
      timeout: BUILD_TIMEOUT_MS,
    })
  return folder
}
