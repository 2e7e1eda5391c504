// Takes the stored statements and queries through the steps of a server's start, up to the start of
// Streams. It joins no group and writes nothing.
import { verdictFor } from '@samsa/service-kit'
import type { StartVerdict } from '@samsa/service-kit'
import { TopicLog } from '@samsa/service-kit/topics'
import { listed, messageOf, unlessThrown } from '@samsa/stdx'
import { buildTopology, planSourceTable, setTimeLimit } from '@samsa/streaming-sql'
import type { Source } from '@samsa/streaming-sql'
import { KafkaStreams, SharedMemory } from '@samsa/streams'
import * as v from 'valibot'
import { Clients } from './access/clients.ts'
import { SharedState } from './commands/shared-state.ts'
import type { SqlHost } from './host.ts'
import { deadLetterTopic } from './persistent/dead-letters.ts'
import { planInstance } from './persistent/instance-plan.ts'
import type { PlanEnvironment } from './persistent/instance-plan.ts'
import { listAssignments, stagingTopic } from './rebuild/roles.ts'
import type { Assignment } from './rebuild/roles.ts'
import { SourcePartitions } from './rebuild/source-partitions.ts'
import { readSettings } from './settings.ts'
import type { SettingsHost } from './settings.ts'
import { loadFunctions } from './user-functions.ts'

const STALLED_MS = 15_000

/** What is needed to name a command, also of another release. */
const OUTLINE = v.object({
  commandId: v.string(),
  change: v.fallback(
    v.object({
      edits: v.array(
        v.object({
          kind: v.string(),
          id: v.optional(v.string()),
          name: v.optional(v.string()),
          source: v.optional(v.object({ name: v.string() })),
          query: v.optional(v.object({ id: v.string() })),
        }),
      ),
    }),
    { edits: [] },
  ),
})

/**
 * What a server of this release would do with its settings, and with each stored statement, stream,
 * table and query. `cluster` only needs to read the command topic and to describe the queries' topics.
 */
export async function checkSqlService(
  host: Omit<SettingsHost, 'stateDir'> & Pick<SqlHost, 'cluster' | 'logger'>,
): Promise<StartVerdict[]> {
  const { world } = host.cluster
  const name = host.settings.take(['service.id']).get('service.id')?.trim() || 'default_'
  const ofService = (verdict: StartVerdict['verdict'], reasons: readonly unknown[]) =>
    verdictFor('SQL service', name, verdict, reasons)
  const ignored: string[] = []
  const logger = { warn: (message: string) => void ignored.push(message) }
  let loaded: Pick<PlanEnvironment, 'settings' | 'functions'>
  try {
    const settings = readSettings({ ...host, logger, stateDir: '' })
    loaded = { settings, functions: await loadFunctions(settings.functionsModules, world) }
  } catch (error) {
    return [ofService('stops', [error])]
  }
  const { settings } = loaded
  setTimeLimit(settings.maxStepCpuMs)
  const identity = { connection: host.cluster, authorization: () => undefined }
  await using own = new Clients(host, settings, identity)
  const memory = new SharedMemory(world.clock, settings.memoryMaxBytes)
  const environment = { ...loaded, own, memory, logger: host.logger }
  const topic = `${settings.prefix}commands`
  try {
    const { state, skipped } = await readCommands(own, topic)
    const verdicts = [ofService('ignores', ignored), ...skipped]
    for (const source of state.catalog.sources.values())
      verdicts.push(judgeSource(environment, source))
    const topics = (await own.admin.listTopics()).map((listing) => listing.name)
    for (const id of state.applications.keys())
      for (const assignment of listAssignments(state, id))
        verdicts.push(await judgeQuery(environment, state, assignment, topics))
    return verdicts
  } catch (error) {
    return [ofService('unknown', [`${topic} cannot be read: ${messageOf(error)}`, ...ignored])]
  }
}

