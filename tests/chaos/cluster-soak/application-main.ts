// A process of the application. The `main` one has the ledger with its journal, and lives through the
// run. The `second` one is another instance of the aggregation, which may be killed. The `probe`
// measures latency, and has a process of its own so that no other work holds up its event loop.
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { Kafka } from '@samsa/client'
import { createNodeWorld } from '@samsa/node-runtime'
import { messageOf, present } from '@samsa/stdx'
import { aggregate } from '../../harness/ledger/clients.ts'
import type { Difference } from '../../harness/ledger/journal.ts'
import { Ledger } from '../../harness/ledger/ledger.ts'
import { linkOver } from './application.ts'
import type { Calls, Status } from './application.ts'
import { LatencyProbe } from './latency.ts'
import { accessTo, RETENTION_MS } from './site.ts'
import type { Site } from './site.ts'
import { ALL_WORKLOADS, CLIENT_WORKLOADS, SESSION_MS, sessionName } from './workloads.ts'
import type { Workload } from './workloads.ts'

const CLOSE_EVERY_MS = 20_000

const site: Site = JSON.parse(present(process.argv[2], 'the site is an argument'))
const [world, access] = [createNodeWorld(), accessTo(site)]
const stopping = new AbortController()
const loops: Promise<void>[] = []
const [sessions, errors]: [Status['sessions'], string[]] = [[], []]

/** Repeats a step until the end, and notes its errors. */
function repeat(name: string, pauseMs: () => number, step: () => Promise<unknown>): void {
  const { signal } = stopping
  const loop = async (): Promise<void> => {
    while (!signal.aborted) {
      await step().catch((error: unknown) => errors.push(`${name}: ${messageOf(error)}`))
      await setTimeout(pauseMs(), undefined, { signal }).catch(() => {})
    }
  }
  loops.push(loop())
}

function startWorkloads(workloads: Readonly<Record<string, Workload>>, slowdown = 1): void {
  for (const [kind, workload] of Object.entries(workloads)) {
    // With fixed pauses, all samples would see the same moment of a session.
    const pauseMs = (): number =>
      slowdown * (workload.pauseMs / 2 + world.random.below(workload.pauseMs))
    repeat(kind, pauseMs, async () => {
      const [name, signal] = [sessionName(kind), AbortSignal.timeout(SESSION_MS)]
      let hasSucceeded = false
      try {
        await using kafka = new Kafka({ ...access.user, clientId: name })
        await workload.run({ world, site, access, kafka, name, signal })
        hasSucceeded = true
      } finally {
        sessions.push({ kind, hasSucceeded })
      }
    })
  }
}

function runMain(): Calls {
  const folder = join(site.folder, 'ledger')
  mkdirSync(folder, { recursive: true })
  const ledger = new Ledger(world, folder, { retentionMs: RETENTION_MS, pauseMs: 3000 })
  let differences: readonly Difference[] = []
  let reported = { entries: 0, errors: 0 }
  return {
    async begin() {
      await ledger.install(access)
      ledger.start(access)
      await ledger.progress()
      startWorkloads(ALL_WORKLOADS)
      repeat(
        'audit',
        () => CLOSE_EVERY_MS,
        async () => (differences = await ledger.closeEntries()),
      )
    },
    progress: () => ledger.progress(),
    async restartClients() {
      await ledger.stop()
      ledger.start(access)
    },
    allowSinkRepeats: (sinceMs) => ledger.allowSinkRepeats(sinceMs),
    status() {
      const status = {
        entries: ledger.size - reported.entries,
        sessions: sessions.splice(0),
        errors: [...errors.splice(0), ...ledger.errors.slice(reported.errors)],
        differences: differences.length,
        latenciesMs: [],
      }
      reported = { entries: ledger.size, errors: ledger.errors.length }
      return status
    },
    async audit() {
      stopping.abort()
      await Promise.race([Promise.all(loops), setTimeout(SESSION_MS)])
      return await ledger.audit()
    },
  }
}

function runSecond(): Pick<Calls, 'begin' | 'status'> {
  const stateDir = join(site.folder, 'ledger', 'second-state')
  const session = { world, access, stateDir, stopping: stopping.signal, retentionMs: RETENTION_MS }
  return {
    async begin() {
      repeat(
        'streams',
        () => 500,
        () => aggregate(session),
      )
      startWorkloads(CLIENT_WORKLOADS, 3)
    },
    status: () => ({
      entries: 0,
      sessions: sessions.splice(0),
      errors: errors.splice(0),
      differences: 0,
      latenciesMs: [],
    }),
  }
}

function runProbe(): Pick<Calls, 'begin' | 'status'> {
  let probe: LatencyProbe | undefined
  return {
    async begin() {
      probe = new LatencyProbe(access.user, (error) => errors.push(`probe: ${messageOf(error)}`))
    },
    status: () => ({
      entries: 0,
      sessions: [],
      errors: errors.splice(0),
      differences: 0,
      latenciesMs: probe?.takeLatenciesMs() ?? [],
    }),
  }
}

const run = { main: runMain, second: runSecond, probe: runProbe }[process.argv[3] ?? '']
linkOver(process.stdin, process.stdout).serve(present(run, 'the role is an argument')())
process.stdin.on('end', () => process.exit())
