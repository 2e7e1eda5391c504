import { basename, normalize } from 'node:path'

/**
 * The arguments that a script passes to `samsa` before those of its command line; undefined for
 * another program. A clone has one script. An installed package and the image have one for `samsa`,
 * and one for each tool.
 */
export function impliedArguments(script: string): string[] | undefined {
  const name = basename(script).replace(/\.(sh|c?js)$/, '')
  if (name === 'samsa' || normalize(script).endsWith(normalize('/samsa/src/main.ts'))) return []
  return /^(kafka|connect)-/.test(name) ? ['tool', name] : undefined
}
