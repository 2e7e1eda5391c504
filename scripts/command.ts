import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'

/** The repository's root folder. */
export const root = fileURLToPath(new URL('..', import.meta.url))

/** Compiled modules are kept here between runs. */
export const compileCache =
  process.env['NODE_COMPILE_CACHE'] ?? `${root}node_modules/.cache/samsa-compile`

/**
 * Runs a program with our output, from the repository's root; resolves to its exit code. It is ended
 * if this process exits first.
 */
export function run(program: string, args: readonly string[]): Promise<number> {
  return new Promise((resolve) => {
    const child = spawn(program, args, {
      cwd: root,
      stdio: 'inherit',
      env: { ...process.env, NODE_COMPILE_CACHE: compileCache },
    })
    const stop = (): void => void child.kill()
    process.once('exit', stop)
    child.on('close', () => process.off('exit', stop))
    child.on('error', (error) => {
      console.error(`${program}: ${error.message}`)
      resolve(127)
    })
    child.on('exit', (code, signal) => resolve(code ?? (signal === null ? 1 : 128)))
  })
}

interface CopyOptions {
  /** Gets all that the program writes to its two outputs. */
  readonly copy: (chunk: Buffer) => void
  readonly variables?: Readonly<Record<string, string>>
  /** Ends the program. */
  readonly signal?: AbortSignal
}

/** Like {@link run}, for a program without input whose output is also needed later. */
export async function runWithCopy(
  program: string,
  args: readonly string[],
  { copy, variables, signal }: CopyOptions,
): Promise<number> {
  const child = spawn(program, args, {
    cwd: root,
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, NODE_COMPILE_CACHE: compileCache, ...variables },
  })
  const outputs = [child.stdout, child.stderr]
  const stop = (): void => void child.kill()
  signal?.addEventListener('abort', stop)
  for (const output of outputs)
    output.on('data', (chunk: Buffer) => process.stdout.write(chunk)).on('data', copy)
  const closed = new Promise((resolve) => child.once('close', resolve))
  const [code] = await once(child, 'exit')
  signal?.removeEventListener('abort', stop)
  // A process that the program has left behind would keep its output open.
  await Promise.race([closed, once(AbortSignal.timeout(1000), 'abort')])
  for (const output of outputs) output.destroy()
  return typeof code === 'number' ? code : 128
}
