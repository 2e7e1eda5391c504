// Starts a process of the application, and calls it.
import type { ChildProcessWithoutNullStreams } from 'node:child_process'
import { appendFileSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'
import { CallLink, messageOf, present } from '@samsa/stdx'
import { exited, start } from '../../harness/children.ts'
import type { Difference } from '../../harness/ledger/journal.ts'
import { heapProbe } from '../../harness/process-usage.ts'
import { HEAP_EVERY_MS } from './site.ts'
import type { Site } from './site.ts'

/** What has happened since the last call. */
export interface Status {
  readonly entries: number
  readonly sessions: { readonly kind: string; readonly hasSucceeded: boolean }[]
  readonly errors: readonly string[]
  /** Of the whole run. */
  readonly differences: number
  readonly latenciesMs: readonly number[]
}

type Role = 'main' | 'second' | 'probe'

/** The second process and the probe have only `begin` and `status`. */
export interface Calls {
  begin(): Promise<void>
  status(): Status
  progress(): Promise<void>
  restartClients(): Promise<void>
  allowSinkRepeats(sinceMs: number): void
  /** Ends the load. */
  audit(): Promise<Difference[]>
}

/** Each message is a line of JSON. */
export function linkOver(input: Readable, output: Writable): CallLink<Calls> {
  const link = new CallLink<Calls>((message) => output.write(`${JSON.stringify(message)}\n`), {
    encode: messageOf,
    decode: (text) => new Error(String(text)),
    unobserved: console.error,
  })
  createInterface(input).on('line', (line) => link.receive(JSON.parse(line)))
  return link
}

export class Application implements AsyncDisposable {
  readonly heapDir: string
  readonly #site: Site
  readonly #role: Role
  #running: { child: ChildProcessWithoutNullStreams; link: CallLink<Calls> } | undefined

  constructor(site: Site, role: Role) {
    this.#site = site
    this.#role = role
    this.heapDir = join(site.folder, `${role}-heaps`)
    mkdirSync(this.heapDir)
  }

  get pid(): number {
    return this.#running?.child.pid ?? 0
  }

  get running(): boolean {
    return this.#running?.child.exitCode === null && this.#running.child.signalCode === null
  }

  get link(): CallLink<Calls> {
    return present(this.#running, 'the application has been started').link
  }

  async start(): Promise<void> {
    const [site, role] = [this.#site, this.#role]
    const program = join(import.meta.dirname, 'application-main.ts')
    // V8 would enlarge the young generation at any time, by more than the verdict allows.
    const flags = ['--expose-gc', '--max-semi-space-size=4']
    const child = start(process.execPath, [...flags, program, JSON.stringify(site), role], {
      env: {
        ...process.env,
        ...(role === 'main' && heapProbe(this.heapDir, HEAP_EVERY_MS)),
        NODE_EXTRA_CA_CERTS: join(site.folder, 'samsa-security/ca.pem'),
      },
    })
    const [link, logFile] = [linkOver(child.stdout, child.stdin), join(site.folder, `${role}.log`)]
    child.stderr.on('data', (chunk: Buffer) => appendFileSync(logFile, chunk))
    child.on('exit', () => link.close(new Error(`The application has ended: see ${logFile}`)))
    this.#running = { child, link }
    await link.call('begin')
  }

  signal(signal: NodeJS.Signals): void {
    this.#running?.child.kill(signal)
  }

  async kill(): Promise<void> {
    this.signal('SIGKILL')
    if (this.#running) await exited(this.#running.child)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.kill()
  }
}
