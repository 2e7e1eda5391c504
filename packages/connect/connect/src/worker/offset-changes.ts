// Reads, changes and resets the offsets of connectors (KIP-875).
import { KafkaClientError, parsePartitionKey } from '@samsa/client'
import type { Admin, TopicPartition } from '@samsa/client'
import { HttpError } from '@samsa/http'
import { printJson } from '@samsa/values'
import { parseSettings } from '../api/settings.ts'
import type { Properties } from '../api/settings.ts'
import type { SinkConnector, SinkOffset } from '../api/sink.ts'
import type { SourceConnector, SourceOffset } from '../api/source.ts'
import type { JsonObject } from '../storage/json.ts'
import { checkPosition } from '../storage/source-position.ts'
import { untilStopped } from './connector-changes.ts'
import type { Services } from './services.ts'
import type { WorkerContext } from './worker-context.ts'

/** How the coordinator rejects a commit, a deletion of offsets, and that of a group with members. */
const HAS_MEMBERS = ['UNKNOWN_MEMBER_ID', 'GROUP_SUBSCRIBED_TO_TOPIC', 'NON_EMPTY_GROUP'] as const

export interface GivenOffset {
  readonly partition: JsonObject | null
  readonly offset: JsonObject | null
}

interface Target {
  readonly services: Services
  readonly name: string
  readonly properties: Properties
}

export async function readOffsets(
  { services, leader }: WorkerContext,
  name: string,
): Promise<SourceOffset[]> {
  const properties = services.config.resolve(leader.stored(name).config)
  if (services.plugins.findConnector(properties).plugin.kind === 'source') {
    await using store = await services.openOffsets(name, properties)
    return await store.all()
  }
  await services.createAccess(properties).checkGroup('admin', 'Describe')
  await using admin = services.createAdmin(properties)
  return (await groupOffsets(admin, groupOf({ services, name, properties }))).map(
    ({ topic, partition, offset }) => ({
      partition: { kafka_partition: partition, kafka_topic: topic },
      offset: { kafka_offset: offset },
    }),
  )
}

/** Without `offsets` all are removed. Returns the message for the user. */
export async function changeOffsets(
  { services, leader }: WorkerContext,
  name: string,
  offsets?: readonly GivenOffset[],
): Promise<string> {
  const { config, stores, plugins } = services
  await leader.mustLead()
  return await services.exclusively(`change ${name}`, async () => {
    await stores.log('config').catchUp()
    const stored = leader.stored(name)
    if (stores.configs.targetOf(name) !== 'STOPPED' || stored.tasks.length > 0) {
      const how = `This can be done for the specified connector by issuing a 'PUT' request to the '/connectors/${name}/stop' endpoint`
      throw new HttpError(
        400,
        `Connectors must be in the STOPPED state before their offsets can be modified. ${how}`,
      )
    }
    if (!(await untilStopped(services, name)))
      throw new HttpError(
        409,
        `The tasks of ${name} are still stopping, and could overwrite the offsets`,
      )
    const target = { services, name, properties: config.resolve(stored.config) }
    const { plugin } = plugins.findConnector(target.properties)
    if (plugin.kind === 'source' && config.isExactlyOnce) await leader.fence(name)
    await (plugin.kind === 'source'
      ? changeSource(target, plugin, offsets)
      : changeSink(target, plugin, offsets))
    const done = offsets === undefined ? 'reset' : 'altered'
    if (plugin.alterOffsets !== undefined)
      return `The offsets for this connector have been ${done} successfully`
    return (
      `The Connect framework-managed offsets for this connector have been ${done} successfully. However, if this connector manages ` +
      `offsets externally, they will need to be manually ${done} in the system that the connector uses.`
    )
  })
}

