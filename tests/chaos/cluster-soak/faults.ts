// Node 1 and the main process of the application are never ended, since that would hide a leak.
import { present, Prng } from '@samsa/stdx'
import type { Cluster } from '../../harness/cluster.ts'
import { eventually } from '../../harness/eventually.ts'
import type { BrokerNode } from '../../harness/nodes.ts'
import { kill, suspend } from '../cluster/faults.ts'
import type { Application } from './application.ts'

export interface Stage {
  readonly cluster: Cluster
  readonly main: Application
  readonly second: Application
  readonly probe: Application
}

/** Longer than the sessions of a broker and of the ledger's consumers, and than its transactions. */
const LONG_MS = 12_000
/** Long enough for an election. */
const SHORT_MS = 4000
const MIN_SPACING_S = 45

/** Node 2 or 3, and not the active controller. Each broker leads a third of the partitions. */
async function leader({ cluster }: Stage): Promise<BrokerNode> {
  return cluster.node((await cluster.activeController()).id === 2 ? 3 : 2)
}

/** If node 1 is the active controller, it is suspended until another one is. */
async function controller({ cluster }: Stage): Promise<BrokerNode> {
  let victim = cluster.node(1)
  await eventually('node 2 or 3 is the active controller', async () => {
    victim = await cluster.activeController()
    if (victim.id !== 1) return undefined
    await suspend({ victim, durationMs: SHORT_MS })
    await cluster.inSync()
    return 'node 1 is'
  })
  return victim
}

const ledgerOf = ({ main }: Stage) => ({ progress: () => main.link.call('progress') })

export const FAULTS: Readonly<Record<string, (stage: Stage) => Promise<void>>> = {
  'kill-leader': async (stage) => kill({ victim: await leader(stage), load: ledgerOf(stage) }),
  'kill-controller': async (stage) =>
    kill({ victim: await controller(stage), load: ledgerOf(stage) }),
  async 'kill-application'(stage) {
    await stage.second.kill()
    await ledgerOf(stage).progress()
    await stage.second.start()
  },
  'stop-leader': async (stage) => stage.cluster.restart(await leader(stage)),
  'stop-controller': async (stage) => stage.cluster.restart(await controller(stage)),
  'stop-application': ({ main }) => main.link.call('restartClients'),
  'suspend-leader': async (stage) => suspend({ victim: await leader(stage), durationMs: LONG_MS }),
  'suspend-controller': async ({ cluster }) =>
    suspend({ victim: await cluster.activeController(), durationMs: SHORT_MS }),
  'suspend-node-1': ({ cluster }) => suspend({ victim: cluster.node(1), durationMs: LONG_MS }),
  'suspend-application': ({ main }) => suspend({ victim: main, durationMs: LONG_MS }),
}

export interface PlannedFault {
  readonly name: string
  readonly atS: number
}

/**
 * The second and the last quarter have the same faults at the same times. If a quarter is too short
 * for all faults, the other two have the rest.
 */
export function planFaults(
  seed: number,
  lengthS: number,
  names: readonly string[],
): PlannedFault[] {
  const [prng, quarterS] = [new Prng(seed), lengthS / 4]
  const order = prng.shuffle([...names])
  const count = Math.min(order.length, Math.floor(quarterS / MIN_SPACING_S))
  const timesS = Array.from(
    { length: count },
    (_, at) => ((at + prng.float() / 3) * quarterS) / count,
  )
  return [0, 1, 2, 3].flatMap((quarter) =>
    timesS.map((timeS, at) => {
      const index = (quarter % 2 === 1 ? at : count + at) % order.length
      return { name: present(order[index], 'there are faults'), atS: quarter * quarterS + timeS }
    }),
  )
}
