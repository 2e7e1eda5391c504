import { ToolExit } from '@samsa/terminal'
import type { JavaError } from './java/java-error.ts'
import { stackTrace, TERSE } from './java/java-error.ts'
import { asJavaError } from './cluster/kafka-error.ts'
import { usualAccess, withAccess } from './cluster/access.ts'
import type { Access } from './cluster/cluster-access.ts'
import { logLine } from './java/log-line.ts'
import type { JoptOptions } from './options/jopt.ts'
import type { Tool, ToolIo } from './tool-io.ts'

/**
 * A tool that prints the message and stack trace of an error to standard error and ends with code
 * 1.
 */
export function plainTool(
  run: (io: ToolIo, args: readonly string[]) => Promise<void>,
  report: (io: ToolIo, error: JavaError) => void = printError,
): Tool {
  return async (io, args) => {
    try {
      await run(io, args)
      return 0
    } catch (error) {
      if (error instanceof ToolExit || error instanceof TypeError || error instanceof RangeError)
        throw error
      report(io, asJavaError(error))
      return 1
    }
  }
}

/**
 * A tool that prints an error of its work to standard output and logs the stack trace. Earlier
 * errors are handled as in `plainTool`.
 */
export function loggedTool(
  { command, logger }: { readonly command: string; readonly logger: string },
  checked: (io: ToolIo, args: readonly string[]) => JoptOptions,
  work: (io: ToolIo, access: Access, options: JoptOptions) => Promise<void>,
): Tool {
  return plainTool(async (io, args) => {
    const options = checked(io, args)
    await withAccess(usualAccess(options), async (access) => {
      try {
        await work(io, access, options)
      } catch (error) {
        if (error instanceof ToolExit || error instanceof TypeError || error instanceof RangeError)
          throw error
        const failure = asJavaError(error)
        io.out(`Error while executing ${command} command : ${failure.message}\n`)
        logLine(io, 'ERROR', logger, stackTrace(failure))
        throw new ToolExit(1)
      }
    })
  })
}

function printError(io: ToolIo, error: JavaError): void {
  io.err(`${error.message}\n`)
  if (error.className !== TERSE) io.err(`${stackTrace(error)}\n`)
}
