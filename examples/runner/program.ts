import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'

import { start } from '../../tests/harness/children.ts'

const STOP_MS = 60_000

export interface ProgramOptions {
  readonly name: string
  readonly file: string
  readonly args: readonly string[]
  readonly cwd: string
  readonly env: Readonly<Record<string, string>>
  /** 0 means no kills; see kill-switch.ts. */
  readonly killDepth: number
  /** Called if the program ends with an error. */
  readonly fail: (error: Error) => void
}

/**
 * A process of an example. It is started again after each kill, as systemd or Kubernetes would do.
 */
export class Program {
  readonly name: string
  /** What it has printed in all its lives. */
  readonly lines: string[] = []
  readonly #options: ProgramOptions
  readonly #stepsFile: string
  #child: ChildProcess | undefined
  #isStopping = false
  #ended = Promise.resolve()

  constructor(options: ProgramOptions) {
    this.name = options.name
    this.#options = options
    this.#stepsFile = join(options.cwd, `${options.name}.steps`)
    appendFileSync(this.#stepsFile, '')
  }

  /** Resolves when it has ended and is not started again. */
  get ended(): Promise<void> {
    return this.#ended
  }

  /** The steps after which it was killed. */
  get kills(): string[] {
    return readFileSync(this.#stepsFile, 'utf8').split('\n').slice(0, -1)
  }

  start(): void {
    this.#isStopping = false
    this.#ended = this.#supervise().catch(this.#options.fail)
  }

  async restart(): Promise<void> {
    await this.stop()
    this.start()
  }

  /** Sends the signal and waits for the end. A program that ignores it fails the example. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    this.#isStopping = true
    this.#child?.kill(signal)
    const timer = setTimeout(() => {
      this.#options.fail(new Error(`${this.name} did not end after ${signal}`))
      this.#child?.kill('SIGKILL')
    }, STOP_MS)
    await this.#ended
    clearTimeout(timer)
  }

  async #supervise(): Promise<void> {
    for (;;) {
      const killsBefore = this.kills.length
      const [code, signal] = await once(this.#spawn(), 'close')
      const step = this.kills[killsBefore]
      if (step !== undefined) this.#print(`kill -9 after ${step}`)
      const wasStopped = this.#isStopping && code === null
      if (code === 0 || wasStopped) return
      if (step === undefined)
        throw new Error(`${this.name} ended with ${signal ?? `exit code ${code}`}`)
    }
  }

  #spawn(): ChildProcess {
    const { file, args, cwd, env, killDepth } = this.#options
    const preload = killDepth === 0 ? [] : ['--import', import.meta.resolve('./kill-switch.ts')]
    const child = start(
      process.execPath,
      ['--disable-warning=ExperimentalWarning', ...preload, file, ...args],
      {
        cwd,
        env: { ...process.env, ...env, KILLED_STEPS: this.#stepsFile, KILL_DEPTH: `${killDepth}` },
      },
    )
    for (const input of [child.stdout, child.stderr])
      createInterface({ input }).on('line', (line) => {
        this.lines.push(line)
        this.#print(line)
      })
    return (this.#child = child)
  }

  #print(line: string): void {
    console.log(`${this.name.padStart(16)} | ${line}`)
  }
}
