import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { createNodeWorld } from '@samsa/node-runtime'
import { SOURCE_FOLDER } from '@samsa/platform/setup'
import { CommandError } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'

/**
 * Writes generated code to `out`, or to standard output. With `check` it only compares, and the
 * error says that the file does not match its `origin`.
 */
export async function writeGenerated(
  terminal: Terminal,
  source: string,
  origin: string,
  { out, check = false }: { readonly out?: string; readonly check?: boolean },
): Promise<void> {
  if (check && out === undefined)
    throw new CommandError('--check needs the file to compare with: add --out')
  if (out === undefined) return await terminal.out(source)
  if (existsSync(out) && readFileSync(out, 'utf8').replaceAll('\r\n', '\n') === source)
    return await terminal.out(`${out} is up to date\n`)
  if (check)
    throw new CommandError(`${out} does not match ${origin}; run the command without --check`)
  createNodeWorld().disk.makeDirectory(dirname(out), SOURCE_FOLDER)
  writeFileSync(out, source)
  await terminal.out(`Wrote ${out}\n`)
}
