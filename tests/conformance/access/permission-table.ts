// Replays security/permissions.jsonl: requests, and Apache Kafka's response to each of 54 users.
import { apis, errorCodes, inVersions, ZERO_UUID } from '@samsa/protocol'
import type { Api, FieldSchema, FieldSchemas, Input, MessageSchema } from '@samsa/protocol'
import { RpcError } from '@samsa/wire'
import { sleep } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'
import { checkRecorded, readFixture } from '../../harness/fixtures.ts'
import { BrokerNode } from '../../harness/nodes.ts'
import type { Transcript } from '../../harness/suite.ts'
import { batch } from '../../harness/wire/batch.ts'
import { PermissionClient } from './permission-client.ts'
import { settings, users } from './permission-users.ts'

type Fields = Record<string, unknown>

interface Request {
  readonly api: string
  readonly version?: number
  readonly fields: Fields
  /** By the name of a variable, the path of its value in the response. */
  readonly keep?: Readonly<Record<string, string>>
}

/** The admin's request, or a pause in milliseconds. */
type Step = Request | { readonly wait: number }

interface Row extends Request {
  readonly id: number
  readonly first?: readonly Step[]
  readonly before?: readonly Step[]
  readonly answers: readonly { readonly users: readonly string[]; readonly answer: Fields }[]
}

/** The fields in which a response states an error or reveals a resource. */
const COMPARED =
  /[eE]rrorCode$|[aA]uthorizedOperations$|^(name|topic|topicName|topicId|groupId|transactionalId|resourceName|key|user|principal|principalName|partition|partitionIndex|partitionId|numPartitions|memberId)$/
const RECORDED_MEMBER = 'AAAAAAAAAAAAAAAAAAAAAQ'
/** The coordinator is loading, missing or elsewhere, or a transaction is ending. */
const RETRIABLE = /rrorCode":(14|15|16|51)\b/

const DELETE_NEW_TOPICS: Request = {
  api: 'DeleteTopics',
  fields: { topics: [{ name: 'yes-new' }, { name: 'no-new' }], timeoutMs: 9000 },
}

export async function checkPermissionTable(log: Transcript): Promise<void> {
  const node = await BrokerNode.start('samsa', {
    settings: {
      ...settings,
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
      'listener.name.plaintext.scram-sha-256.sasl.jaas.config':
        'org.apache.kafka.common.security.scram.ScramLoginModule required;',
      'offsets.topic.num.partitions': '2',
      'transaction.state.log.num.partitions': '2',
      'share.coordinator.state.topic.num.partitions': '2',
    },
  })
  await using client = new PermissionClient()
  try {
    await replay(log, new TableClient(client, node.port))
  } finally {
    await node.kill()
    node.remove()
  }
}

async function replay(log: Transcript, client: TableClient): Promise<void> {
  const creations = [...users].flatMap(([user, entries]) =>
    entries.map((entry) => ({ ...entry, principal: `User:${user}` })),
  )
  const setup = readFixture<Step>('security/permissions-setup.jsonl')
  await client.prepare([{ api: 'CreateAcls', fields: { creations } }, ...setup])
  let compared = 0
  for (const row of readFixture<Row>('security/permissions.jsonl')) {
    await client.prepare([DELETE_NEW_TOPICS, ...(row.first ?? [])])
    for (const { users: names, answer: response } of row.answers) {
      for (const user of names) {
        await client.prepare(row.before ?? [])
        checkRecorded(
          log,
          `${row.id} ${row.api} as ${user}`,
          await client.outcome(user, row),
          ordered(row.api === 'AlterShareGroupOffsets' ? withoutDeniedIds(response) : response),
        )
        compared++
      }
    }
  }
  log.note(`permissions: ${compared} responses compared`)
}

/** Samsa does not return the id of a topic that the user may not read. */
function withoutDeniedIds(response: Fields): Fields {
  const topics = response['responses'] as { partitions: Fields[] }[] | undefined
  const responses = topics?.map((topic) =>
    topic.partitions[0]?.['errorCode'] === errorCodes.TOPIC_AUTHORIZATION_FAILED
      ? { ...topic, topicId: ZERO_UUID }
      : topic,
  )
  return responses === undefined ? response : { ...response, responses }
}

