import { createNodeWorld } from '@samsa/node-runtime'
import { inputUntil, processInterruption } from '../interruption.ts'
import type { ToolIo } from './tool-io.ts'

/** The process's own streams. */
export function processIo(): ToolIo {
  const interruption = processInterruption()
  // Java's clients write warnings to their log. Ours would appear as Node's warnings.
  process.removeAllListeners('warning')
  const { stdin, stdout, stderr } = process
  // A reader that has gone ends a tool, as a broken pipe ends any program.
  stdout.on('error', () => process.exit(141))
  let pendingWrites = 0
  const waiters: (() => void)[] = []
  const wrote = (error?: Error | null): void => {
    // After a failed write nothing may be committed, until the process exits.
    if (!error && --pendingWrites === 0) for (const resolve of waiters.splice(0)) resolve()
  }
  return {
    stdin: inputUntil(stdin, interruption),
    out: (bytes) => {
      pendingWrites++
      stdout.write(bytes, wrote)
    },
    written: async () => {
      if (pendingWrites > 0) await new Promise<void>((resolve) => waiters.push(resolve))
    },
    err: (text) => {
      stderr.write(text)
    },
    prompting: stdin.isTTY && stdout.isTTY,
    watched: stderr.isTTY && !stdout.isTTY,
    clock: createNodeWorld().clock,
    get interrupted() {
      return interruption.signal
    },
  }
}
