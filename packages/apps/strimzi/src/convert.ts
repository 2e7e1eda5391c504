import { globSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { CommandError } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import { convertStrimzi } from './conversion.ts'
import type { Conversion, ConversionOptions } from './conversion.ts'
import { parseResources, resourcesText } from './documents.ts'
import type { Input } from './documents.ts'

const NOT_ALL_HONOURED = 3

export interface ConvertOptions extends ConversionOptions {
  readonly force?: boolean
  readonly output?: string
}

/** Prints the converted resources, and the findings on standard error. Returns the exit code. */
export async function convert(
  terminal: Pick<Terminal, 'stdin' | 'out' | 'err'>,
  paths: readonly string[],
  options: ConvertOptions,
): Promise<number> {
  const inputs: Input[] = []
  for (const path of paths.flatMap(listFiles)) {
    const bytes = path === '-' ? await buffer(terminal.stdin) : readFileSync(path)
    inputs.push(...parseResources(path, bytes.toString()))
  }
  if (inputs.length === 0) throw new CommandError(`There is no resource in ${paths.join(', ')}`)
  const { resources, findings } = convertStrimzi(inputs, options)
  const [errors, warnings, notes] = ['error', 'warning', 'note'].map(
    (wanted) => findings.filter(({ level }) => level === wanted).length,
  )
  const isRefused = errors !== 0 && options.force !== true
  const written = isRefused ? [] : resources
  if (options.output === 'json')
    await terminal.out(`${JSON.stringify({ resources: written, findings })}\n`)
  else {
    await terminal.out(resourcesText(written))
    terminal.err(findingsText(findings))
  }
  terminal.err(
    `Resources written: ${written.length}. Errors: ${errors}, warnings: ${warnings}, notes: ${notes}.\n`,
  )
  if (isRefused) terminal.err('Correct the errors, or accept what they describe with --force.\n')
  if (written.length === 0) return 1
  return errors === 0 && warnings === 0 ? 0 : NOT_ALL_HONOURED
}

function listFiles(path: string): string[] {
  if (path === '-') return [path]
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats === undefined) throw new CommandError(`There is no file or folder ${path}`)
  if (!stats.isDirectory()) return [path]
  return globSync('**/*.{yaml,yml,json}', { cwd: path })
    .toSorted()
    .map((name) => join(path, name))
}

function findingsText(findings: Conversion['findings']): string {
  const groups = Map.groupBy(findings, ({ source, resource }) => `${source}: ${resource}`)
  const lines = [...groups].flatMap(([heading, group]) => [
    heading,
    ...group.flatMap(({ level, path, message, fields }) => [
      `  ${level.padEnd(7)} ${path}: ${message}`,
      ...(path === 'status' ? [] : fields).map((field) => `            ${field}`),
    ]),
  ])
  return lines.map((line) => `${line}\n`).join('')
}