class TableClient {
  readonly #client: PermissionClient
  readonly #port: number
  readonly #variables = new Map<string, unknown>([
    ['$random', 'AAAAAAAAAAAAAAAAAAAAQQ'],
    ['$batch', batch({ records: [{ value: 'a' }] })],
  ])

  constructor(client: PermissionClient, port: number) {
    this.#client = client
    this.#port = port
  }

  /** Runs the admin's steps, each until its effect is visible. */
  async prepare(steps: readonly Step[]): Promise<void> {
    for (const step of steps) {
      if ('wait' in step) await sleep(step.wait)
      else
        await eventually(
          `${step.api} succeeds`,
          async () => RETRIABLE.exec(JSON.stringify(await this.#send('admin', step)))?.[0],
        )
    }
  }

  /** The errors and names in the response to a user. */
  async outcome(user: string, request: Request): Promise<unknown> {
    try {
      return ordered(this.#reduce(await this.#send(user, request), user))
    } catch (error) {
      if (error instanceof RpcError) return { closed: true }
      throw error
    }
  }

  async #send(user: string, { api: name, version, fields, keep = {} }: Request): Promise<Fields> {
    const api: Api | undefined = Object.values(apis).find((known) => known.name === name)
    if (api === undefined) throw new Error(`There is no API ${name}`)
    const rpc = await this.#client.connection(this.#port, user)
    const used = version ?? latestStableVersion(api)
    const body = mapFields(api.request, used, fields, (value, { type }) => {
      if (typeof value !== 'string') return value
      if (value.startsWith('$')) return this.#variables.get(value)
      return type === 'bytes' ? Buffer.from(value, 'base64') : value
    })
    const decoded = await rpc.request(api, used, body as Input<MessageSchema>)
    const response = mapFields(api.response, used, decoded as Fields, (value) => value)
    for (const [variable, path] of Object.entries(keep))
      this.#variables.set(
        `$${variable}`,
        path.split('.').reduce<unknown>((value, key) => Object(value)[key], response),
      )
    return response
  }

  #reduce(struct: Fields, user: string): Fields {
    const entries = Object.entries(struct).map(([field, value]) => [
      field,
      this.#reduceField(field, value, user),
    ])
    return Object.fromEntries(entries.filter(([, value]) => !isEmpty(value)))
  }

  #reduceField(field: string, value: unknown, user: string): unknown {
    // An assignment depends on timing.
    if (field === 'assignment' || field === 'targetAssignment') return undefined
    if (Array.isArray(value)) {
      if (field === 'configs' && value.length > 9) return 'all'
      const structs = value.filter(isStruct).map((item) => this.#reduce(item, user))
      const distinct = new Map(structs.map((item) => [JSON.stringify(item), item]))
      return [...distinct.values()].filter((item) => !isEmpty(item))
    }
    if (isStruct(value)) return this.#reduce(value, user)
    if (!COMPARED.test(field)) return undefined
    if (field === 'memberId' && value !== RECORDED_MEMBER) return undefined
    if (value === user) return '$me'
    if (typeof value !== 'string') return value
    const variable = this.#variables.entries().find(([, known]) => known === value)?.[0]
    return variable ?? (field === 'topicId' && value !== ZERO_UUID ? undefined : value)
  }
}

function latestStableVersion({ request }: Api): number {
  return Number(request.validVersions.split('-').at(-1)) - (request.latestVersionUnstable ? 1 : 0)
}

/** Copies the fields that exist in this version of a message, and converts their scalars. */
function mapFields(
  message: MessageSchema,
  version: number,
  root: Fields,
  convert: (value: unknown, field: FieldSchema) => unknown,
): Fields {
  const mapValue = (value: unknown, field: FieldSchema): unknown => {
    if (Array.isArray(value)) return value.map((item) => mapValue(item, field))
    const members = field.fields ?? message.commonStructs?.[field.type.replace('[]', '')]?.fields
    return members && isStruct(value) ? mapStruct(value, members) : convert(value, field)
  }
  const mapStruct = (struct: Fields, fields: FieldSchemas): Fields =>
    Object.fromEntries(
      Object.entries(fields)
        .filter(([name, field]) => name in struct && inVersions(field.versions, version))
        // A tagged field that has its default is not sent.
        .filter(([name, field]) => field.tag === undefined || struct[name] !== 0)
        .map(([name, field]) => [name, mapValue(struct[name], field)]),
    )
  return mapStruct(root, message.fields)
}

function isStruct(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !(value instanceof Uint8Array)
}

function isEmpty(value: unknown): boolean {
  return isStruct(value) ? Object.keys(value).length === 0 : value === undefined || value === null
}

/** Sorts properties and lists, because Apache Kafka returns many in the order of a hash map. */
function ordered(value: unknown): unknown {
  if (Array.isArray(value))
    return value.map(ordered).sort((a, b) => JSON.stringify(a).localeCompare(JSON.stringify(b)))
  if (!isStruct(value)) return value
  return Object.fromEntries(
    Object.keys(value)
      .sort()
      .map((key) => [key, ordered(value[key])]),
  )
}
