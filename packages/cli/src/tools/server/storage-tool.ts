import { compileNodeAhead } from '../../compile-cache.ts'
import { CommandError } from '../../terminal.ts'
import { ArgumentError, HelpShown, parseArguments } from '../options/argparse.ts'
import type { Tool } from '../tool-io.ts'
import { storageParser } from './storage-options.ts'

/** `kafka-storage`. */
export const storageTool: Tool = async (io, args) => {
  // A file of arguments is read by the tool itself.
  if (!args.some((arg) => arg.startsWith('@'))) {
    try {
      parseArguments(io, storageParser, args)
    } catch (error) {
      if (error instanceof HelpShown) return 0
      if (!(error instanceof ArgumentError)) throw error
      error.print(io)
      return 1
    }
  }
  return await runStorage(
    'kafka-storage',
    args,
    (line) => io.out(`${line}\n`),
    (line) => io.err(`${line}\n`),
  )
}

/** Runs the storage tool under a name. If a directory was formatted, also compiles the code of a node. */
export async function runStorage(
  program: string,
  args: readonly string[],
  out: (line: string) => void,
  err: (line: string) => void,
): Promise<number> {
  const { runStorageTool } = await import('@samsa/metadata')
  const { storageWorld } = await import('./storage-world.ts')
  const { readConfiguration, storageConfigOf } = await import('../../configuration.ts')
  const code = runStorageTool(args, {
    ...storageWorld(),
    program,
    out,
    err,
    loadConfig: (path) => {
      const { config, problems } = readConfiguration(path)
      if (config === undefined) throw new CommandError(problems.join('\n'))
      return storageConfigOf(config)
    },
  })
  if (code === 0 && args[0] === 'format') await compileNodeAhead()
  return code
}
