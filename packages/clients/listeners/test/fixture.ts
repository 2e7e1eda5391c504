import type { TestContext } from 'node:test'
import type { TopicMap } from '@samsa/serde'
import { startKafka } from '@samsa/testing'
import type { KafkaOptions, TestKafka } from '@samsa/testing'
import { KafkaApplication } from '../src/index.ts'
import type { ApplicationOptions } from '../src/index.ts'

export interface Fixture {
  readonly kafka: TestKafka
  readonly lines: string[]
  /** Creates an application in the group `shop`. It is closed before the broker. */
  readonly application: <const Topics extends TopicMap = TopicMap>(
    options?: Partial<ApplicationOptions<Topics>>,
  ) => KafkaApplication<Topics>
  /** The committed offsets of a group, added up. */
  readonly committed: (groupId?: string) => Promise<number>
}

/** A broker with the topic `orders`, unless the options name others. */
export async function fixture(t: TestContext, options: KafkaOptions = {}): Promise<Fixture> {
  const kafka = await startKafka({ topics: ['orders'], ...options })
  const lines: string[] = []
  const made: { close(): Promise<void> }[] = []
  t.after(async () => {
    await Promise.all(made.map((opened) => opened.close()))
    await kafka.close()
  })
  const log = (line: string): void => void lines.push(line)
  return {
    kafka,
    lines,
    application: (given = {}) => {
      const application = new KafkaApplication({
        client: { bootstrapServers: kafka.bootstrapServers, retryBackoffMs: 5 },
        groupId: 'shop',
        logger: { warn: log, error: log },
        listeners: {
          ackTimeMs: 10,
          retryBackoff: { firstMs: 1, largestMs: 4 },
          consumer: { fetchMaxWaitMs: 20 },
        },
        ...given,
      })
      made.push(application)
      return application
    },
    committed: async (groupId = 'shop') =>
      (await kafka.groups.offsets(groupId)).reduce((sum, { offset }) => sum + offset, 0),
  }
}

export const numbers = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${index}`)
