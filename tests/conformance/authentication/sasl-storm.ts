// Thousands of unauthenticated clients at once, beside a client that has logged in.
import { execFileSync, fork } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { once } from 'node:events'
import { join } from 'node:path'
import { duplexPair } from 'node:stream'
import { connect } from 'node:tls'
import { Worker } from 'node:worker_threads'
import { plainMessage } from '@samsa/auth'
import { createCa, issueCertificate } from '@samsa/node-runtime/certificates'
import {
  encodeRequestFrame,
  MetadataRequest,
  SaslAuthenticateRequest,
  SaslHandshakeRequest,
} from '@samsa/protocol'
import { sleep } from '../../harness/children.ts'
import { freePort } from '../../harness/nodes.ts'
import type { Suite } from '../../harness/suite.ts'
import type { Latency } from './neighbour.ts'
import { SCRAM_USERS } from './site.ts'
import type { Storm } from './unauthenticated-clients.ts'

const UNAUTHENTICATED_CLIENTS = 2000
const ROUNDS = 8
/** The node closes the connections of the last round meanwhile. */
const SETTLE_MS = 1500
const QUIET_MS = 3000
const MAX_GROWTH_MIB = 32
const HEAD = { correlationId: 1, clientId: 'unauthenticated' }

function credentials(mechanism: string, ...messages: (string | Uint8Array)[]): Buffer {
  const frames = messages.flatMap((message) =>
    encodeRequestFrame(SaslAuthenticateRequest, 2, HEAD, { authBytes: Buffer.from(message) }),
  )
  return Buffer.concat([
    ...encodeRequestFrame(SaslHandshakeRequest, 1, HEAD, { mechanism }),
    ...frames,
  ])
}

const REJECTED = {
  'a request before authentication': Buffer.concat(
    encodeRequestFrame(MetadataRequest, 9, HEAD, {}),
  ),
  'a wrong password': credentials('PLAIN', plainMessage('alice', 'wrong')),
  'an old SCRAM message': credentials(
    'SCRAM-SHA-256',
    'n,,n=alice,r=abc',
    'c=biws,r=abcdef,p=AAAA',
  ),
  'an oversized token': credentials('PLAIN', new Uint8Array(600_000)).subarray(0, 20_000),
}
const UNFINISHED = {
  'half an authentication': credentials('SCRAM-SHA-256', 'n,,n=alice,r=abc'),
  'a part of a large token': credentials('PLAIN', new Uint8Array(500_000)).subarray(0, 20_000),
}

/** The first message of an ordinary TLS client. */
async function clientHello(): Promise<Buffer> {
  const [near, far] = duplexPair()
  const client = connect({ socket: near })
  const hello = await new Promise<Buffer>((resolve) => far.once('data', resolve))
  client.destroy()
  return hello
}

async function keystoreIn(directory: string): Promise<string> {
  const validity = { nowMs: Date.now(), days: 90 }
  const ca = await createCa({ subject: 'CN=storm', ...validity })
  const { key, certificate } = await issueCertificate(ca, {
    subject: 'CN=node',
    hosts: ['127.0.0.1'],
    ...validity,
  })
  const file = join(directory, 'node.pem')
  writeFileSync(file, key + certificate)
  return file
}

/**
 * The unauthenticated clients stand for other machines, so they get only the CPU time that the node
 * and its client leave.
 */
function startUnauthenticated(): ChildProcess {
  const program = new URL(import.meta.resolve('./unauthenticated-clients.ts'))
  return fork(program, {
    execPath: 'chrt',
    execArgv: ['--idle', '0', 'taskset', '-c', '1', process.execPath],
    serialization: 'advanced',
  })
}

