import { ServiceSettings } from '@samsa/service-kit'
import { ConfigError, int, number, regExp, someOf } from '@samsa/service-kit/settings'
import type { ValuesOf } from '@samsa/service-kit/settings'
import { wholeMatch } from '@samsa/values/regex'
import { SOFT_GOALS } from './planner/goals.ts'
import { PLANNER_DEFAULTS as DEFAULTS } from './planner/plan.ts'

export class BalanceError extends Error {
  override readonly name = 'BalanceError'
}

const SIZE = { min: 1, max: 2 ** 53 }
const LIMIT = { min: 1, max: Infinity }
const TIME = { min: 0, max: Infinity }
const FRACTION = { min: 0.01, max: 1 }

/** Rates are in bytes per second. */
export const balanceKeys = {
  goals: someOf(SOFT_GOALS, SOFT_GOALS, 'The soft goals, in their order.'),
  tolerance: number(DEFAULTS.tolerance, FRACTION, 'How far a broker may be off its share.'),
  'min.disk.bytes': number(DEFAULTS.minDiskBytes, SIZE, 'Smaller differences are ignored.'),
  'min.traffic': number(DEFAULTS.minTraffic, SIZE, 'Smaller differences are ignored.'),
  'capacity.threshold': number(
    DEFAULTS.capacityThreshold,
    FRACTION,
    'The usable part of each capacity.',
  ),
  'max.replicas': number(DEFAULTS.maxReplicas, LIMIT, 'Of one broker.'),
  'excluded.topics': regExp(wholeMatch, 'Only hard goals move the topics whose whole names match.'),
  'network.capacity': number(1_250_000_000, SIZE, 'Of a broker, in each direction.'),
  'disk.capacity': number(Infinity, LIMIT, "Limits the size of a broker's logs plus free space."),
  'busy.traffic': number(undefined, LIMIT, 'No batch begins while clients exceed it.', {
    initialText: 'half the capacity of all brokers',
  }),
  throttle: number(
    50_000_000,
    { min: 1024, max: Infinity },
    'For each broker, on top of the measured replication of the moving partitions; `Infinity` for none. A rate that an operator has set is restored afterwards.',
  ),
  'concurrent.moves': int(
    5,
    { min: 1, max: 1000 },
    'The copies that a broker sends or receives in one batch; 20 copies under 1 MiB count as one.',
  ),
  'interval.ms': number(
    30_000,
    { min: 0, max: 86_400_000 },
    'The time between plans, and of the first measurement; 10000 for commands that end. With 0 no traffic is measured, so no load stops a move.',
  ),
  'cooldown.ms': number(3_600_000, TIME, 'How long soft goals leave a moved partition alone.'),
  'grace.ms': number(30_000, TIME, 'A failure or load that lasts this long cancels a batch.'),
  'stall.ms': number(
    600_000,
    { ...TIME, min: 1000 },
    'A batch without progress is then cancelled.',
  ),
}

export type BalanceSettings = ValuesOf<typeof balanceKeys>

/** Throws a ConfigError for an unknown key or an invalid value, with `prefix` before the key. */
export function balanceSettings(
  properties: Readonly<Record<string, string>> = {},
  prefix = '',
): BalanceSettings {
  const settings = new ServiceSettings(Object.entries(properties), prefix)
  const values = settings.read(balanceKeys)
  settings.rejectUnread()
  if (values.intervalMs === 0 && values.busyTraffic !== undefined)
    throw new ConfigError(
      'busy.traffic',
      'busy.traffic has no effect with interval.ms=0, which measures no traffic',
    )
  return values
}
