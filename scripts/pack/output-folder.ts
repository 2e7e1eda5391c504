import { mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'

/** What packing and releasing write. */
const OWN = /^(declared|packages|provenance\.json|samsa.*\.tgz)$/
/** The file of macOS's Finder. */
const KEPT = '.DS_Store'

/**
 * Creates the folder, or removes the results of an earlier run from it. Throws if it has anything
 * else.
 */
export function prepareOutput(folder: string): void {
  mkdirSync(folder, { recursive: true })
  const names = readdirSync(folder).filter((name) => name !== KEPT)
  const other = names.find((name) => !OWN.test(name))
  if (other !== undefined)
    throw new Error(
      `${folder} has ${other}, which packing did not write. Remove it, or name an empty folder with --out.`,
    )
  for (const name of names) rmSync(join(folder, name), { recursive: true })
}