/** A skipped statement no longer matters once all that it names has been dropped. */
async function readCommands({ cluster }: Clients, topic: string) {
  const state = new SharedState()
  const skipped: { verdict: StartVerdict; subjects: Set<string> }[] = []
  const log = new TopicLog(cluster, {
    topic,
    stalledMs: STALLED_MS,
    apply({ offset, value }) {
      const outline = unlessThrown(() => v.parse(OUTLINE, JSON.parse(String(value))))
      const edits = (outline?.change.edits ?? []).map(({ kind, id, name, source, query }) => ({
        isDrop: kind.startsWith('drop-'),
        subject: id ?? name ?? source?.name ?? query?.id ?? kind,
      }))
      const dropped = edits.filter(({ isDrop }) => isDrop).map(({ subject }) => subject)
      for (const { subjects } of skipped) for (const subject of dropped) subjects.delete(subject)
      try {
        state.apply(offset, value)
      } catch (error) {
        // No release can use a record that is no command.
        if (outline === undefined) return
        const { commandId } = outline
        const reason = `The record at offset ${offset} would be skipped: ${messageOf(error)}`
        const subjects = edits.length === 0 ? [commandId] : edits.map(({ subject }) => subject)
        const verdict = verdictFor('statement', commandId, 'stops', [reason])
        skipped.push({ verdict, subjects: new Set(subjects) })
      }
    },
  })
  await log.catchUp().finally(() => log.close())
  const lasting = skipped.filter(({ subjects }) => subjects.size > 0)
  return { state, skipped: lasting.map(({ verdict }) => verdict) }
}

/** Whether a query could read it. */
function judgeSource({ functions, own }: PlanEnvironment, source: Source): StartVerdict {
  const errors: unknown[] = []
  try {
    buildTopology(planSourceTable(source), { functions, registry: own.registry, report() {} })
  } catch (error) {
    errors.push(error)
  }
  return verdictFor(source.kind.toLowerCase(), source.name, 'stops', errors)
}

async function judgeQuery(
  environment: PlanEnvironment,
  { catalog }: SharedState,
  assignment: Assignment,
  topics: readonly string[],
): Promise<StartVerdict> {
  const { own } = environment
  const { query, application } = assignment
  const { applicationId } = application
  const result = (verdict: StartVerdict['verdict'], reasons: readonly unknown[]) =>
    verdictFor('query', query.id, verdict, reasons)
  let partitions: SourcePartitions
  try {
    partitions = await SourcePartitions.load(
      own,
      query.plan,
      application,
      new AbortController().signal,
    )
  } catch (error) {
    return result('unknown', [`Its sources cannot be read: ${messageOf(error)}`])
  }
  let needed: Set<string>
  try {
    const inputs = { registry: own.registry, partitions, report() {} }
    const { topology, config } = await planInstance(environment, catalog, assignment, inputs)
    const { world, bootstrapServers } = own.identity.connection
    // The constructor checks the settings, and connects to nothing.
    await new KafkaStreams(topology, { ...config, world, bootstrapServers }).close()
    const { subtopologies, repartitionTopics } = topology.plan(applicationId, config)
    const stores = subtopologies.flatMap((subtopology) => subtopology.stores)
    const changelogs = stores.flatMap(({ changelogTopic }) => changelogTopic ?? [])
    needed = stateTopics(applicationId, [...changelogs, ...repartitionTopics.keys()])
  } catch (error) {
    return result('stops', [error])
  }
  const stored = stateTopics(applicationId, topics)
  const [unused, missing] = [[...stored.difference(needed)], [...needed.difference(stored)]]
  const reasons = [
    ...(unused.length > 0 ? [`It would not use its state in ${listed(unused)}.`] : []),
    ...(missing.length > 0 ? [`It would begin with no state in ${listed(missing)}.`] : []),
  ]
  // One of the two also occurs before a query's first start, and after its sources have changed.
  return result(reasons.length === 2 ? 'stops' : 'unknown', reasons)
}

function stateTopics(applicationId: string, topics: readonly string[]): Set<string> {
  const others = [deadLetterTopic(applicationId), stagingTopic(applicationId)]
  return new Set(
    topics.filter((topic) => topic.startsWith(`${applicationId}-`) && !others.includes(topic)),
  )
}
