// The work that ends one phase of a rebuild. It can be repeated, and two servers may do it at once.
import { sleep } from '@samsa/ports'
import { partitionName, present } from '@samsa/stdx'
import { planSources, readSetting } from '@samsa/streaming-sql'
import type { PersistentQuery, Source } from '@samsa/streaming-sql'
import { Clients } from '../access/clients.ts'
import { identityOfQuery } from '../access/identities.ts'
import type { CommandLog } from '../commands/command-log.ts'
import type { AuthoredApplication } from '../commands/shared-state.ts'
import type { Environment } from '../context.ts'
import { readProgress } from '../persistent/progress.ts'
import type { RunningQuery } from '../persistent/running-query.ts'
import { hasRole, listMembers } from './group-members.ts'
import { findLostInput } from './inputs.ts'
import { publish } from './publication.ts'

const POLL_MS = 200

export interface Surroundings extends Environment {
  readonly commands: CommandLog
  /** By application id. */
  readonly running: ReadonlyMap<string, RunningQuery>
}

export class RebuildPhase {
  readonly #surroundings: Surroundings
  readonly #query: PersistentQuery
  readonly #application: AuthoredApplication
  readonly #predecessor: AuthoredApplication | undefined
  readonly #signal: AbortSignal

  /** For the phase that the query has in the catalog. */
  constructor(surroundings: Surroundings, query: PersistentQuery, signal: AbortSignal) {
    const { applications, predecessors } = surroundings.commands.state
    this.#surroundings = surroundings
    this.#query = query
    this.#application = present(applications.get(query.id), 'a query has an application')
    this.#predecessor = predecessors.get(query.id)
    this.#signal = signal
  }

  /** Resolves when the command for the next phase has taken effect. */
  async complete(): Promise<void> {
    const { plan, rebuild } = this.#query
    const sink = present(plan.sink, 'a rebuilt query has a sink')
    if (rebuild?.phase === 'building') {
      await (sink.kind === 'TABLE' ? this.#buildTable() : this.#takeOffsets())
      return await this.#submit('swap')
    }
    await (sink.kind === 'TABLE' ? this.#swapRows(sink) : this.#drain())
    await this.#submit('finish')
  }

  async #buildTable(): Promise<void> {
    const query = this.#query
    await this.#catchUp(query, this.#application)
    const acceptsLoss = readSetting(query.properties, 'samsa.replace') === 'rebuild-from-remaining'
    if (acceptsLoss || this.#predecessor === undefined) return
    // Retention may have overtaken the query.
    const lost = await findLostInput(this.#surroundings.own, query, this.#application)
    if (lost !== undefined)
      throw new Error(`The rebuilt table does not replace the old one. ${lost}`)
  }

  async #swapRows(table: Source): Promise<void> {
    const { commands, settings } = this.#surroundings
    const { applicationId } = this.#application
    await this.#awaitMembers(this.#application, (id) => !hasRole(id, 'staging'))
    for (const earlier of commands.state.formerWriters(table.topic))
      await this.#awaitMembers(earlier, () => false)
    await using clients = this.#connect(this.#application)
    await publish({
      cluster: clients.cluster,
      applicationId,
      table,
      maxBytes: settings.maxScanBytes,
      signal: this.#signal,
      confirm: () => this.#confirm(),
    })
  }

  async #takeOffsets(): Promise<void> {
    const earlier = present(this.#predecessor, 'a stream is handed over by its earlier query')
    await this.#awaitMembers(earlier, (id) => hasRole(id, 'stopped'))
    await using old = this.#connect(earlier)
    const group = earlier.applicationId
    const groups = await old.admin.listConsumerGroupOffsets(
      { [group]: null },
      { requireStable: true },
    )
    const committed = groups.one(group).all()
    const { topic } = present(planSources(this.#query.plan)[0], 'a query has a source')
    const { partitions } = (await old.admin.describeTopics([topic])).one(topic)
    const offsets = [...partitions.keys()].flatMap((partition) => {
      const commit = committed.get(partitionName({ topic, partition }))
      return commit ? { topic, partition, offset: commit.offset } : []
    })
    // In the next phase they move on.
    await this.#confirm()
    await using next = this.#connect(this.#application)
    if (offsets.length > 0)
      (await next.admin.alterConsumerGroupOffsets(this.#application.applicationId, offsets)).all()
  }

  async #drain(): Promise<void> {
    const previous = this.#query.rebuild?.previous
    if (previous && this.#predecessor) await this.#catchUp(previous, this.#predecessor, true)
  }

  /**
   * Waits until all that the inputs have now has become results. A busy query never has a lag of 0,
   * so each round only follows the records through one more topic.
   */
  async #catchUp(
    { plan }: PersistentQuery,
    { applicationId }: AuthoredApplication,
    isOnlyInternal = false,
  ): Promise<void> {
    const read = async () => {
      for (;;) {
        await this.#pause()
        const grownSources = this.#surroundings.running.get(applicationId)?.grownSources
        const watched = { plan, applicationId, grownSources, statuses: [] }
        const [progress] = await readProgress(this.#surroundings, [watched])
        if (progress === undefined || progress.lag === null) continue
        return progress.offsets.filter(
          ({ topic }) => !isOnlyInternal || topic.startsWith(applicationId),
        )
      }
    }
    let inputs = await read()
    for (let round = 0; round < new Set(inputs.map(({ topic }) => topic)).size; round++) {
      const ends = new Map(inputs.map((input) => [partitionName(input), input.endOffset]))
      while (inputs.some((input) => input.offset < (ends.get(partitionName(input)) ?? 0)))
        inputs = await read()
    }
  }

  /** Waits until all members of an application's group have such a `group.instance.id`. */
  async #awaitMembers(application: AuthoredApplication, fits: (id: string) => boolean) {
    await using clients = this.#connect(application)
    const list = () => listMembers(this.#surroundings, clients.admin, application.applicationId)
    while (!(await list()).every(fits)) await this.#pause()
  }

  async #submit(step: 'swap' | 'finish'): Promise<void> {
    const { commands, world, logger } = this.#surroundings
    const { id } = this.#query
    const message = step === 'swap' ? 'A rebuilt query takes over' : 'A query has been rebuilt'
    const command = {
      version: 1,
      token: Buffer.from(world.random.bytes(6)).toString('hex'),
      commandId: `rebuild/${id}/${step}`,
      author: this.#application.author,
      sql: '',
      change: { version: 1, edits: [{ kind: 'rebuild', id, step }], message },
    } as const
    do this.#requireCurrent()
    while (!(await commands.submit({ ...command, sequence: commands.state.sequence + 1 })))
    logger.info(message, { query: id })
  }

  async #confirm(): Promise<void> {
    await this.#surroundings.commands.catchUp()
    this.#requireCurrent()
  }

  #requireCurrent(): void {
    const { id } = this.#query
    if (this.#surroundings.commands.state.catalog.queries.get(id) !== this.#query)
      throw new Error(`The query ${id} has changed`)
  }

  #connect(application: AuthoredApplication): Clients {
    const { host, settings } = this.#surroundings
    return new Clients(host, settings, identityOfQuery(host, settings, application))
  }

  #pause(): Promise<void> {
    return sleep(this.#surroundings.world.clock, POLL_MS, this.#signal)
  }
}
