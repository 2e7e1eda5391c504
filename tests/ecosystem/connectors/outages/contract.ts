// What all connectors promise. Their server restarts, refuses connections for a minute, or is
// silent for a minute. The status then says what is wrong, nothing is lost, and nobody has to
// restart anything.
import { sleep } from '../../../harness/children.ts'
import type { ConnectWorker } from '../../../harness/connect-worker.ts'
import { eventually } from '../../../harness/eventually.ts'
import type { Suite } from '../../../harness/suite.ts'
import { connectorSuite } from '../pipeline.ts'
import type { Pipeline } from '../pipeline.ts'
import { mongoSite, sqlSite } from './databases.ts'
import { catalogSite, mirrorSite, searchSite, storeSite, webSite } from './services.ts'
import { ORDERS } from './site.ts'
import type { Site, StartSite, Subject } from './site.ts'

const SCHEMA = JSON.stringify({ type: 'struct', fields: [{ field: 'id', type: 'int32' }] })
const RECORDS_PER_WRITE = 20
const MINUTE_MS = 60_000
/** The promise is 30 s. The rest is for the way into the status, and for a busy machine. */
const NOTICE_MS = 35_000
const RECOVERY_MS = 180_000

interface Outage {
  readonly name: string
  /** It also lasts until each status has reported it. */
  readonly leastMs: number
  readonly isServerUp: boolean
  begin(site: Site): unknown
  end(site: Site): unknown
}

const RESTART: Outage = {
  name: 'a restart',
  leastMs: 0,
  isServerUp: false,
  begin: ({ server }) => server.kill(),
  end: ({ server }) => server.start(),
}

const OUTAGES: readonly Outage[] = [
  RESTART,
  {
    name: 'refused connections',
    leastMs: MINUTE_MS,
    isServerUp: true,
    begin: ({ link }) => link.refuse(),
    end: ({ link }) => link.mend(),
  },
  {
    name: 'silence',
    leastMs: MINUTE_MS,
    isServerUp: true,
    // The server does not learn that the connections are lost, and keeps their locks and slots.
    begin: ({ link }) => link.blackhole(true),
    end: ({ link }) => link.mend(),
  },
]

/** These use only the worker's own machine and cluster. */
const WITHOUT_SERVER = /FileStream|Datagen|MirrorHeartbeat/

/** The lines of the status that report a problem, without stacks. */
async function complaints(worker: ConnectWorker, name: string): Promise<string[]> {
  return (await worker.states(name))
    .flatMap(({ state, trace = '' }) => [state === 'RUNNING' ? '' : state, ...trace.split('\n')])
    .filter((line) => /^\S/.test(line))
}

class Trial {
  readonly #pipeline: Pipeline
  readonly #sites: readonly Site[]
  readonly #subjects: readonly Subject[]
  /** The warnings about a configuration, which are no sign of an outage. */
  readonly #usual = new Set<string>()
  #produced = 0
  #stored = 0

  constructor(pipeline: Pipeline, sites: readonly Site[]) {
    this.#pipeline = pipeline
    this.#sites = sites
    this.#subjects = sites.flatMap(({ subjects }) => subjects)
  }

