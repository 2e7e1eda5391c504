import { MemoryDisk, MemoryVolume, SimDiskThreads } from '@samsa/sim'
import type { Background } from '@samsa/sim'
import { Prng } from '@samsa/stdx'
import type { CallQueueOptions } from '../src/queue/call-queue.ts'
import { DiskLatency } from '../src/queue/disk-latency.ts'
import { QueuedDisk } from '../src/queue/queued-disk.ts'
import { ManualClock } from './log-world.ts'

/** The `log.dir.slow.ms` of a `QueueWorld`. */
export const SLOW_MS = 1000

/** The directory `/d` with a queue. Its device hangs until the test lets it work. */
export class QueueWorld {
  readonly clock = new ManualClock()
  readonly device: MemoryDisk
  readonly disk: QueuedDisk
  readonly latency: DiskLatency
  /** What the device has been given and has not completed, the oldest first. */
  readonly underWay: (Background & { finish(): void })[] = []
  /** The number of calls in each list that the thread has been given. */
  readonly listLengths: number[] = []
  /** The calls that were reported for the metrics, as `flush 12`. */
  readonly timed: string[] = []
  readonly failures: string[] = []
  threadsTake: ReturnType<CallQueueOptions['threadsTake']>

  constructor(threadsTake: QueueWorld['threadsTake'] = 'all', Device = MemoryDisk) {
    const { clock } = this
    const defer = (operation: Background, finish: () => void): void =>
      void this.underWay.push({ ...operation, finish })
    this.threadsTake = threadsTake
    this.device = new Device(new MemoryVolume(), { defer })
    this.device.makeDirectory('/d')
    this.device.syncDirectory('/')
    this.latency = new DiskLatency({
      clock,
      slowMs: () => SLOW_MS,
      onCall: (kind, durationMs) => this.timed.push(`${kind} ${durationMs}`),
    })
    const threads = new SimDiskThreads({ disk: this.device, prng: new Prng(1), defer })
    this.disk = new QueuedDisk('/d', {
      disk: this.device,
      clock,
      latency: this.latency,
      threads: {
        prepare: () => threads.prepare(),
        copy: (chunks) => threads.copy(chunks),
        inOrder: (calls, done) => {
          this.listLengths.push(calls.length)
          threads.inOrder(calls, done)
        },
        aside: (call, done) => threads.aside(call, done),
        close: () => threads.close(),
      },
      threadsTake: () => this.threadsTake,
      onFailed: ({ code }) => this.failures.push(code),
    })
  }

  /** Opens a file that is on the device with these bytes, also after a loss of power. */
  openStored(path: string, ...bytes: number[]): ReturnType<QueuedDisk['open']> {
    const stored = this.device.open(path, { create: true })
    stored.write([Uint8Array.from(bytes)], 0)
    stored.syncNow()
    stored.close()
    this.device.syncDirectory('/d')
    return this.disk.open(path)
  }

  /** The device completes its oldest operation. */
  step(): void {
    this.underWay.shift()?.finish()
  }

  /** Completes all that needs no time to pass. */
  drain(): void {
    for (this.clock.advance(0); this.underWay.length > 0; this.clock.advance(0)) this.step()
  }
}