export const saslStorm: Suite = {
  name: 'sasl-storm',
  title:
    'thousands of failing and unfinished authentications at once: rejected, flat memory, the latency of another client',
  ownNode: true,
  async run({ node, log }) {
    const [port, tlsPort] = [await freePort(), await freePort()]
    const listeners = `PLAINTEXT://${node.bootstrap},CONTROLLER://${node.controllerAddress},LOGIN://127.0.0.1:${port},SSL://127.0.0.1:${tlsPort}`
    node.configure({
      listeners,
      'advertised.listeners': listeners,
      'listener.security.protocol.map':
        'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT,SSL:SSL',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': await keystoreIn(node.dir),
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
      'sasl.plain.user.alice': 'secret',
      'socket.listen.backlog.size': `${UNAUTHENTICATED_CLIENTS}`,
    })
    await node.format(['--standalone', ...SCRAM_USERS])
    await node.start()
    // Linux tends to wake a client on the core of its sender, where it would wait for the end of
    // the node's time slice.
    execFileSync('taskset', ['-pc', '0', `${node.pid}`])
    using unauthenticated = startUnauthenticated()
    const storm = async (to: number, bytes: Buffer, awaits: Storm['awaits']): Promise<number> => {
      unauthenticated.send({
        port: to,
        count: UNAUTHENTICATED_CLIENTS,
        bytes,
        awaits,
      } satisfies Storm)
      return Number(
        (await once(unauthenticated, 'message', { signal: AbortSignal.timeout(300_000) }))[0],
      )
    }
    await using neighbour = new Worker(new URL(import.meta.resolve('./neighbour.ts')), {
      workerData: `127.0.0.1:${port}`,
    })
    const latency = async (): Promise<Latency> => {
      neighbour.postMessage('report')
      return (await once(neighbour, 'message'))[0]
    }
    await latency()
    const residentMib: number[] = []
    const ratios = { authentications: [] as number[], handshakes: [] as number[] }
    for (let round = 1; round <= ROUNDS; round++) {
      // A shared machine changes its speed within a minute, so each round has its own reference.
      await sleep(SETTLE_MS)
      await latency()
      await sleep(QUIET_MS)
      const quiet = await latency()
      for (const [name, bytes] of Object.entries(REJECTED))
        log.equal(
          `closed after ${name}`,
          await storm(port, bytes, 'close'),
          UNAUTHENTICATED_CLIENTS,
        )
      for (const [name, bytes] of Object.entries(UNFINISHED))
        log.equal(
          `response to ${name}`,
          await storm(port, bytes, 'response'),
          UNAUTHENTICATED_CLIENTS,
        )
      const duringAuthentication = await latency()
      log.equal(
        'response to half a handshake',
        await storm(tlsPort, await clientHello(), 'response'),
        UNAUTHENTICATED_CLIENTS,
      )
      residentMib.push(
        Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${node.pid}/status`, 'utf8'))?.[1]) >> 10,
      )
      const duringHandshakes = await latency()
      ratios.authentications.push(duringAuthentication.p99 / quiet.p99)
      ratios.handshakes.push(duringHandshakes.p99 / quiet.p99)
      const phases = Object.entries({
        quiet,
        authentications: duringAuthentication,
        'TLS handshakes': duringHandshakes,
      })
      const texts = phases.map(
        ([name, { p50, p99 }]) => `${name}: p50 ${p50.toFixed(2)} ms, p99 ${p99.toFixed(2)} ms`,
      )
      log.note(`round ${round}: ${residentMib.at(-1)} MiB; ${texts.join('; ')}`)
    }
    for (const [name, samples] of Object.entries(ratios)) {
      const sorted = samples.toSorted((a, b) => a - b).map((ratio) => ratio.toFixed(2))
      log.note(
        `p99 during ${name} to the quiet one: median ${sorted[ROUNDS / 2]} (${sorted[0]} to ${sorted.at(-1)})`,
      )
    }
    // The heap grows to its working size in the first rounds.
    log.check(
      'the memory is flat',
      Math.max(...residentMib) - Math.max(...residentMib.slice(0, ROUNDS / 2)) < MAX_GROWTH_MIB,
      residentMib.join(),
    )
  },
}