  async start(): Promise<void> {
    const { worker } = this.#pipeline
    await this.#write(true)
    for (const { name, config } of this.#subjects) await worker.put(name, config)
    await this.#forEach('the start', async (subject) => {
      await this.#awaitRecords(subject)
      for (const line of await complaints(worker, subject.name)) this.#usual.add(line)
    })
  }

  async survive(outage: Outage): Promise<void> {
    const { log } = this.#pipeline
    await this.#write(true)
    await Promise.all(this.#sites.map((site) => outage.begin(site)))
    const minimum = sleep(outage.leastMs)
    await this.#write(outage.isServerUp)
    await this.#forEach(outage.name, ({ name }) =>
      eventually(
        'the status reports it',
        async () => {
          const lines = await this.#news(name)
          if (lines.length === 0) return 'it has no warning'
          if (log.verbose) console.log(`${outage.name}, ${name}: ${lines.join(' ')}`)
          return undefined
        },
        NOTICE_MS,
      ),
    )
    await minimum
    await Promise.all(this.#sites.map((site) => outage.end(site)))
    await this.#write(true)
    await this.#forEach(`after ${outage.name}`, async (subject) => {
      await this.#awaitRecords(subject)
      const obstacle = async () => (await this.#news(subject.name))[0]
      await eventually('the status is as before', obstacle, RECOVERY_MS)
    })
  }

  async #news(name: string): Promise<string[]> {
    return (await complaints(this.#pipeline.worker, name)).filter((line) => !this.#usual.has(line))
  }

  /** Sources get their records as soon as their servers run. */
  async #write(isServerUp: boolean): Promise<void> {
    const idsFrom = (first: number): number[] =>
      Array.from({ length: this.#produced - first }, (_, index) => first + index)
    this.#produced += RECORDS_PER_WRITE
    const records = idsFrom(this.#produced - RECORDS_PER_WRITE).map((id) => ({
      key: `${id}`,
      value: `{"schema":${SCHEMA},"payload":{"id":${id}}}`,
    }))
    await this.#pipeline.kafka.produce(ORDERS, records)
    if (!isServerUp) return
    await Promise.all(this.#sites.map(async ({ write }) => await write?.(idsFrom(this.#stored))))
    this.#stored = this.#produced
  }

  async #awaitRecords({ name, arrived }: Subject): Promise<void> {
    const obstacle = async (): Promise<string | undefined> => {
      // Some copies are costly to read.
      await sleep(2000)
      const ids = new Set(await arrived().catch(() => []))
      const missing = [...Array.from({ length: this.#produced }).keys()].filter(
        (id) => !ids.has(id),
      )
      if (missing.length === 0) return undefined
      return `${missing.length} are missing, from ${missing[0]}. ${(await this.#news(name)).join(' ')}`
    }
    await eventually('all records have arrived', obstacle, RECOVERY_MS)
  }

  async #forEach(phase: string, check: (subject: Subject) => Promise<void>): Promise<void> {
    const { log } = this.#pipeline
    const checks = this.#subjects.map((subject) =>
      check(subject).catch((error: unknown) =>
        log.check(`${subject.name}, ${phase}`, false, String(error)),
      ),
    )
    await Promise.all(checks)
  }
}

async function runContract(
  pipeline: Pipeline,
  starts: readonly StartSite[],
  outages: readonly Outage[],
): Promise<Subject[]> {
  await using stack = new AsyncDisposableStack()
  const sites: Site[] = []
  for (const start of starts) sites.push(await start(pipeline, stack))
  const trial = new Trial(pipeline, sites)
  await trial.start()
  if (pipeline.log.problems.length === 0) for (const outage of outages) await trial.survive(outage)
  // Connections that the worker keeps would hold up the end of some servers.
  await pipeline.worker.kill()
  return sites.flatMap(({ subjects }) => subjects)
}

const SITES = [
  webSite,
  sqlSite('postgresql-18'),
  sqlSite('mysql'),
  sqlSite('mariadb'),
  mongoSite,
  storeSite,
  catalogSite,
  searchSite,
  mirrorSite,
]

const all = connectorSuite(
  'connect-outages',
  'All connectors while their servers restart, refuse connections and are silent',
  async (pipeline) => {
    const { worker, log } = pipeline
    const plugins: { class: string }[] = JSON.parse(
      await worker.request('GET', '/connector-plugins'),
    )
    const subjects = await runContract(pipeline, SITES, OUTAGES)
    const names = subjects.map(({ config }) => config['connector.class'])
    const isCovered = (plugin: string): boolean =>
      names.some((name) => new RegExp(`(^|\\.)${name}(Connector)?$`).test(plugin))
    log.equal(
      'the connectors without a subject',
      plugins.filter((plugin) => !WITHOUT_SERVER.test(plugin.class) && !isCovered(plugin.class)),
      [],
    )
  },
)

const short = connectorSuite(
  'connect-outages-short',
  'The connectors for HTTP and PostgreSQL while their servers restart',
  async (pipeline) => void (await runContract(pipeline, SITES.slice(0, 2), [RESTART])),
)

export const outageSuites: readonly Suite[] = [all, short]
