// Clients that write and read on a cluster while a suite disturbs it, and the checks at the end.
import { sleep } from '../children.ts'
import type { Cluster } from '../cluster.ts'
import { eventually } from '../eventually.ts'
import type { Target } from '../nodes.ts'
import type { Transcript } from '../suite.ts'
import { PARTITIONS } from './ledger.ts'
import { CLIENTS, buildCommand, LoadClient, topicsOf } from './load-client.ts'
import type { ClientName } from './load-client.ts'
import { compareSegments, verifyReplicas } from './replicas.ts'

const STEADY_INTERVAL_MS = 700
const BURST_INTERVAL_MS = 10
const BURST_MS = 400
/**
 * librdkafka logs this after OUT_OF_ORDER_SEQUENCE_NUMBER, which Apache Kafka gives to the batches
 * behind a rejected one. `verify` shows whether it has done harm.
 */
const NEW_EPOCH = /ERRSEQ|bumped epoch/

export class Load implements Disposable {
  readonly #cluster: Cluster
  readonly #log: Transcript
  readonly #clients: readonly LoadClient[]
  readonly #timer = setInterval(() => this.#write(), STEADY_INTERVAL_MS)
  #next = 0

  private constructor(cluster: Cluster, log: Transcript, clients: readonly LoadClient[]) {
    this.#cluster = cluster
    this.#log = log
    this.#clients = clients
  }

  /** Creates topics with three replicas and `min.insync.replicas=2`, and starts the clients. */
  static async start(
    cluster: Cluster,
    log: Transcript,
    names: readonly ClientName[] = CLIENTS,
  ): Promise<Load> {
    const configs = { 'min.insync.replicas': '2', 'segment.bytes': `${2 ** 20}` }
    const topics = names
      .flatMap(topicsOf)
      .map((name) => ({ name, partitions: PARTITIONS.length, replicationFactor: 3, configs }))
    ;(await cluster.admin.createTopics(topics)).all()
    const clients: LoadClient[] = []
    for (const name of names)
      clients.push(new LoadClient(name, [...(await buildCommand(name)), cluster.bootstrap]))
    return new Load(cluster, log, clients)
  }

  get topics(): string[] {
    return this.#clients.flatMap(({ name }) => topicsOf(name))
  }

  /**
   * Writes fast for a moment and returns in the middle of it, so that the next fault hits requests
   * in flight.
   */
  async burst(): Promise<void> {
    const timer = setInterval(() => this.#write(), BURST_INTERVAL_MS)
    setTimeout(() => clearInterval(timer), BURST_MS)
    await sleep(BURST_MS / 2)
  }

  /** Waits until every client has written and read a new record in every partition. */
  async progress(after: string): Promise<void> {
    const number = this.#next
    const beganMs = performance.now()
    await eventually(
      `clients continue after ${after}`,
      () => this.#clients.find((client) => !client.hasReached(number))?.status,
    )
    if (this.#log.verbose)
      console.error(
        `${new Date().toISOString()} ${after}: clients continue after ${Math.round(performance.now() - beganMs)} ms`,
      )
  }

  /** Restarts one node after the other as `target`. Checks that no error reaches an application. */
  async roll(target: Target): Promise<void> {
    for (const node of this.#cluster.nodes) {
      const step = `the restart of node ${node.id} as ${target}`
      const hasKafka = [target, ...this.#cluster.nodes.map((one) => one.target)].includes('kafka')
      await this.burst()
      await this.#cluster.restart(node, target)
      await this.#cluster.electPreferredLeaders()
      await this.progress(step)
      const errors = this.#takeErrors().filter((error) => !(hasKafka && NEW_EPOCH.test(error)))
      this.#log.equal(`errors during ${step}`, errors, [])
    }
  }

  /** Ends the writes. Checks that the logs agree with what the clients saw, and with each other. */
  async verify(): Promise<void> {
    await this.#cluster.inSync()
    await this.progress('the last step')
    clearInterval(this.#timer)
    await eventually(
      'clients have finished',
      () => this.#clients.find((client) => !client.isSettled)?.status,
    )
    for (const client of this.#clients) await client.verify(this.#cluster.bootstrap, this.#log)
    const errors = this.#takeErrors()
    if (errors.length > 0)
      this.#log.note(
        `${errors.length} errors reached applications:\n${errors.slice(0, 20).join('\n')}`,
      )
    await compareSegments(this.#cluster, this.topics)
    if (this.#clients.some(({ name }) => name === 'java'))
      await verifyReplicas(this.#cluster, this.topics)
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
    for (const client of this.#clients) client.kill()
  }

  /** The errors that reached an application since the last call. */
  #takeErrors(): string[] {
    return this.#clients.flatMap(({ errors }) => errors.splice(0))
  }

  #write(): void {
    for (const client of this.#clients) client.write(this.#next)
    this.#next++
  }
}
