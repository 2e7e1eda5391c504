import { DiskError } from '@samsa/ports'
import { unlessThrown } from '@samsa/stdx'
import type { TieredReplica } from './tiered-replica.ts'
import type { Tier } from './tier.ts'

/**
 * A volume is nearly full if less than this share of it is free, and less than `MAX_RESERVE_BYTES`.
 */
const RESERVE_SHARE = 0.15
const MAX_RESERVE_BYTES = 512 * 1024 * 1024
/**
 * Writes go on when this much more is free, so that they do not stop and start with every segment.
 */
const RELEASE_FACTOR = 1.5
/** No volume is filled faster. The next check comes before its free space can be gone. */
const FASTEST_BYTES_PER_MS = 2 * 1024 * 1024
const [MIN_INTERVAL_MS, MAX_INTERVAL_MS] = [25, 1000]

/**
 * While the remote store is down or slow, nothing can be deleted from the disk. A full disk would
 * take its log directory offline, so producers of tiered topics are held back before that, and
 * their segments leave the disk as soon as they are copied.
 */
export class SpaceGuard {
  readonly #tier: Tier
  readonly #full = new Set<string>()
  readonly #measuring = new Set<string>()
  readonly #intervalsMs = new Map<string, number>()

  constructor(tier: Tier) {
    this.#tier = tier
  }

  /** When the next check is due. */
  get intervalMs(): number {
    return Math.min(MAX_INTERVAL_MS, ...this.#intervalsMs.values())
  }

  /** `measured` is called for each directory, at once unless it has a queue. */
  check(replicas: Iterable<TieredReplica>, measured: () => void): void {
    const online = [...replicas].flatMap((replica) => {
      const log = replica.partition.openedLog
      return log === undefined || log.isOffline ? [] : [{ replica, log }]
    })
    const byDirectory = Map.groupBy(online, ({ log }) => log.directory)
    for (const directory of this.#intervalsMs.keys())
      if (!byDirectory.has(directory)) this.#intervalsMs.delete(directory)
    for (const [directory, own] of byDirectory) {
      if (this.#measuring.has(directory)) continue
      this.#measuring.add(directory)
      // A directory with a queue has the answer when its thread has measured.
      unlessThrown(() => this.#tier.world.disk.space(directory))
      own[0]?.log.queue.whenDone(() => {
        this.#measuring.delete(directory)
        this.#measure(directory)
        for (const { replica, log } of own) {
          const isOutOfSpace = this.#full.has(directory) && log.tier.isCopied && !log.isOffline
          if (isOutOfSpace && !replica.isOutOfSpace) replica.tasks.requestAll()
          replica.isOutOfSpace = isOutOfSpace
        }
        measured()
      })
    }
  }

  #measure(directory: string): void {
    const { world, logger } = this.#tier
    try {
      const { totalBytes, usableBytes } = world.disk.space(directory)
      const reserveBytes = Math.min(RESERVE_SHARE * totalBytes, MAX_RESERVE_BYTES)
      const isFull = usableBytes < (this.#full.has(directory) ? RELEASE_FACTOR : 1) * reserveBytes
      this.#intervalsMs.set(
        directory,
        Math.max(MIN_INTERVAL_MS, usableBytes / FASTEST_BYTES_PER_MS / 2),
      )
      if (isFull === this.#full.has(directory)) return
      if (isFull)
        logger.warn(
          'A log directory is nearly full: writes to tiered topics are rejected until segments are deleted',
          {
            directory,
            usableBytes,
          },
        )
      else logger.info('A log directory has room again', { directory, usableBytes })
      if (isFull) this.#full.add(directory)
      else this.#full.delete(directory)
    } catch (error) {
      // The log notices a failed disk by itself.
      if (!(error instanceof DiskError)) throw error
    }
  }
}