async function changeSource(
  { services, name, properties }: Target,
  plugin: SourceConnector,
  given?: readonly GivenOffset[],
): Promise<void> {
  await using store = await services.openOffsets(name, properties)
  const offsets =
    given?.map(parseSourceOffset) ??
    (await store.all()).map(({ partition }) => ({ partition, offset: null }))
  await services.callPlugin(
    properties,
    async (context) =>
      await plugin.alterOffsets?.(parseSettings(plugin.settings, properties), offsets, context),
  )
  if (offsets.length > 0) await store.write(offsets)
}

async function changeSink(
  target: Target,
  plugin: SinkConnector,
  given?: readonly GivenOffset[],
): Promise<void> {
  const { services, properties } = target
  const group = groupOf(target)
  await services.createAccess(properties).checkGroup('admin', 'Read')
  await using admin = services.createAdmin(properties)
  const offsets =
    given?.map(parseSinkOffset) ??
    (await groupOffsets(admin, group)).map((offset) => ({ ...offset, offset: null }))
  await services.callPlugin(
    properties,
    async (context) =>
      await plugin.alterOffsets?.(parseSettings(plugin.settings, properties), offsets, context),
  )
  const check = (outcomes: { errors(): Map<string, Error> }): void => {
    for (const [key, error] of outcomes.errors()) {
      if (
        given === undefined &&
        error instanceof KafkaClientError &&
        error.errorName === 'GROUP_ID_NOT_FOUND'
      )
        continue
      if (HAS_MEMBERS.some((errorName) => KafkaClientError.is(error, errorName)))
        throw new HttpError(
          500,
          `The offsets are not ${given === undefined ? 'reset' : 'altered'}, because the consumer group ${group} still has members. ` +
            'Try again after their session.timeout.ms. If they stay, stop the other consumers of the group, or restart the worker with the zombie sink task.',
        )
      throw new HttpError(
        500,
        `Failed to change the offsets of the consumer group ${group} (${key}): ${error.message}`,
      )
    }
  }
  if (given === undefined) return check(await admin.deleteConsumerGroups([group]))
  const moved = offsets.filter((offset): offset is SinkOffset => offset.offset !== null)
  const removed = offsets.filter(({ offset }) => offset === null)
  if (moved.length > 0) check(await admin.alterConsumerGroupOffsets(group, moved))
  if (removed.length > 0) check(await admin.deleteConsumerGroupOffsets(group, removed))
}

function groupOf({ services, name, properties }: Target): string {
  return services.config.clientProperties('consumer', properties)['group.id'] ?? `connect-${name}`
}

async function groupOffsets(admin: Admin, group: string): Promise<SinkOffset[]> {
  const committed = (await admin.listConsumerGroupOffsets({ [group]: null })).one(group).all()
  return [...committed].flatMap(([key, commit]) =>
    commit === null ? [] : { ...parsePartitionKey(key), offset: commit.offset },
  )
}

function parseSourceOffset({ partition, offset }: GivenOffset): SourceOffset {
  checkPosition(partition)
  checkPosition(offset)
  return { partition, offset }
}

function parseSinkOffset({
  partition,
  offset,
}: GivenOffset): TopicPartition & { offset: number | null } {
  const next = offset && integerAt(offset, 'kafka_offset')
  if (next !== null && next < 0) throw new HttpError(500, `Invalid negative offset ${next}`)
  return {
    topic: textAt(partition, 'kafka_topic'),
    partition: integerAt(partition, 'kafka_partition'),
    offset: next,
  }
}

function textAt(fields: JsonObject | null, key: string): string {
  const value = fields?.[key] ?? null
  if (value === null)
    throw new HttpError(400, `An offset of a sink connector needs a value for '${key}'`)
  return typeof value === 'string' ? value : printJson(value)
}

function integerAt(fields: JsonObject | null, key: string): number {
  const text = textAt(fields, key)
  if (!/^[+-]?\d+$/.test(text) || !Number.isSafeInteger(Number(text)))
    throw new HttpError(400, `'${key}' must be an integer, not '${text}'`)
  return Number(text)
}
