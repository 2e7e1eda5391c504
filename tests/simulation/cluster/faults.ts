import { diskFaults } from './disk-faults.ts'
import type { Fault, FaultSchedule } from './fault-schedule.ts'
import { someOf } from './plan.ts'

const processFaults: Record<string, Fault> = {
  kill(schedule, id, machine) {
    if (!schedule.claim(id, 'crash')) return undefined
    machine.kill()
    return () => schedule.release(id)
  },
  'loss of power'(schedule, id, machine) {
    const { flushes, brokers } = schedule.cluster.plan
    const harm = flushes || !brokers.includes(id) ? 'crash' : 'loss'
    if (!schedule.claim(id, harm)) return undefined
    machine.losePower()
    return () => schedule.release(id)
  },
  'crash of many nodes'(schedule) {
    const { nodes, plan } = schedule.cluster
    if (schedule.prng.chance(0.6)) return undefined
    const ids = someOf(schedule.prng, nodes.ids, 2, nodes.ids.length).filter((id) =>
      schedule.claim(id, 'crash'),
    )
    for (const id of ids) {
      if (plan.flushes || !plan.brokers.includes(id)) nodes.machine(id).losePower()
      else nodes.machine(id).kill()
    }
    return () => ids.forEach((id) => schedule.release(id))
  },
  'clean restart'(schedule, id, machine) {
    const { nodes, simulation } = schedule.cluster
    if (!nodes.isReady(id) || !schedule.claim(id, 'none')) return undefined
    const stopped = nodes
      .node(id)
      .stop()
      .then(
        () => machine.kill(),
        (cause) => simulation.fail(cause),
      )
    return () => void stopped.then(() => schedule.release(id))
  },
  pause(schedule, id, machine) {
    if (!schedule.claim(id, 'none')) return undefined
    machine.pause()
    return () => {
      machine.resume()
      schedule.release(id)
    }
  },
  'clock jump'({ prng }, _id, machine) {
    const jumpMs = prng.between(-20_000, 20_000)
    machine.clockOffsetMs += jumpMs
    return () => (machine.clockOffsetMs -= jumpMs)
  },
  'client crash'({ prng, clients }) {
    const client = prng.pick(clients)
    if (client?.isRunning !== true) return undefined
    client.kill()
    return () => client.start()
  },
  'client pause'({ prng, clients }) {
    const client = prng.pick(clients)
    client?.pause()
    return () => client?.resume()
  },
}

const networkFaults: Record<string, Fault> = {
  // Clients still reach the node.
  'isolated node': (schedule, id, { name }) => schedule.cut([name], otherNodes(schedule, id)),
  'broken links': (schedule, id, { name }) =>
    schedule.cut([name], someOf(schedule.prng, otherNodes(schedule, id), 1, 2)),
  'split network'(schedule) {
    const names = schedule.prng.shuffle(schedule.cluster.simulation.nodes.map(({ name }) => name))
    return schedule.cut(names.splice(0, names.length / 2), names)
  },
  'refused connections'(schedule, id, { name }) {
    const { prng, cluster } = schedule
    const { network } = cluster.simulation
    const others = someOf(prng, otherNodes(schedule, id), 1, cluster.nodes.ids.length)
    const directions = [
      { from: [name], to: others },
      { from: others, to: [name] },
    ]
    const ends = someOf(prng, directions, 1, 2).map((rule) => network.refuse(rule))
    network.resetBetween([name], others)
    return () => ends.forEach((end) => end())
  },
  'lost packets'({ cluster, prng }) {
    cluster.simulation.network.losePackets(prng.pick([0.1, 0.3]), prng.pick([300, 3000]))
    return () => {}
  },
  'reset connections'({ cluster, prng }) {
    for (let count = prng.between(1, 20); count > 0; count--) cluster.simulation.network.resetOne()
    return () => {}
  },
}

/** Each seed has some faults of each of these groups. */
export const faultGroups = [processFaults, networkFaults, diskFaults]

function otherNodes({ cluster: { nodes } }: FaultSchedule, nodeId: number): string[] {
  return nodes.ids.filter((id) => id !== nodeId).map((id) => nodes.machine(id).name)
}
