import { readBatches } from '@samsa/protocol'
import { MemoryDisk } from '@samsa/sim'
import type { Fault } from '../cluster/fault-schedule.ts'
import { someOf } from '../cluster/plan.ts'
import { BYTES_OUTSIDE_CRC, flushedSegments, segmentsIn } from './bit-rot.ts'

interface Flip {
  readonly path: string
  readonly position: number
}

/**
 * Flips bits in closed segments of any topic on a running node of the cluster scenario. No operator
 * comes: the node must heal itself. A segment that is not flushed yet is cut at the damage after a
 * crash, so that counts as a loss.
 */
export const rotInClosedSegments: Fault = (schedule, id, { volume }) => {
  const { cluster, prng } = schedule
  const reachesUnflushed = prng.chance(0.4)
  const harm = reachesUnflushed ? 'loss' : 'rot'
  if (cluster.unrecovered(id) !== undefined || !schedule.harm(id, harm)) return undefined
  const disk = new MemoryDisk(volume)
  const flips: Flip[] = []
  for (const state of cluster.partitions()) {
    const { topic, partition } = state
    const log = cluster.logOf(id, state)
    const directory = cluster.plan.logDirs.find(
      (dir) => disk.stat(`${dir}/${topic}-${partition}`) !== undefined,
    )
    // Only committed records are sure to have a second copy, and those of `unclean` are not.
    if (log === undefined || directory === undefined || topic === 'unclean') continue
    // A loss of power must not bring back an older recovery point.
    disk.syncDirectory(directory)
    const flushed = flushedSegments(disk, directory, topic, partition)
    const path = prng.pick(
      reachesUnflushed
        ? segmentsIn(disk, `${directory}/${topic}-${partition}`).slice(0, -1)
        : flushed,
    )
    const batch =
      path &&
      prng.pick(
        [...readBatches(disk.readFile(path))].filter(
          ({ nextOffset }) => nextOffset <= log.highWatermark,
        ),
      )
    if (path === undefined || !batch) continue
    // docs/operate/self-healing.md lists the damage to headers that is not noticed.
    const spared =
      flushed.includes(path) && !log.config.cleanupPolicy.includes('compact')
        ? 0
        : BYTES_OUTSIDE_CRC
    flips.push({ path, position: batch.start + prng.between(spared, batch.end - batch.start - 1) })
  }
  const damaged = someOf(prng, flips, 1, 12).map(({ path, position }) => {
    const mask = 1 << prng.below(8)
    cluster.print?.(`flip: node ${id}, ${path}, byte ${position}, mask ${mask}`)
    volume.corrupt(path, position, mask)
    return { path, bytes: Buffer.from(disk.readFile(path)) }
  })
  const isThere = ({ path, bytes }: (typeof damaged)[number]): boolean => {
    if (cluster.badDisks.has(id)) return true
    // A disk object ends with the node's process.
    const current = new MemoryDisk(volume)
    if (current.stat(path) !== undefined) return bytes.equals(current.readFile(path))
    // Retention does not flush its deletions, so a loss of power could bring the damage back after
    // it was forgotten.
    const folder = path.slice(0, path.lastIndexOf('/'))
    if (current.stat(folder) !== undefined) current.syncDirectory(folder)
    return false
  }
  cluster.rot.set(id, () => damaged.find(isThere)?.path)
  return damaged.length === 0 ? undefined : () => {}
}
