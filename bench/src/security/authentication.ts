import { randomUUID } from 'node:crypto'
import { ScramClient } from '@samsa/auth'
import { digests } from '@samsa/wire'
import { sleep } from '../../../tests/harness/children.ts'
import { Peer } from '../peer.ts'
import type { Row } from '../row.ts'
import { Session } from '../session.ts'
import { SCRAM_USER } from './secured-session.ts'
import type { SecuredSession } from './secured-session.ts'

const AUTHENTICATIONS_PER_SECOND = 1000
/** Fewer than the backlog of a listener. */
const CLIENTS = 40

const scram = new ScramClient({ digests, algorithm: 'sha256', isToken: false, ...SCRAM_USER })

async function authenticate(port: number): Promise<void> {
  const peer = await Peer.open(port)
  await peer.ask('SaslHandshake', 1, { mechanism: 'SCRAM-SHA-256' })
  const messages = scram.messages(randomUUID())
  for (let next = messages.next(); !next.done;) {
    const { authBytes } = await peer.ask('SaslAuthenticate', 2, { authBytes: next.value })
    next = messages.next(authBytes as Uint8Array)
  }
  peer.end()
}

/**
 * Authenticates at a steady rate, each time on a new connection. It takes longer than `seconds` if
 * the broker does not keep up.
 */
async function authenticateFor(seconds: number, port: number): Promise<void> {
  const beganMs = performance.now()
  let begun = 0
  const client = async (): Promise<void> => {
    while (begun < seconds * AUTHENTICATIONS_PER_SECOND) {
      await sleep(
        Math.max(0, beganMs + (begun++ * 1000) / AUTHENTICATIONS_PER_SECOND - performance.now()),
      )
      await authenticate(port)
    }
  }
  await Promise.all(Array.from({ length: CLIENTS }, client))
}

/** The end-to-end times of another client during an action, in microseconds. */
async function latencyDuring(
  session: Session,
  action: () => Promise<void>,
): Promise<{ p99: number; p999: number; seconds: number }> {
  const probe = session.launch('probe', [
    'latency',
    session.node.bootstrap,
    't-logins',
    '10000000',
    '3000',
  ])
  const output = Session.output(probe)
  await Promise.race([new Promise((resolve) => probe.stderr.once('data', resolve)), output])
  const { seconds } = await session.measured(action).finally(() => probe.kill('SIGTERM'))
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the probe's own format
  return { ...(JSON.parse(await output) as { p99: number; p999: number }), seconds }
}

export const authentication: Row<SecuredSession> = {
  name: 'authentication',
  title: 'one record end to end beside 1,000 SCRAM authentications a second',
  async run(session) {
    const seconds = session.options.quick ? 3 : 5
    await session.createTopic('t-logins', 1)
    await authenticateFor(seconds, session.ports.sasl)
    const before = await latencyDuring(session, () => sleep(seconds * 1000))
    const during = await latencyDuring(session, () => authenticateFor(seconds, session.ports.sasl))
    return {
      'SCRAM: authentications /s': (seconds * AUTHENTICATIONS_PER_SECOND) / during.seconds,
      'SCRAM: end to end p99 ms before': before.p99 / 1000,
      'SCRAM: end to end p99 ms during': during.p99 / 1000,
      'SCRAM: end to end p99.9 ms before': before.p999 / 1000,
      'SCRAM: end to end p99.9 ms during': during.p999 / 1000,
    }
  },
}
