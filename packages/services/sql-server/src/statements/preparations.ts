// What a change needs in Kafka and in the registry before its command is appended.
import { KafkaClientError } from '@samsa/client'
import type { Admin } from '@samsa/client'
import { lookUpInSubject } from '@samsa/serde'
import { messageOf } from '@samsa/stdx'
import { startsRebuild } from '@samsa/streaming-sql'
import type { Change, PersistentQuery } from '@samsa/streaming-sql'
import { Clients } from '../access/clients.ts'
import { identityOfQuery } from '../access/identities.ts'
import type { Application } from '../commands/command.ts'
import { chooseStarts, findEarlier } from '../rebuild/inputs.ts'
import type { Heritage } from '../rebuild/inputs.ts'
import type { Session } from '../session.ts'
import { awaitTopic } from '../topic-metadata.ts'
import { planningContext } from './planning.ts'

type NewTopic = NonNullable<Change['createTopic']>

/** Resolves to whether it has created the topic, or with `validateOnly` whether it could. */
export async function createTopic(admin: Admin, topic: NewTopic, validateOnly = false) {
  const { name, partitions, replicas, configs } = topic
  const request = { name, partitions, configs, ...(replicas && { replicationFactor: replicas }) }
  const outcome = (await admin.createTopics([request], { validateOnly })).get(name)
  if (KafkaClientError.is(outcome, 'TOPIC_ALREADY_EXISTS')) return false
  if (outcome instanceof Error) throw outcome
  return true
}

/** Remembers what it has made, so that a statement that fails after all leaves nothing behind. */
export class Preparations {
  readonly #session: Session
  /** Each removes something if the catalog does not need it. */
  readonly #undoing: (() => Promise<unknown>)[] = []

  constructor(session: Session) {
    this.#session = session
  }

  /** Resolves to the application of a new or rebuilt query. `token` makes its id unique. */
  async make(change: Change, token: string): Promise<Application | undefined> {
    if (change.createTopic !== undefined) await this.#createTopic(change.createTopic)
    for (const schema of change.schemas) await this.#register(schema)
    const edit = change.edits.find(({ kind }) => kind === 'put-query')
    if (edit?.kind !== 'put-query') return undefined
    const { query } = edit
    const { catalog, context } = this.#session
    const old = catalog.queries.get(query.id)
    if (!change.edits.some(startsRebuild) || !catalog.sources.has(query.sink))
      return old === undefined ? await this.#pinStart(query, token) : undefined
    return await this.#pinStart(query, token, {
      earlier: findEarlier(context.commands.state, query),
      partitions: old && (await planningContext(this.#session, catalog).findFirstPartitions?.(old)),
    })
  }

  /** Never rejects. */
  async removeUnused(): Promise<void> {
    for (const undo of this.#undoing.splice(0).toReversed())
      await undo().catch((error: unknown) =>
        this.#session.context.logger.warn('Cannot remove what a failed statement has made', {
          error: messageOf(error),
        }),
      )
  }

  /** Another statement may have come to rely on it meanwhile. */
  #isUsed(topic: string): boolean {
    return this.#session.catalog.sources.values().some((source) => source.topic === topic)
  }

  async #createTopic(topic: NewTopic): Promise<void> {
    const { user } = this.#session
    const { name } = topic
    if (await createTopic(user.clients.admin, topic))
      this.#undoing.push(
        async () => this.#isUsed(name) || (await user.clients.admin.deleteTopics([name])).all(),
      )
    await awaitTopic(user.clients.cluster, name, true)
  }

  async #register({ subject, schema }: Change['schemas'][number]): Promise<void> {
    const { registry } = this.#session.user.clients
    if (registry === undefined || (await lookUpInSubject(registry, subject, schema))) return
    await registry.register(subject, schema)
    this.#undoing.push(async () => {
      if (this.#isUsed(subject.replace(/-(key|value)$/, ''))) return
      const { version } = await registry.lookUp(subject, schema)
      await registry.deleteVersion(subject, version)
      await registry.deleteVersion(subject, version, { permanent: true })
    })
  }

  /**
   * A query that starts at the end of its input does so at the time of its statement. The end at
   * the time when its tasks start would lose records, again after each crash before a commit.
   */
  async #pinStart(
    query: PersistentQuery,
    token: string,
    heritage?: Heritage,
  ): Promise<Application> {
    const { context, user } = this.#session
    const { host, settings, commands } = context
    const name = query.id.replaceAll(/\W/g, '_').slice(0, 80)
    const applicationId = `${settings.prefix}query_${name}_${token}`
    const open = (): Clients =>
      new Clients(
        host,
        settings,
        identityOfQuery(host, settings, { author: user.author, applicationId }),
      )
    const { starts, offsets, skipped } = await chooseStarts(
      user.clients,
      query,
      heritage,
      context.stopping,
    )
    if (offsets.length === 0) return { applicationId, skipped, starts }
    this.#undoing.push(async () => {
      if (commands.state.applications.get(query.id)?.applicationId === applicationId) return
      await using clients = open()
      await clients.admin.deleteGroups([applicationId])
    })
    await using clients = open()
    ;(await clients.admin.alterConsumerGroupOffsets(applicationId, offsets)).all()
    return { applicationId, skipped, starts }
  }
}
