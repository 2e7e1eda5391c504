import type { Admin } from '@samsa/client'
import { isMirrorOf, LINK_NAME, linkConfig, linkKeys, linkMemory, linkValue } from '@samsa/config'
import type {
  LinkLoss,
  LinkReport,
  LinkSecrets,
  LinkSettings,
  Mirror,
  MirrorPartitionStatus,
} from '@samsa/config'
import { listed, partitionKey } from '@samsa/stdx'
import { readStatus, readStored, store, storeMirrors } from './definitions.ts'
import { lossesOf, lossesOfCutover } from './losses.ts'
import { describe } from './topics.ts'

/** A request that cannot be carried out. Its message says what to do. */
export class LinkError extends Error {
  override readonly name = 'LinkError'
}

export interface MirrorView extends Mirror {
  readonly topic: string
  /** Undefined for one whose leader does not report it. Empty if the topic does not exist. */
  readonly partitions: readonly (MirrorPartitionStatus | undefined)[]
}

export interface LinkView {
  readonly name: string
  readonly settings: LinkSettings
  /** Undefined before the first round, and for a moment after its broker has failed. */
  readonly report: LinkReport | undefined
  readonly mirrors: readonly MirrorView[]
  /** What a cutover now would leave behind. */
  readonly losses: readonly LinkLoss[]
}

/** What a cutover of these topics, or without any of all, would leave behind. */
export function cutoverLosses(
  { mirrors, losses }: LinkView,
  topics: readonly string[],
): LinkLoss[] {
  const named = new Set(topics)
  const moving = mirrors
    .filter(({ topic, state }) => state !== 'promoted' && (named.size === 0 || named.has(topic)))
    .map(({ topic }) => topic)
  if (moving.length === 0) return []
  const byTopic = new Map(mirrors.map((mirror) => [mirror.topic, mirror]))
  return lossesOfCutover(losses, new Set(moving), byTopic)
}

const MAX_VALUE_LENGTH = 32_767

/**
 * Manages the links of a cluster. Its methods change what is stored, and do not wait for the effect.
 * They reject with a LinkError, or with the error of the cluster.
 */
export class Links {
  readonly #admin: Admin

  constructor(admin: Admin) {
    this.#admin = admin
  }

