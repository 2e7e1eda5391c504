// A link into the cluster that is upgraded. Each stage of the upgrade cuts over one of its topics.
import { enableDelays } from '@samsa/delay'
import { startKafka } from '@samsa/testing'
import { eventually } from '../../harness/eventually.ts'
import type { Machines, Version } from './machines.ts'

const CUT_OVER = ['before', 'midway', 'failed', 'after', 'back'] as const
export const MIRRORED = 'remote.steady'
const DELAYED = 'remote.reminders'

type Source = Awaited<ReturnType<typeof startKafka>>

interface LinkStatus {
  readonly problems: string[]
  readonly mirrors: {
    readonly topic: string
    readonly state: string
    readonly lag: number | null
  }[]
}

/** Its topics to cut over have one record each. */
export async function startSource(): Promise<Source> {
  const idle = CUT_OVER.map((stage) => `remote.${stage}`)
  const source = await startKafka({ topics: [MIRRORED, DELAYED, ...idle] })
  const kafka = source.client()
  await enableDelays(kafka.admin().cluster, DELAYED)
  const producer = kafka.producer()
  for (const topic of idle) await producer.send({ topic, value: 'copied' })
  return source
}

export class Link {
  readonly #machines: Machines

  constructor(machines: Machines) {
    this.#machines = machines
  }

  async create({ bootstrapServers }: Source): Promise<void> {
    await this.#machines.run(
      'older',
      `samsa link create remote --source ${bootstrapServers} --topics 'remote.*'`,
    )
  }

  /** The topic must then have its copied record, and accept a new one. */
  async cutOver(version: Version, stage: (typeof CUT_OVER)[number]): Promise<void> {
    const topic = `remote.${stage}`
    const verb = stage === 'failed' ? 'failover' : 'promote'
    const printed = await this.#machines.run(
      version,
      `samsa link ${verb} remote ${topic} --timeout 60
       echo own | samsa produce ${topic}
       samsa consume ${topic} --from-beginning --until-end --quiet`,
    )
    if (!printed.endsWith('copied\nown\n')) throw new Error(`${topic} after ${verb}:\n${printed}`)
  }

  /** Waits until the status of that version has exactly these problems, and nothing lags. */
  async until(version: Version, ...expected: RegExp[]): Promise<void> {
    await eventually(
      `the link has the problems ${expected.join()}`,
      async () => {
        const [[status]] = await this.#machines.json<LinkStatus[]>(version, 'samsa link status')
        const { problems = [], mirrors = [] } = status ?? {}
        const isExpected =
          problems.length === expected.length &&
          expected.every((pattern) => problems.some((problem) => pattern.test(problem)))
        const isCurrent =
          mirrors.length > CUT_OVER.length &&
          mirrors.every(({ state, lag }) => state === 'promoted' || (lag ?? Infinity) < 5)
        return isExpected && isCurrent ? undefined : JSON.stringify(status)
      },
      60_000,
    )
  }
}
