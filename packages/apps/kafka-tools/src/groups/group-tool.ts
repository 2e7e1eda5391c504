import type { Admin, ConsumerGroupDescription } from '@samsa/client'
import { usualAccess, withAccess } from '../cluster/access.ts'
import { JavaError, stackTrace } from '../java/java-error.ts'
import type { JoptChecks, JoptOptions } from '../options/jopt.ts'
import type { ToolIo } from '../tool-io.ts'
import { isUsageError } from './group-checks.ts'

/** The arguments of each command. */
export interface GroupTool {
  readonly io: ToolIo
  readonly admin: Admin
  readonly options: JoptOptions
  readonly checks: JoptChecks
  /** `--timeout`, for each request to the cluster. */
  readonly timeoutMs: number
}

export function printError(io: ToolIo, message: string): void {
  io.out(`\nError: ${message}\n`)
}

/** Prints warnings about the state of a group. Returns whether there is anything to print. */
export function isWorthPrinting(
  io: ToolIo,
  group: ConsumerGroupDescription,
  rowCount: number,
): boolean {
  switch (group.state) {
    case 'Dead':
      printError(io, `Consumer group '${group.groupId}' does not exist.`)
      return false
    case 'Empty':
      io.err(`\nConsumer group '${group.groupId}' has no active members.\n`)
      break
    case 'PreparingRebalance':
    case 'CompletingRebalance':
    case 'Assigning':
    case 'Reconciling':
      io.err(`\nWarning: Consumer group '${group.groupId}' is rebalancing.\n`)
      break
    default:
  }
  return rowCount > 0
}

/** Runs a command with a connection to the cluster that the options name. */
export async function runVerb(
  checks: JoptChecks,
  verb: (tool: GroupTool) => Promise<void>,
): Promise<void> {
  const { io, options } = checks
  await withAccess(usualAccess(options), ({ admin }) =>
    verb({ io, admin, options, checks, timeoutMs: options.int('timeout') ?? 30_000 }),
  )
}

/** Prints why a command has failed, with the usage if the command line is the cause. */
export function printFailure(checks: JoptChecks, type: string, error: unknown): void {
  if (!(error instanceof JavaError)) throw error
  if (isUsageError(error)) checks.usage(error.message)
  printError(checks.io, `Executing ${type} group command failed due to ${error.message}`)
  checks.io.err(stackTrace(error))
}
