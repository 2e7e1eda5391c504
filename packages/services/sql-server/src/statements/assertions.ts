// ASSERT TOPIC and ASSERT SCHEMA wait until something exists, or no longer does.
import { HttpError } from '@samsa/http'
import { sleep } from '@samsa/ports'
import { unlessMissing } from '@samsa/serde'
import { readSetting, SqlError } from '@samsa/streaming-sql'
import type { SettingName, StatementOf } from '@samsa/streaming-sql'
import type { Session } from '../session.ts'
import { describeTopic } from './planning.ts'

const POLL_MS = 100
const MAX_TIMEOUT_MS = 300_000

export async function assertTopic(session: Session, statement: StatementOf<'assert-topic'>) {
  const { topic, exists, properties } = statement
  const expected = properties.map(({ name, value, at }) => {
    const key = name.toLowerCase()
    const isKnown = key === 'partitions' || key === 'replicas'
    if (isKnown && exists) return { key, name, text: value.text } as const
    throw new SqlError(`This assertion cannot check ${name}.`, {
      at,
      suggestion: 'A topic that exists has PARTITIONS and REPLICAS.',
    })
  })
  await waitFor(session, statement, 'ksql.assert.topic.default.timeout.ms', async () => {
    const found = await describeTopic(session, topic)
    if (found === undefined) return exists ? `The topic ${topic} does not exist` : undefined
    if (!exists) return `The topic ${topic} exists`
    const wrong = expected.find(({ key, text }) => String(found[key]) !== text)
    return wrong && `The topic ${topic} has ${wrong.name}=${found[wrong.key]}, not ${wrong.text}`
  })
  return { '@type': 'assert_topic', topicName: topic, exists }
}

export async function assertSchema(session: Session, statement: StatementOf<'assert-schema'>) {
  const { subject, id, exists, at } = statement
  const { registry } = session.user.clients
  if (registry === undefined)
    throw new SqlError('The server has no schema registry.', {
      at,
      suggestion: 'Set schema.registry.url.',
    })
  const isThere = async (): Promise<boolean> => {
    if (id === undefined)
      return (await unlessMissing(registry.versions(subject ?? ''))) !== undefined
    const path = `/schemas/ids/${id}/subjects`
    const subjects = (await unlessMissing(registry.request<string[]>('GET', path))) ?? []
    return subject === undefined ? subjects.length > 0 : subjects.includes(subject)
  }
  const what = [subject && `the subject ${subject}`, id !== undefined && `the id ${id}`]
  await waitFor(session, statement, 'ksql.assert.schema.default.timeout.ms', async () =>
    (await isThere()) === exists
      ? undefined
      : `There is ${exists ? 'no' : 'a'} schema with ${what.filter(Boolean).join(' and ')}`,
  )
  return { '@type': 'assert_schema', subject: subject ?? null, id: id ?? null, exists }
}

/** `findProblem` resolves to undefined when the assertion holds. */
async function waitFor(
  { context, properties }: Session,
  { timeoutMs: givenMs, at }: StatementOf<'assert-topic' | 'assert-schema'>,
  byDefault: SettingName,
  findProblem: () => Promise<string | undefined>,
): Promise<void> {
  const { clock } = context.world
  const timeoutMs = givenMs ?? Number(readSetting(properties, byDefault))
  if (timeoutMs > MAX_TIMEOUT_MS)
    throw new SqlError('An assertion waits at most 5 minutes.', { at })
  const endMs = clock.monotonicMs() + timeoutMs
  for (let problem; (problem = await findProblem()) !== undefined;) {
    if (clock.monotonicMs() >= endMs) throw new HttpError(417, problem)
    await sleep(clock, POLL_MS, context.stopping)
  }
}
