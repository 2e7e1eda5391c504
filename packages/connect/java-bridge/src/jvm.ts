import { spawn } from 'node:child_process'
import type { ChildProcessWithoutNullStreams } from 'node:child_process'
import { createInterface } from 'node:readline'
import { exchange } from '@samsa/http'
import type { Reply } from '@samsa/http'
import { endsWithin } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { messageOf, ownValue } from '@samsa/stdx'
import { LOOPBACK } from './proxy-rules.ts'

const CALL_PREFIX = 'samsa:'

export interface JavaRequest {
  readonly method: string
  /** With its query. */
  readonly path: string
  readonly body: string
}

export interface JvmOptions {
  readonly world: World
  readonly java: string
  readonly flags: readonly string[]
  readonly workerId: string
  readonly properties: Readonly<Record<string, string>>
  /** What java/samsa/Host.java may call. */
  readonly calls: Readonly<Record<string, (parameters: never) => unknown>>
  /** Selects the exception that Java throws for the error of a call. */
  readonly classifyError: (error: unknown) => 'retriable' | 'data' | ''
  readonly printed: (line: string) => void
}

/**
 * One process of Apache Kafka's worker. It ends when its standard input does, so it cannot outlive
 * this thread. Its secrets reach it there too, and are in no file or argument.
 */
export class Jvm {
  /** Resolves to how it has ended. */
  readonly ended: Promise<string>
  /** Undefined until its REST API is ready. */
  port: number | undefined
  hasEnded = false
  readonly #world: World
  readonly #child: ChildProcessWithoutNullStreams
  readonly #token: string
  readonly #classifyError: JvmOptions['classifyError']

  constructor({
    world,
    java,
    flags,
    workerId,
    properties,
    calls,
    classifyError,
    printed,
  }: JvmOptions) {
    this.#classifyError = classifyError
    this.#world = world
    const token = (this.#token = Buffer.from(world.random.bytes(32)).toString('hex'))
    // Ctrl-C must not reach it, since Samsa stops it in order.
    const options = { detached: true, windowsHide: true }
    const child = (this.#child = spawn(java, [...flags, 'samsa.Main'], options))
    this.ended = new Promise((resolve) => {
      child.on('error', (error) => resolve(`cannot start: ${error.message}`))
      child.on('exit', (code, signal) => resolve(`has exited with ${signal ?? `code ${code}`}`))
    })
    void this.ended.then(() => (this.hasEnded = true))
    child.stdin.on('error', () => undefined)
    const allCalls = {
      ...calls,
      settings: () => ({ token, workerId, properties }),
      listening: ({ port }: { port: number }) => void (this.port = port),
    }
    createInterface(child.stderr).on('line', printed)
    createInterface(child.stdout).on('line', (line) => {
      if (!line.startsWith(CALL_PREFIX)) return printed(line)
      this.#respond(allCalls, line.slice(CALL_PREFIX.length)).catch(() => this.kill())
    })
  }

  get pid(): number | undefined {
    return this.#child.pid
  }

  request(request: JavaRequest, timeoutMs: number): Promise<Reply> {
    const { network, clock } = this.#world
    const address = { host: LOOPBACK, port: this.port ?? 0 }
    const headers = { authorization: `Bearer ${this.#token}` }
    return exchange(network, clock, address, { ...request, headers, timeoutMs })
  }

  /** Lets the tasks commit, for at most `timeoutMs`. */
  async stop(timeoutMs: number): Promise<void> {
    this.#send({ stop: true })
    if (!(await endsWithin(this.#world.clock, timeoutMs, this.ended))) this.kill()
    await this.ended
  }

  kill(): void {
    this.#child.kill('SIGKILL')
  }

  async #respond(calls: JvmOptions['calls'], json: string): Promise<void> {
    const call: { id: number; method: string; with: never } = JSON.parse(json)
    try {
      this.#send({ id: call.id, result: await ownValue(calls, call.method)?.(call.with) })
    } catch (error) {
      this.#send({ id: call.id, error: messageOf(error), kind: this.#classifyError(error) })
    }
  }

  #send(message: object): void {
    this.#child.stdin.write(`${JSON.stringify(message)}\n`)
  }
}
