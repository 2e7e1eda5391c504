// Each fault breaks something, checks that it has had an effect, and repairs it as an operator
// would.
import { randomInt, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { connect } from 'node:tls'
import { Kafka } from '@samsa/client'
import { exited, sleep, start } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'
import type { Transcript } from '../../harness/suite.ts'
import { denyDescriptors, fillDisk } from '../cluster/faults.ts'
import { HOST, MONTH_S, PLAIN, TLS_PORT } from './platform.ts'
import type { Platform } from './platform.ts'
import type { Users } from './users.ts'

interface Round {
  readonly platform: Platform
  readonly users: Users
  readonly log: Transcript
  readonly durationMs: number
}

export type Fault = (round: Round) => Promise<void>

/** A topic with LogAppendTime, which shows the node's clock. */
export const CLOCK_TOPIC = 'clock'
const DISK_CALLS = 'pwrite64,pwritev,pread64,fsync,fdatasync'
/** Longer than the session of a broker (9 s). */
const STALL_MS = 11_000

async function kill({ platform, users }: Round): Promise<void> {
  await users.burst()
  await platform.process.stop('SIGKILL')
  await platform.start()
}

/** As in Apache Kafka, a node stops when its only directory fails. */
async function fullDisk({ platform, log }: Round): Promise<void> {
  {
    await using _full = await fillDisk(platform.dataDir)
    await eventually(
      'the node stops',
      () => (platform.process.isRunning ? 'it runs' : undefined),
      60_000,
    )
  }
  log.equal('the exit code with a full disk', await platform.process.stop(), 1)
  log.check(
    'the log names the full disk',
    /ENOSPC|no space/i.test(platform.process.output),
    platform.process.output.slice(-2000),
  )
  await platform.start()
}

/** Queries and the demo start again by themselves. The node may stop, but not crash. */
async function noDescriptors({ platform, log, durationMs }: Round): Promise<void> {
  const { process } = platform
  await denyDescriptors(process.pid, durationMs + 5000, (all) => all[randomInt(all.length)]!)
  if (process.isRunning && !process.output.includes('fatal error, stopping the node')) return
  const code = await process.stop()
  log.check('a node without descriptors stops in order', code === 1, process.output.slice(-4000))
  await platform.start()
}

/** strace delays the calls of all threads. `when` selects some calls of each thread. */
async function delayDisk(
  { platform, log }: Round,
  delayMs: number,
  when: string,
  durationMs: number,
): Promise<void> {
  const inject = `inject=${DISK_CALLS}:delay_enter=${delayMs * 1000}:when=${when}`
  const strace = start('strace', [
    '-f',
    '-s0',
    '-p',
    `${platform.process.pid}`,
    '-e',
    `trace=${DISK_CALLS}`,
    '-e',
    inject,
  ])
  const output = strace.stderr.toArray()
  await sleep(durationMs)
  strace.kill()
  await exited(strace)
  const text = (await output).join('')
  log.check('calls were delayed', text.includes('(DELAYED)'), text.slice(0, 500))
}

/**
 * Resolves to the fingerprint of the certificate that a new connection gets, or to the reason why
 * it fails.
 */
async function handshake({ ca }: Platform): Promise<string> {
  const socket = connect({ host: HOST, port: TLS_PORT, ca })
  const outcome = await once(socket, 'secureConnect').then(
    () => socket.getPeerCertificate().fingerprint,
    String,
  )
  socket.destroy()
  return outcome
}

async function expiredCertificate({ platform, users }: Round): Promise<void> {
  const handshakeGives = (expected: string): Promise<void> =>
    eventually(
      `a handshake gives ${expected}`,
      () => handshake(platform).then((got) => (got.includes(expected) ? undefined : got)),
      30_000,
    )
  await handshakeGives(new X509Certificate(await platform.replaceCertificate(6)).fingerprint)
  await handshakeGives('certificate has expired')
  await users.progress('the expiry, on open connections', ['samsa'])
  await handshakeGives(new X509Certificate(await platform.replaceCertificate(MONTH_S)).fingerprint)
}

/**
 * The clock jumps by `offsetS`, and later back. So both directions occur, and all parts must work
 * in between.
 */
const clockJump =
  (offsetS: number): Fault =>
  async ({ platform, users, durationMs }) => {
    await using kafka = new Kafka({ bootstrapServers: PLAIN })
    const producer = kafka.producer()
    const jump = async (toS: number): Promise<void> => {
      platform.setClock(toS)
      await eventually(`the clock is off by ${toS} s`, async () => {
        const seenS =
          ((await producer.send({ topic: CLOCK_TOPIC, value: '' })).timestampMs - Date.now()) / 1000
        return Math.abs(seenS - toS) < 60 ? undefined : `it is off by ${seenS} s`
      })
    }
    await jump(offsetS)
    await users.progress(`a jump of ${offsetS} s`)
    await sleep(durationMs)
    await jump(0)
  }

/** The process survives these. */
export const lightFaults: Readonly<Record<string, Fault>> = {
  'slow-disk': (round) => delayDisk(round, 20, '1+', round.durationMs + 2000),
  'clock-ahead': clockJump(3 * 3600),
  'expired-certificate': expiredCertificate,
  'clock-behind': clockJump(-2 * 3600),
  'stalled-disk': (round) => delayDisk(round, STALL_MS, '1', STALL_MS + 1000),
}

/** These end the process, or parts of it. */
export const fatalFaults: Readonly<Record<string, Fault>> = {
  kill,
  'full-disk': fullDisk,
  'no-descriptors': noDescriptors,
  // The node starts with a clock that is behind the times in its logs.
  'kill-and-clock': async (round) => {
    round.platform.setClock(3 * 3600)
    await sleep(3000)
    await round.platform.process.stop('SIGKILL')
    round.platform.setClock(0)
    await round.platform.start()
  },
}
