import { randomUuid } from '@samsa/metadata'
import { MemoryDisk } from '@samsa/sim'
import type { Fault, FaultSchedule } from './fault-schedule.ts'

export const diskFaults: Record<string, Fault> = {
  'slow disk'({ prng }, _id, machine) {
    machine.diskSlowness = prng.pick([50, 500, 3000])
    return () => (machine.diskSlowness = 1)
  },
  'hung disk'({ prng, cluster }, _id, machine) {
    const directory = prng.pick(cluster.plan.logDirs)
    return machine.hangDisk(prng.pick([directory, directory, `${directory}/__cluster_metadata-0`]))
  },
  'full disk'(schedule, id, { volume: { quota } }) {
    if (!schedule.claim(id, 'crash')) return undefined
    quota.capacityBytes = quota.usedBytes
    return untilRepaired(schedule, id, () => (quota.capacityBytes = Infinity))
  },
  'failing directory'(schedule, id, { volume }) {
    if (!schedule.claim(id, 'crash')) return undefined
    const directory = schedule.prng.pick(schedule.cluster.plan.logDirs)
    let operationsLeft = schedule.prng.below(30)
    volume.fault = (_action, path) => {
      if (!path.startsWith(directory)) return undefined
      operationsLeft--
      return operationsLeft < 0 ? 'EIO' : undefined
    }
    return untilRepaired(schedule, id, () => (volume.fault = undefined))
  },
  /**
   * As in Kafka, an operator must delete the damaged replica. Until then the damage must not reach
   * other replicas or applications.
   */
  'bit rot'(schedule, id, { volume }) {
    const { prng, cluster } = schedule
    const disk = new MemoryDisk(volume)
    const directory = prng.pick(cluster.plan.logDirs)
    const folder = `${directory}/ledger-0`
    if (cluster.badDisks.has(id) || disk.stat(folder) === undefined) return undefined
    const path = `${folder}/${prng.pick(disk.list(folder).filter((name) => name.endsWith('.log')))}`
    const sizeBytes = disk.stat(path)?.sizeBytes ?? 0
    if (sizeBytes === 0 || !schedule.claim(id, 'loss')) return undefined
    // The last byte of the last value.
    volume.corrupt(path, sizeBytes - 2)
    return untilRepaired(schedule, id, (repaired) => {
      repaired.removeTree(folder)
      repaired.syncDirectory(directory)
    })
  },
  'replaced disk'(schedule, id, machine) {
    const { controllers, quorum } = schedule.cluster.plan
    // Only a dynamic quorum notices that a voter has a new disk (KIP-853). A growing one may have
    // too few voters to replace it.
    const isIrreplaceable = controllers.includes(id) && quorum !== 'dynamic'
    if (isIrreplaceable || !schedule.claim(id, 'loss')) return undefined
    machine.kill()
    new MemoryDisk(machine.volume).removeTree('/data')
    return () => schedule.release(id)
  },
  /** The other directory keeps its mark of a clean shutdown. */
  'replaced directory'(schedule, id, machine) {
    const { nodes, plan, simulation } = schedule.cluster
    const directory = plan.logDirs[1]
    if (directory === undefined || !nodes.isReady(id) || !schedule.claim(id, 'loss'))
      return undefined
    const directoryId = randomUuid(machine.world.random)
    const replace = (): void => {
      machine.kill()
      const disk = new MemoryDisk(machine.volume)
      const path = `${directory}/meta.properties`
      const properties = Buffer.from(disk.readFile(path)).toString()
      for (const name of disk.list(directory)) disk.removeTree(`${directory}/${name}`)
      disk.writeFile(path, Buffer.from(properties.replace(/(?<=directory\.id=).*/, directoryId)))
      disk.open(path).syncNow()
      disk.syncDirectory(directory)
    }
    const replaced = nodes
      .node(id)
      .stop()
      .then(replace, (cause) => simulation.fail(cause))
    return () => void replaced.then(() => schedule.release(id))
  },
}

/**
 * Marks the disk of a node as bad. The returned function does what an operator would: it kills the
 * node, repairs the disk and starts the node.
 */
function untilRepaired(
  schedule: FaultSchedule,
  id: number,
  repair: (disk: MemoryDisk) => void,
): () => void {
  const { badDisks, nodes } = schedule.cluster
  const machine = nodes.machine(id)
  badDisks.add(id)
  return () => {
    machine.kill()
    repair(new MemoryDisk(machine.volume))
    badDisks.delete(id)
    schedule.release(id)
  }
}
