// Calls an exported function in a process of its own, which has a heap of 256 MiB.
import assert from 'node:assert/strict'
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { Connection } from '../connection.ts'

/** The process must end by itself within this time after the function has returned. */
const EXIT_MS = 20_000

/** `file` is beside this one and exports `task`. The input and the result travel as JSON. */
export async function inChild<Input extends Connection, Result>(
  file: string,
  task: (input: Input) => Promise<Result>,
  input: Input,
  signal: AbortSignal,
): Promise<Result> {
  const child = fork(import.meta.filename, [file, task.name, JSON.stringify(input)], {
    execArgv: ['--no-warnings', '--expose-gc', '--max-heap-size=256'],
    env: { ...process.env, NODE_COMPILE_CACHE: join(input.folder, 'compile-cache') },
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    signal,
  })
  let result: Result | undefined
  child.once('message', (message) => {
    result = message as Result
    setTimeout(() => child.kill(), EXIT_MS).unref()
  })
  const [[code], errors] = await Promise.all([
    once(child, 'close'),
    text(child.stderr ?? assert.fail()),
  ])
  assert.ok(!child.killed, 'something keeps the process alive after close')
  assert.ok(code === 0 && result !== undefined, `the process has failed: ${errors}`)
  return result
}

if (import.meta.main) {
  const [file, name = '', input = ''] = process.argv.slice(2)
  process.once('disconnect', () => process.exit(1)).channel?.unref()
  const tasks = await import(`./${file}`)
  process.send?.(await tasks[name](JSON.parse(input)))
}
