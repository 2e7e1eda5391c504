// Runs suites against one target; keeps Apache Kafka's transcripts, so that a later run of Samsa
// alone can be compared with them.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { testsDir } from './artifacts.ts'
import { killChildren } from './children.ts'
import { hashOutput } from './differences.ts'
import { isIsolated, runIsolated } from './isolation.ts'
import { BrokerNode, countPeerStarts, keepOutputIn, removeNodes, takeEndedPeers } from './nodes.ts'
import type { Target } from './nodes.ts'
import { kafkaVersion, releaseCache } from './release.ts'
import { Transcript } from './suite.ts'
import type { Step, Suite, SuiteContext } from './suite.ts'
import { ToolHost } from './tool-host.ts'

export interface SuiteResult {
  steps: Step[]
  problems: string[]
  notes: string[]
  /** Why the suite has no result. */
  skipped?: string | undefined
  seconds: number
}

export interface Modes {
  smoke: boolean
  nightly: boolean
  verbose: boolean
  /** 1, or 3 if each single node gets two peers. */
  nodes: number
}

/**
 * Apache Kafka's responses in smoke mode as hashes, kept in the repository so that Samsa alone can
 * be checked where Apache Kafka cannot run.
 */
const recordingFile = join(testsDir, 'fixtures/recording.json')
export type Recording = { [suite: string]: { [step: string]: string } }

// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- written by record
export const readRecording = (): Recording =>
  JSON.parse(readFileSync(recordingFile, 'utf8')) as Recording

export const record = (results: ReadonlyMap<string, SuiteResult>): void => {
  const recording = readRecording()
  for (const [suite, result] of results)
    recording[suite] = Object.fromEntries(
      result.steps.map((step) => [step.name, hashOutput(step.output)]),
    )
  writeFileSync(recordingFile, `${JSON.stringify(recording, null, 1)}\n`)
}

const transcriptFile = (target: Target, suite: Suite, modes: Modes): string => {
  const parts = [
    target,
    suite.name,
    modes.smoke && 'smoke',
    modes.nightly && 'nightly',
    modes.nodes > 1 && `${modes.nodes}-nodes`,
  ]
  return join(releaseCache(), 'transcripts', `${parts.filter(Boolean).join('-')}.json`)
}

const readTranscript = (target: Target, suite: Suite, modes: Modes): SuiteResult =>
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- written by runTarget
  JSON.parse(readFileSync(transcriptFile(target, suite, modes), 'utf8')) as SuiteResult

const isolatedResult = async (target: Target, suite: Suite, modes: Modes): Promise<SuiteResult> => {
  try {
    await suite.isolateAfter?.()
    rmSync(transcriptFile(target, suite, modes), { force: true })
    const flags = (['smoke', 'nightly', 'verbose'] as const)
      .filter((mode) => modes[mode])
      .map((mode) => `--${mode}`)
    await runIsolated([
      suite.name,
      '--target',
      target,
      '--kafka',
      kafkaVersion(),
      '--nodes',
      `${modes.nodes}`,
      ...flags,
    ])
    return readTranscript(target, suite, modes)
  } catch (error) {
    return {
      steps: [],
      problems: [`the suite did not run in its namespaces: ${String(error)}`],
      notes: [],
      seconds: 0,
    }
  }
}

/** Fails a suite that would otherwise pass on Apache Kafka, or on three nodes, without them. */
async function runInMode(suite: Suite, context: SuiteContext): Promise<void> {
  const { log, target, nodes } = context
  const [used, peerStarts] = [new Set<string | symbol>(), countPeerStarts()]
  await suite.run(
    new Proxy(context, {
      get(fields, name) {
        used.add(name)
        return Reflect.get(fields, name)
      },
    }),
  )
  if (!suite.ownNode || log.skipped !== undefined) return
  const advice = 'If it cannot, give the reason in tests/exclusions.ts.'
  if (target === 'kafka')
    log.check('the suite uses its target', used.has('target') || used.has('node'), advice)
  if (nodes > 1)
    log.check(
      'the suite uses all nodes',
      used.has('nodes') || countPeerStarts() > peerStarts,
      advice,
    )
}

export const runTarget = async (
  target: Target,
  suites: readonly Suite[],
  modes: Modes,
): Promise<Map<string, SuiteResult>> => {
  mkdirSync(join(releaseCache(), 'transcripts'), { recursive: true })
  const results = new Map<string, SuiteResult>()
  const tools = new ToolHost()
  let shared: BrokerNode | undefined
  try {
    for (const suite of suites) {
      if (suite.isolateAfter && !isIsolated) {
        results.set(suite.name, await isolatedResult(target, suite, modes))
        continue
      }
      keepOutputIn(transcriptFile(target, suite, modes).replace(/json$/, 'nodes'))
      const began = performance.now()
      let own: BrokerNode | undefined
      const log = new Transcript(() => own ?? shared, modes.verbose)
      try {
        if (suite.ownNode) own = await BrokerNode.prepare(target, { cheapJvm: true })
        else if (!shared?.running || shared.peers.some((peer) => !peer.running))
          shared = await BrokerNode.start(target, { cheapJvm: true })
        const node = own ?? shared
        if (!node) throw new Error('no node')
        await runInMode(suite, {
          ...modes,
          target,
          node,
          tools,
          log,
          topic: (name) => `${suite.name}-${name}`,
        })
        if (!suite.ownNode && !node.running)
          log.check('the broker lives', false, node.output().slice(-2000))
      } catch (error) {
        log.problems.push(
          `the suite stopped: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`,
        )
      } finally {
        await own?.kill()
        removeNodes(shared)
        // A suite that has stopped may have left clients and servers, which would slow down the
        // next suites.
        killChildren([
          await tools.pid(),
          shared?.pid,
          ...(shared?.peers ?? []).map(({ pid }) => pid),
        ])
      }
      for (const output of takeEndedPeers()) log.check('the peers live', false, output)
      const { steps, problems, notes, skipped } = log
      const result = {
        steps,
        problems,
        notes,
        skipped,
        seconds: (performance.now() - began) / 1000,
      }
      results.set(suite.name, result)
      writeFileSync(transcriptFile(target, suite, modes), JSON.stringify(result, null, 1))
      console.error(
        `${target} ${suite.name}: ${result.steps.length} steps, ${result.problems.length} problems, ${result.seconds.toFixed(1)} s`,
      )
    }
  } finally {
    await tools.close()
    await shared?.stop()
    shared?.remove()
  }
  return results
}

export const readBaseline = (suites: readonly Suite[], modes: Modes): Map<string, SuiteResult> => {
  const results = new Map<string, SuiteResult>()
  for (const suite of suites) {
    try {
      const result = readTranscript('kafka', suite, modes)
      if (result.skipped === undefined) results.set(suite.name, result)
    } catch {
      // Never run against Apache Kafka in this mode: only the suite's own checks count.
    }
  }
  return results
}
