import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'

import { Kafka } from '@samsa/client'
import type { Admin, NewTopic, Producer } from '@samsa/client'

import { freePort } from '../../tests/harness/nodes.ts'
import { compileCache } from '../../scripts/command.ts'
import { Program } from './program.ts'
import { postgresql, rabbitmq } from './servers.ts'
import {
  deleteWithPrefix,
  groupsWithPrefix,
  fetchLag,
  readTopic,
  topicsWithPrefix,
} from './topics.ts'
import type { TextRecord } from './topics.ts'

/** A wait fails after this time without a kill. */
const PATIENCE_MS = 120_000

/**
 * What the file `scenario.ts` of an example exports as `scenario`. It is the demonstration and the
 * test.
 */
export interface Scenario {
  /** The names of all its topics and groups begin with this. */
  readonly prefix: string
  /** They have three partitions, unless they state a number. */
  readonly topics: readonly NewTopic[]
  /** The programs find this server in `DATABASE_URL` or `AMQP_URL`. */
  readonly needs?: 'postgresql' | 'rabbitmq'
  /** Starts the programs, gives them work, and states what must come of it. */
  play(stage: Stage): Promise<void>
}

/** A program that may serve HTTP at `url`. */
export type Service = Program & { readonly url: string }

interface StartOptions {
  /** For its output, and its variable INSTANCE; by default the name of the file. */
  readonly name?: string
  readonly args?: readonly string[]
  readonly env?: Readonly<Record<string, string>>
}

/**
 * The cluster, servers and programs of one run of an example. Disposing of it removes all that it
 * has created.
 */
export class Stage implements AsyncDisposable {
  /** The working directory of the programs. */
  readonly directory = mkdtempSync(join(tmpdir(), 'samsa-example-'))
  /** The variables that all programs get: `KAFKA`, and `DATABASE_URL` or `AMQP_URL`. */
  readonly env: Record<string, string> = {}
  readonly cleanup = new AsyncDisposableStack()
  readonly #folder: string
  readonly #scenario: Scenario
  readonly #killDepth: number
  readonly #programs: Program[] = []
  #clients:
    | { readonly kafka: Kafka; readonly admin: Admin; readonly producer: Producer }
    | undefined
  #failure: Error | undefined

  constructor(folder: string, scenario: Scenario, killDepth: number) {
    this.#folder = folder
    this.#scenario = scenario
    this.#killDepth = killDepth
    process.once('exit', () =>
      rmSync(this.directory, { recursive: true, force: true, maxRetries: 3 }),
    )
  }

  get clients() {
    assert.ok(this.#clients, 'the stage is not prepared')
    return this.#clients
  }

  /**
   * Starts the servers and creates the topics. It rejects a cluster that has topics with the
   * example's prefix, unless `reset` is set.
   */
  async prepare(bootstrapServers: string | undefined, reset: boolean): Promise<void> {
    const { prefix, topics, needs } = this.#scenario
    bootstrapServers ??= this.cleanup.use(
      await (await import('@samsa/testing')).startKafka(),
    ).bootstrapServers
    this.env['KAFKA'] = bootstrapServers
    const kafka = this.cleanup.use(new Kafka({ bootstrapServers }))
    const admin = kafka.admin()
    this.#clients = { kafka, admin, producer: kafka.producer() }

    if (reset) await deleteWithPrefix(admin, prefix)
    const existing = await topicsWithPrefix(admin, prefix)
    if (existing.length > 0)
      throw new Error(
        `The cluster already has ${existing.join(', ')}. --reset deletes all topics and groups that begin with "${prefix}".`,
      )
    // They may belong to other programs, which read other topics.
    const earlierGroups = await groupsWithPrefix(admin, prefix)
    this.cleanup.defer(() => deleteWithPrefix(admin, prefix, earlierGroups))
    const created = await admin.createTopics(topics.map((topic) => ({ partitions: 3, ...topic })))
    created.all()

    if (needs === 'postgresql') this.env['DATABASE_URL'] = await postgresql(this.cleanup)
    if (needs === 'rabbitmq') this.env['AMQP_URL'] = await rabbitmq(this.cleanup)
  }

  /** Starts a file of the example as a process, with a free port in its variable PORT. */
  async start(
    file: string,
    { name = basename(file, '.ts'), args = [], env = {} }: StartOptions = {},
  ): Promise<Service> {
    const port = await freePort()
    const program = new Program({
      name,
      file: join(this.#folder, file),
      args,
      cwd: this.directory,
      env: {
        ...this.env,
        PORT: `${port}`,
        INSTANCE: name,
        NODE_COMPILE_CACHE: compileCache,
        ...env,
      },
      killDepth: this.#killDepth,
      fail: (error) => (this.#failure ??= error),
    })
    this.#programs.push(program)
    program.start()
    return Object.assign(program, { url: `http://127.0.0.1:${port}` })
  }

  /** Sends a record. A value that is not text is sent as JSON. */
  async send(topic: string, key: string, value: unknown): Promise<void> {
    await this.clients.producer.send({
      topic,
      key,
      value: typeof value === 'string' ? value : JSON.stringify(value),
    })
  }

  /**
   * Repeats an HTTP request until it has a response below 500, as a careful client would. Returns
   * the status and the JSON body.
   */
  async request(
    method: string,
    url: string,
    body?: unknown,
  ): Promise<{ status: number; body: Record<string, unknown> }> {
    const content =
      body === undefined
        ? {}
        : { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } }
    return await this.#until(`${method} ${url} gets a response`, async () => {
      const response = await fetch(url, {
        method,
        ...content,
        signal: AbortSignal.timeout(PATIENCE_MS),
      })
      const text = await response.text()
      assert.ok(response.status < 500, text)
      return { status: response.status, body: JSON.parse(text || '{}') }
    })
  }