  async list(): Promise<LinkView[]> {
    const stored = await readStored(this.#admin)
    const { settings, mirrors } = linkConfig(stored)
    if (settings.size === 0) return []
    const topics = await describe(this.#admin, [...mirrors.keys()])
    const { partitions, reports } = await readStatus(this.#admin)
    const views = Array.from(mirrors, ([topic, mirror]): MirrorView => {
      const own = topics.get(topic)
      const indexes = own && isMirrorOf(mirror, own.topicId) ? [...own.partitions.keys()] : []
      const statuses = indexes.map((index) => partitions.get(partitionKey(topic, index)))
      return { ...mirror, topic, partitions: statuses }
    }).sort((a, b) => (a.topic < b.topic ? -1 : 1))
    const nowMs = this.#admin.cluster.world.clock.nowMs()
    return [...settings.keys()].sort().map((name) => {
      const [report, own] = [reports.get(name), views.filter(({ link }) => link === name)]
      return {
        name,
        settings: settings.get(name) as LinkSettings,
        report,
        mirrors: own,
        losses: lossesOf(own, report?.memory ?? linkMemory(stored, name), nowMs),
      }
    })
  }

  async view(name: string): Promise<LinkView> {
    const all = await this.list()
    const view = all.find((link) => link.name === name)
    if (view !== undefined) return view
    const others = all.length === 0 ? 'none' : listed(all.map((link) => link.name))
    throw new LinkError(`There is no link ${name}. The cluster has ${others}.`)
  }

  async create(name: string, settings: LinkSettings, secrets: LinkSecrets): Promise<void> {
    if (!LINK_NAME.test(name))
      throw new LinkError(
        `The name of a link has up to 64 letters, digits, - and _, unlike ${name}.`,
      )
    if ((await readStored(this.#admin)).has(linkKeys.settings(name)))
      throw new LinkError(`The link ${name} exists. samsa link update changes it.`)
    const { unableBrokers } = await readStatus(this.#admin)
    if (unableBrokers.length > 0)
      throw new LinkError(
        `All brokers of the target must be Samsa with links, unlike ${listed(unableBrokers.map(String))}.`,
      )
    await this.update(name, settings, secrets)
  }

  /** Keeps the secrets if none are given. */
  async update(name: string, settings: LinkSettings, secrets?: LinkSecrets): Promise<void> {
    const changes = new Map([[linkKeys.settings(name), linkValue(settings)]])
    if (secrets !== undefined) changes.set(linkKeys.secrets(name), linkValue(secrets))
    if (changes.values().some(({ length }) => length > MAX_VALUE_LENGTH))
      throw new LinkError(
        'A link has room for 32 KiB of names, and as much for its client files. Use patterns, and a truststore with only the CA of the source.',
      )
    await store(this.#admin, changes)
  }

  /**
   * Changes the state of the mirrors with these names, or of all that are not promoted. Returns the
   * names. `promoted` is a failover, and `mirroring` cancels a promotion.
   */
  async setState(
    name: string,
    topics: readonly string[],
    change: Pick<Mirror, 'ignoresConsumers' | 'acceptsLoss'> & {
      state: Exclude<Mirror['state'], 'creating'>
    },
  ): Promise<string[]> {
    const { mirrors } = await this.view(name)
    const unknown = topics.find((topic) => !mirrors.some((mirror) => mirror.topic === topic))
    if (unknown !== undefined) throw new LinkError(`${unknown} is no mirror of the link ${name}.`)
    const isAffected = ({ state }: Mirror): boolean =>
      change.state === 'mirroring' ? state === 'promoting' : state !== 'promoted'
    const selected = mirrors
      .filter(isAffected)
      .filter(({ topic }) => topics.length === 0 || topics.includes(topic))
    const unready = selected.find(({ state }) => state === 'creating')
    if (unready !== undefined && change.state !== 'promoted')
      throw new LinkError(
        `${unready.topic} has not been created yet. See samsa link status ${name}.`,
      )
    await storeMirrors(
      this.#admin,
      selected.map(({ topic, link, topicId, sourceTopicId }) => [
        topic,
        { link, topicId, sourceTopicId, ...change },
      ]),
    )
    return selected.map(({ topic }) => topic)
  }

  /** Removes a link with its credentials. Promoted topics and copied ACLs stay. */
  async delete(name: string): Promise<void> {
    const { mirrors } = await this.view(name)
    const live = mirrors.filter(
      ({ state, partitions }) => state !== 'promoted' && partitions.length > 0,
    )
    if (live.length > 0)
      throw new LinkError(
        `${name} still mirrors ${listed(live.map(({ topic }) => topic))}. Promote them, fail over, or exclude and delete them first.`,
      )
    const unsettled = mirrors.find(({ partitions }) => !partitions.every(isTakenOver))
    if (unsettled !== undefined)
      throw new LinkError(
        `The leaders of ${unsettled.topic} have not all taken it over yet. Try again.`,
      )
    const stored = await readStored(this.#admin)
    const keys = [
      linkKeys.settings(name),
      linkKeys.secrets(name),
      linkKeys.memory(name),
      ...mirrors.map(({ topic }) => linkKeys.mirror(topic)),
      ...stored.keys().filter((key) => key.startsWith(linkKeys.acls(name))),
    ]
    await store(
      this.#admin,
      keys.map((key) => [key, null]),
    )
  }
}

/** Whether a partition is writable, and no transaction of the source can hold up its consumers. */
export function isTakenOver(status: MirrorPartitionStatus | undefined): boolean {
  return status?.state === 'promoted' && !status.hasOpenTransaction
}
