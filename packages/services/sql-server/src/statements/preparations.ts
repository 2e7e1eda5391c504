// What a change needs in Kafka and in the registry before its command is appended.
import { KafkaClientError, offsetsFor } from '@samsa/client'
import type { Admin } from '@samsa/client'
import { unlessMissing } from '@samsa/serde'
import { messageOf } from '@samsa/stdx'
import { planSources } from '@samsa/streaming-sql'
import type { Change, PersistentQuery } from '@samsa/streaming-sql'
import { Clients } from '../access/clients.ts'
import { identityOfQuery } from '../access/identities.ts'
import type { Application } from '../commands/command.ts'
import { startsAtEnd } from '../properties.ts'
import type { Session } from '../session.ts'
import { awaitTopic } from '../topic-metadata.ts'

type NewTopic = NonNullable<Change['createTopic']>

const READ_COMMITTED = 1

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

  /** Resolves to the application of a new query. `token` makes its id unique. */
  async make(change: Change, token: string): Promise<Application | undefined> {
    if (change.createTopic !== undefined) await this.#createTopic(change.createTopic)
    for (const schema of change.schemas) await this.#register(schema)
    const edit = change.edits.find(({ kind }) => kind === 'put-query')
    const isNew = edit?.kind === 'put-query' && !this.#session.catalog.queries.has(edit.query.id)
    return isNew ? await this.#pinStart(edit.query, token) : undefined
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
    if (registry === undefined || (await unlessMissing(registry.lookUp(subject, schema)))) return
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
  async #pinStart(query: PersistentQuery, token: string): Promise<Application> {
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
    const offsets = []
    let skipped = 0
    for (const source of planSources(query.plan)) {
      if (!startsAtEnd(query.properties, query.plan, source)) continue
      const { topic } = source
      const { cluster } = user.clients
      cluster.forget(topic)
      const partitions = [...(await cluster.topic(topic)).partitions.keys()]
      const starts = await offsetsFor(cluster, topic, partitions, 'earliest')
      const ends = await offsetsFor(cluster, topic, partitions, 'latest', READ_COMMITTED)
      for (const [partition, offset] of ends) {
        // Without an offset a query starts at the beginning, which is the same if nothing is there.
        if (offset > (starts.get(partition) ?? 0)) offsets.push({ topic, partition, offset })
        skipped += offset - (starts.get(partition) ?? 0)
      }
    }
    if (offsets.length === 0) return { applicationId, skipped }
    this.#undoing.push(async () => {
      if (commands.state.applications.get(query.id)?.applicationId === applicationId) return
      await using clients = open()
      await clients.admin.deleteGroups([applicationId])
    })
    await using clients = open()
    ;(await clients.admin.alterConsumerGroupOffsets(applicationId, offsets)).all()
    return { applicationId, skipped }
  }
}