  /** The committed records of a topic. */
  async records(topic: string): Promise<TextRecord[]> {
    return await readTopic(this.clients.kafka, topic)
  }

  /** The JSON values of a topic by key, in their order. */
  async values<T>(topic: string): Promise<Record<string, T[]>> {
    const values: Record<string, T[]> = {}
    for (const { key, value } of await this.records(topic))
      (values[String(key)] ??= []).push(JSON.parse(value ?? 'null'))
    return values
  }

  /**
   * Waits until a group has committed all records of these topics. After that, no restart can
   * repeat their effects.
   */
  async caughtUp(group: string, ...topics: string[]): Promise<void> {
    const { kafka, admin } = this.clients
    await this.#until(`${group} has committed ${topics.join(', ')}`, async () => {
      for (const topic of topics) assert.equal(await fetchLag(kafka, admin, group, topic), 0)
    })
  }

  /** Waits until `read` returns the expected value, and prints it. */
  async expect(what: string, read: () => unknown, expected: unknown): Promise<void> {
    await this.#until(what, async () => {
      const actual: unknown = JSON.parse(JSON.stringify((await read()) ?? null))
      if (!isDeepStrictEqual(actual, expected)) assert.deepEqual(actual, expected)
    })
    console.log(`ok: ${what}: ${JSON.stringify(expected)}`)
  }

  async stay(): Promise<void> {
    console.log(
      `\nKafka is at ${this.env['KAFKA']}, and the files are in ${this.directory}. Press Enter to stop.`,
    )
    await Promise.race([once(process.stdin, 'data'), once(process.stdin, 'end')])
    process.stdin.destroy()
  }

  /** Stops the programs with SIGTERM, and throws if one of them has failed. */
  async finish(): Promise<void> {
    await Promise.all(this.#programs.map((program) => program.stop()))
    if (this.#failure) throw this.#failure
    if (this.#killDepth === 0) return
    const kills = new Map(this.#programs.map(({ name, kills: steps }) => [name, steps.length]))
    console.log(`kills: ${Array.from(kills, ([name, count]) => `${name} ${count}`).join(', ')}`)
    for (const [name, count] of kills) assert.ok(count > 0, `${name} was never killed`)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#programs.map((program) => program.stop('SIGKILL')))
    await this.cleanup.disposeAsync()
  }

  /** Repeats `attempt` until it does not throw. */
  async #until<T>(goal: string, attempt: () => Promise<T>): Promise<T> {
    let [kills, sinceMs] = [0, performance.now()]
    for (let pauseMs = 20; ; pauseMs = Math.min(pauseMs * 1.5, 500)) {
      if (this.#failure) throw this.#failure
      try {
        return await attempt()
      } catch (cause) {
        const killsNow = this.#programs.flatMap((program) => program.kills).length
        if (killsNow > kills) [kills, sinceMs] = [killsNow, performance.now()]
        if (performance.now() - sinceMs > PATIENCE_MS)
          throw new Error(`Waited in vain: ${goal}`, { cause })
      }
      await sleep(pauseMs)
    }
  }
}
