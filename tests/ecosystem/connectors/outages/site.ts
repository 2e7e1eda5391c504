import type { TestKafka } from '@samsa/testing'
import type { Properties } from '../../../harness/connect-worker.ts'
import { Link } from '../../../harness/link.ts'
import type { Pipeline } from '../pipeline.ts'

/** The topic that all sinks read. Its keys and its field `id` have the numbers. */
export const ORDERS = 'orders'

/** A connector that moves numbered records. */
export interface Subject {
  readonly name: string
  /** Only what it needs to run, so that the defaults are tested. */
  readonly config: Properties
  readonly arrived: () => Promise<Iterable<number>>
}

/** A server, and the connectors that reach it through `link`. */
export interface Site {
  readonly link: Link
  readonly subjects: readonly Subject[]
  readonly server: { kill(): Promise<unknown>; start(): Promise<unknown> }
  /** Stores records for its sources, without the link. */
  readonly write?: (ids: readonly number[]) => Promise<unknown>
}

/** What it starts ends with `stack`. */
export type StartSite = (pipeline: Pipeline, stack: AsyncDisposableStack) => Promise<Site>

export async function linkTo(port: number, stack: AsyncDisposableStack): Promise<Link> {
  const link = stack.use(await Link.open())
  link.leadTo(port)
  return link
}

/** The last field `id` of each value, also within a string of JSON. */
export async function idsIn(kafka: TestKafka, topic: string): Promise<number[]> {
  return (await kafka.records(topic)).map(({ value }) => idOf(String(value)))
}

export const idOf = (json: string): number => Number(/.*"id\\?": ?(\d+)/s.exec(json)?.[1])
