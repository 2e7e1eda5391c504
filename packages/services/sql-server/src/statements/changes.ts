// Runs the statements that change the catalog.
import { KafkaClientError } from '@samsa/client'
import { rejectWith } from '@samsa/http'
import { sleep } from '@samsa/ports'
import { unlessMissing } from '@samsa/serde'
import { messageOf } from '@samsa/stdx'
import type { Change, ChangeStatement } from '@samsa/streaming-sql'
import type { Command } from '../commands/command.ts'
import { UnknownOutcome } from '../commands/command-log.ts'
import type { Session } from '../session.ts'
import { awaitTopic } from '../topic-metadata.ts'
import { planAllowedChange } from './planning.ts'
import { createTopic, Preparations } from './preparations.ts'
import type { Rehearsal } from './rehearsal.ts'

const MAX_ATTEMPTS = 50
const MAX_BACKOFF_MS = 50

/** Checks all that can be checked without changing anything. */
export async function rehearseChange(
  session: Session,
  rehearsal: Rehearsal,
  statement: ChangeStatement,
): Promise<void> {
  const change = await planAllowedChange(session, statement)
  if (change.createTopic) await createTopic(session.user.clients.admin, change.createTopic, true)
  rehearsal.apply(change)
}

/** Resolves to the entity of the response, when this server has applied the change. */
export async function runChange(session: Session, statement: ChangeStatement): Promise<object> {
  const commandId = commandIdOf(statement)
  const change = await commit(session, commandId, statement.text, () =>
    planAllowedChange(session, statement),
  )
  if (change.deleteTopic !== undefined)
    await deleteTopic(session, change.deleteTopic).catch((error: unknown) =>
      rejectWith(500, `The name was dropped, but not all of its data: ${messageOf(error)}`),
    )
  return {
    '@type': 'currentStatus',
    commandId,
    commandStatus: { status: 'SUCCESS', message: change.message, queryId: change.queryId ?? null },
    commandSequenceNumber: session.context.commands.state.sequence - 1,
    warnings: change.warnings.map((message) => ({ message })),
  }
}

/**
 * Appends the change that `plan` returns. If another command comes first, it plans again. Resolves
 * when the queries that the change ends or replaces have stopped on this server.
 */
export async function commit(
  session: Session,
  commandId: string,
  sql: string,
  plan: () => Promise<Change>,
): Promise<Change> {
  const { context, user } = session
  const { commands, changes, queries, world } = context
  const token = Buffer.from(world.random.bytes(6)).toString('hex')
  const preparations = new Preparations(session)
  const prepare = async (): Promise<{ change: Change; command: Command }> => {
    const sequence = commands.state.sequence + 1
    const change = await plan()
    const application = await preparations.make(change, token)
    const { author } = user
    const command = { version: 1, sequence, token, commandId, author, sql, change } as const
    return { change, command: { ...command, change: stored(change), application } }
  }
  const submit = async (first: Awaited<ReturnType<typeof prepare>>): Promise<Change> => {
    for (let [planned, attempt] = [first, 1]; attempt <= MAX_ATTEMPTS; attempt++) {
      if (planned.command.sequence <= commands.state.sequence) planned = await prepare()
      if (planned.change.edits.length === 0 || (await commands.submit(planned.command)))
        return planned.change
      await sleep(world.clock, world.random.below(MAX_BACKOFF_MS))
    }
    return rejectWith(503, 'Other servers keep changing the catalog. Try again')
  }
  try {
    // The slow part of the work is done before the turn, in which others wait.
    const first = await prepare()
    const change = await changes.run(() => submit(first))
    await preparations.removeUnused()
    if (change.edits.length > 0) user.audit(`SQL ${commandId}`)
    await queries.settle(change.edits)
    return change
  } catch (error) {
    if (!(error instanceof UnknownOutcome)) await preparations.removeUnused()
    throw error
  }
}

function stored({ version, edits, message, queryId }: Change): Command['change'] {
  return { version, edits, message, ...(queryId !== undefined && { queryId }) }
}

export async function deleteTopic(
  { user }: Session,
  { name, subjects }: NonNullable<Change['deleteTopic']>,
): Promise<void> {
  const { admin, registry } = user.clients
  const outcome = (await admin.deleteTopics([name])).get(name)
  const isMissing = KafkaClientError.is(outcome, 'UNKNOWN_TOPIC_OR_PARTITION')
  if (outcome instanceof Error && !isMissing) throw outcome
  // The next statement may create it again, and must not take it for one that exists.
  await awaitTopic(user.clients.cluster, name, false)
  for (const subject of subjects) if (registry) await unlessMissing(registry.deleteSubject(subject))
}

function commandIdOf(statement: ChangeStatement): string {
  switch (statement.kind) {
    case 'control-query':
      return `${statement.action.toLowerCase()}/${statement.id ?? 'ALL'}/execute`
    case 'alter-system':
      return `cluster/${statement.name}/alter`
    case 'create-type':
    case 'drop-type':
      return `type/${statement.name}/${statement.kind.split('-')[0]}`
    case 'insert-query':
      return `stream/\`${statement.name}\`/create`
    default:
      return `${statement.sourceKind.toLowerCase()}/\`${statement.name}\`/${statement.kind.split('-')[0]}`
  }
}
