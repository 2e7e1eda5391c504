import { createWriteStream, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'

import { cacheDir } from '../../../harness/artifacts.ts'
import { exited, start } from '../../../harness/children.ts'
import { eventually } from '../../../harness/eventually.ts'

const SMALL = ['-Xmx512m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC']

/** The processes of a system in Java. Their output goes to `.cache/SYSTEM-logs/NAME.log`. */
export class Jvms implements AsyncDisposable {
  readonly #running = new Map<string, ReturnType<typeof start>>()
  readonly #logsDir: string
  readonly #java: string
  readonly #dir: string
  readonly #variables: Record<string, string>

  constructor(system: string, java: string, dir: string, variables: Record<string, string>) {
    this.#logsDir = join(cacheDir, `${system}-logs`)
    this.#java = java
    this.#dir = dir
    this.#variables = variables
    rmSync(this.#logsDir, { recursive: true, force: true })
    mkdirSync(this.#logsDir)
  }

  start(name: string, args: readonly string[]): void {
    const env = { ...process.env, ...this.#variables }
    const child = start(this.#java, [...SMALL, ...args], { cwd: this.#dir, env })
    const output = createWriteStream(join(this.#logsDir, `${name}.log`), { flags: 'a' })
    for (const stream of [child.stdout, child.stderr]) stream.pipe(output, { end: false })
    child.on('close', () => output.end())
    this.#running.set(name, child)
  }

  /** Waits for a status of 200. Rejects as soon as one of the processes has exited. */
  async serve(url: string): Promise<void> {
    const findExited = (): string | undefined =>
      [...this.#running].find(([, child]) => child.exitCode !== null)?.[0]
    const obstacle = async (): Promise<string | undefined> => {
      if (findExited()) return undefined
      const response = await fetch(url)
      const body = await response.text()
      return response.ok ? undefined : `${response.status} ${body}`
    }
    await eventually(`${url} responds`, obstacle, 400_000)
    const name = findExited()
    if (name) throw new Error(`${name} has exited: see ${this.#logsDir}/${name}.log`)
  }

  /** kill -9. */
  async kill(name: string): Promise<void> {
    const child = this.#running.get(name)
    this.#running.delete(name)
    if (child?.kill('SIGKILL')) await exited(child)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#running.keys()].map((name) => this.kill(name)))
  }
}

/** The options that open packages of the JDK, such as `java.base/java.nio`, to reflection. */
export const opens = (...packages: string[]): string[] =>
  packages.map((name) => `--add-opens=${name}=ALL-UNNAMED`)
