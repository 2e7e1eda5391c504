import type { Balancer, BalancerOptions } from '@samsa/balance'
import type { Cluster } from '@samsa/client'
import * as v from 'valibot'
import type { BalanceApi, Input, Output } from '../api/api.ts'
import { requireOnCluster } from './lookups.ts'
import { fields, int32, int64, optional } from './operation.ts'
import type { Call, Operations } from './operation.ts'
import { withProgress } from './progress.ts'

const MEASURE_MS = 5000
/** A run ends after this time without progress. */
const PATIENCE_MS = 120_000

const choice = {
  // A user's own regular expression could block the server.
  excludedTopics: optional(v.array(v.pipe(v.string(), v.regex(/^[\w.-]{1,249}$/)))),
  measureMs: optional(v.pipe(int32, v.maxValue(30_000))),
}

export const balanceOperations: Operations<keyof BalanceApi> = {
  planBalance: {
    summary: 'Returns the load of the brokers, and the moves that would balance it',
    kind: 'read',
    input: fields(choice),
    async run(call, input) {
      await requireOnCluster(call, 'DESCRIBE')
      await using cluster = call.clients.newCluster()
      const plan = await (await createBalancer(call, cluster, input, { report() {} })).dryRun()
      return { ...plan, obstacle: plan.obstacle ?? null }
    },
  },
  runBalancer: {
    summary: 'Balances the cluster, and streams the progress',
    kind: 'change',
    input: fields({ ...choice, throttleBytesPerSecond: optional(v.pipe(int64, v.minValue(1024))) }),
    async run(call, input) {
      await requireOnCluster(call, 'ALTER')
      return runBalancer(call, input)
    },
  },
}

async function* runBalancer(call: Call, input: Input<'runBalancer'>): Output<'runBalancer'> {
  await using cluster = call.clients.newCluster()
  let text = 'Measuring the traffic.'
  const report = (line: string): void => void (text = line)
  const { moves, unmet } = yield* withProgress(
    call.site.clock,
    async (signal) =>
      (await createBalancer(call, cluster, input, { report, signal })).run(PATIENCE_MS),
    () => ({ type: 'progress', text }) as const,
  )
  const goals = unmet.map(({ goal }) => goal).join(', ')
  const verdict =
    goals === '' ? 'The cluster is balanced.' : `No move helps with these goals: ${goals}.`
  yield {
    type: 'done',
    text: moves.length > 0 ? 'The load keeps changing, and more moves would help.' : verdict,
  }
}

async function createBalancer(
  { user }: Call,
  cluster: Cluster,
  { excludedTopics = [], measureMs = MEASURE_MS, throttleBytesPerSecond }: Input<'runBalancer'>,
  options: Pick<BalancerOptions, 'report' | 'signal'>,
): Promise<Balancer> {
  const balance = await import('@samsa/balance')
  const settings = balance.balanceSettings({
    'interval.ms': String(measureMs),
    'excluded.topics': excludedTopics.join('|').replaceAll('.', '\\.'),
    ...(throttleBytesPerSecond !== undefined && { throttle: String(throttleBytesPerSecond) }),
  })
  const name = `the console${user === null ? '' : ` of ${user}`}`
  return new balance.Balancer(cluster, { ...options, settings, name })
}
