import { createNodeWorld } from '@samsa/node-runtime'
import { inputUntil, processInterruption } from '@samsa/terminal'
import type { ToolIo } from './tool-io.ts'

/** The exit code of a program that SIGPIPE has ended. */
const BROKEN_PIPE = 141

/** The process's own streams. */
export function processIo(): ToolIo {
  const interruption = processInterruption()
  // Java's clients write warnings to their log. Ours would appear as Node's warnings.
  process.removeAllListeners('warning')
  const { stdin, stdout, stderr } = process
  let pendingWrites = 0
  let isBroken = false
  const waiters: ((isWritten: boolean) => void)[] = []
  const wrote = (error?: Error | null): void => {
    if (error) return
    pendingWrites--
    if (pendingWrites === 0) for (const resolve of waiters.splice(0)) resolve(true)
  }
  // A reader that has gone ends a tool, as a broken pipe ends any program. One that waits for
  // `written` first leaves its group.
  stdout.on('error', () => {
    if (isBroken) return
    isBroken = true
    if (waiters.length === 0) process.exit(BROKEN_PIPE)
    process.once('exit', () => (process.exitCode = BROKEN_PIPE))
    for (const resolve of waiters.splice(0)) resolve(false)
  })
  return {
    stdin: inputUntil(stdin, interruption),
    out: (bytes) => {
      pendingWrites++
      stdout.write(bytes, wrote)
    },
    written: async () => {
      if (isBroken) return false
      if (pendingWrites === 0) return true
      return await new Promise<boolean>((resolve) => waiters.push(resolve))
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
