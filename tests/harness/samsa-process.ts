import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { exited, run, start } from './children.ts'
import type { Outcome } from './children.ts'
import { eventually } from './eventually.ts'
import { BrokerNode } from './nodes.ts'

/** A command of Samsa that runs until it is stopped, in a folder of its own. */
export class SamsaProcess implements AsyncDisposable {
  readonly dir = mkdtempSync(join(tmpdir(), 'samsa-process-'))
  /** Standard output and error of the last start. */
  output = ''
  readonly #checkout: string | undefined
  #child: ReturnType<typeof start> | undefined

  /** `checkout` is another checkout of Samsa, which runs instead of this one. */
  constructor(checkout?: string) {
    this.#checkout = checkout
  }

  get pid(): number {
    return this.#child?.pid ?? -1
  }

  get isRunning(): boolean {
    return this.#child?.exitCode === null && this.#child.signalCode === null
  }

  /** Resolves as soon as the output matches. */
  start(
    args: readonly string[],
    ready = /Ctrl-C/,
    variables: NodeJS.ProcessEnv = {},
  ): Promise<void> {
    const [command = '', ...rest] = BrokerNode.samsa(args, this.#checkout)
    const child = (this.#child = start(command, rest, {
      cwd: this.dir,
      env: { ...process.env, ...variables },
    }))
    this.output = ''
    return new Promise((resolve, reject) => {
      for (const stream of [child.stdout, child.stderr])
        stream.on('data', (chunk) => ready.test((this.output += chunk)) && resolve())
      child.on('close', () => reject(new Error(`samsa ${args[0]} has ended:\n${this.output}`)))
    })
  }

  /** A row of the start page; empty if there is none. */
  row(label: string): string {
    return new RegExp(`^  ${label} +(.*)$`, 'm').exec(this.output)?.[1] ?? ''
  }

  /** Runs another command in the folder. */
  run(...args: string[]): Promise<Outcome> {
    const [command = '', ...rest] = BrokerNode.samsa(args, this.#checkout)
    return run(command, rest, { cwd: this.dir, timeoutMs: 300_000 })
  }

  /** Waits until the body of a URL matches. */
  async serves(url: string, pattern: RegExp): Promise<void> {
    const obstacle = async (): Promise<string | undefined> => {
      const body = await (await fetch(url)).text()
      return pattern.test(body)
        ? undefined
        : `${body.slice(0, 1000)}\n${this.complaints.join('\n')}`
    }
    await eventually(`${url} matches ${pattern}`, obstacle, 90_000)
  }

  get complaints(): string[] {
    return this.output.split('\n').filter((line) => / (WARN|ERROR) |Warning/.test(line))
  }

  /** Resolves to the exit code. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | undefined> {
    this.#child?.kill(signal)
    return this.#child && (await exited(this.#child))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop('SIGKILL')
    rmSync(this.dir, { recursive: true, force: true })
  }
}
