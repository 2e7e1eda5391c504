// `samsa start --demo` with a file system, a wall clock and a certificate that a suite can change.
// Only for an isolated suite.
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createCa, issueCertificate } from '@samsa/node-runtime/certificates'
import type { Credentials } from '@samsa/node-runtime/certificates'
import { mustRun } from '../../harness/children.ts'
import { fakeTime, setFakeTime } from '../../harness/fake-time.ts'
import { heapProbe } from '../../harness/process-usage.ts'
import { SamsaProcess } from '../../harness/samsa-process.ts'
import { DISK_SIZE } from '../cluster/faults.ts'

export const HOST = '127.0.0.1'
export const TLS_PORT = 9094
export const PLAIN = `${HOST}:9092`
export const TLS = `${HOST}:${TLS_PORT}`
export const MONTH_S = 30 * 86_400

const SETTINGS = [
  `listeners=PLAINTEXT://${PLAIN},SSL://${TLS},CONTROLLER://${HOST}:9093`,
  'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT',
  'ssl.keystore.type=PEM',
  'ssl.keystore.location=node.pem',
  'connect.connector.file.directories=.',
  // After the clock is set back, Streams writes records with timestamps in the future. By default
  // they are rejected, as in Apache Kafka.
  'log.message.timestamp.after.max.ms=86400000',
  // Segments are rolled, compacted and deleted during a run, and the monitor's history fills up
  // early.
  'log.retention.check.interval.ms=5000',
  'log.segment.delete.delay.ms=1000',
  'offsets.topic.segment.bytes=1048576',
  // Each partition opens its file at its first write. With 50 that would go on for half of the run.
  'offsets.topic.num.partitions=3',
  'transaction.state.log.segment.bytes=1048576',
  'monitor.interval.ms=2000',
  'monitor.history.ms=300000',
]

function replace(file: string, text: string): void {
  writeFileSync(`${file}.tmp`, text)
  renameSync(`${file}.tmp`, file)
}

export class Platform implements AsyncDisposable {
  readonly process = new SamsaProcess()
  readonly dataDir = join(this.process.dir, 'samsa-data')
  readonly heapDir = join(this.process.dir, 'heaps')
  readonly caFile = join(this.process.dir, 'ca.pem')
  readonly sampleEveryMs: number
  readonly #clockFile = join(this.process.dir, 'clock')
  readonly #ca: Credentials
  readonly #earlierComplaints: string[] = []

  private constructor(ca: Credentials, sampleEveryMs: number) {
    this.#ca = ca
    this.sampleEveryMs = sampleEveryMs
  }

  static async prepare(sampleEveryMs: number): Promise<Platform> {
    const platform = new Platform(
      await createCa({ subject: 'CN=soak', nowMs: Date.now(), days: 365 }),
      sampleEveryMs,
    )
    for (const dir of [platform.dataDir, platform.heapDir]) mkdirSync(dir)
    await mustRun('mount', ['-t', 'tmpfs', '-o', `size=${DISK_SIZE}`, 'tmpfs', platform.dataDir])
    writeFileSync(platform.caFile, platform.#ca.certificate)
    await platform.replaceCertificate(MONTH_S)
    platform.setClock(0)
    return platform
  }

  get ca(): string {
    return readFileSync(this.caFile, 'utf8')
  }

  /** The warnings and errors of all starts. */
  get complaints(): string[] {
    return [...this.#earlierComplaints, ...this.process.complaints]
  }

  async start(): Promise<void> {
    this.#earlierComplaints.push(...this.process.complaints)
    await this.process.start(['start', '--demo', '--override', ...SETTINGS], undefined, {
      ...heapProbe(this.heapDir, this.sampleEveryMs),
      // Under this light load, V8 still optimizes functions after 20 minutes, in ten threads.
      HEAP_PROBE_WITHOUT_CODE: '1',
      ...fakeTime(this.#clockFile),
    })
  }

  /**
   * Sets the wall clock of the process, relative to that of the machine. It takes effect within two
   * seconds.
   */
  setClock(offsetS: number): void {
    setFakeTime(this.#clockFile, offsetS)
  }

  /** Writes a new keystore. Returns its certificate. */
  async replaceCertificate(validForS: number): Promise<string> {
    const request = {
      subject: 'CN=node',
      hosts: [HOST],
      nowMs: Date.now(),
      days: validForS / 86_400,
    }
    const { key, certificate } = await issueCertificate(this.#ca, request)
    replace(join(this.process.dir, 'node.pem'), key + certificate)
    return certificate
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.process.stop('SIGKILL')
    await mustRun('umount', [this.dataDir])
    await this.process[Symbol.asyncDispose]()
  }
}
