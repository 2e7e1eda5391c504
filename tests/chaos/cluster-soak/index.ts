// The soak that docs/internals/soak.md describes.
import { execFileSync } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { appendFileSync, cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { cpus } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { messageOf } from '@samsa/stdx'
import { figure } from '../../../bench/src/table.ts'
import { repositoryDir } from '../../harness/artifacts.ts'
import { createPackedProject } from '../../harness/packed-project.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'
import { summarize } from '../../harness/summarize.ts'
import { Application } from './application.ts'
import type { Status } from './application.ts'
import { FAULTS, planFaults } from './faults.ts'
import type { PlannedFault, Stage } from './faults.ts'
import { TICK_PARTITIONS, TICKS } from './latency.ts'
import { drawPlot, formatTable } from './report.ts'
import { Sampler } from './sampler.ts'
import { prepareCluster, removeStrays, RETENTION_MS, shortenTopics, startSecured } from './site.ts'
import type { Site } from './site.ts'
import { describeSteal, GAUGES, judge, SAMPLE_EVERY_S } from './verdict.ts'
import type { Sample } from './verdict.ts'
import { ALL_WORKLOADS, SESSIONS } from './workloads.ts'

const FOLDER = join(repositoryDir, '.cache/soak')
const PAGE = join(repositoryDir, 'docs/internals/soak.md')
const FULL_LENGTH_S = 7200
/** In a shorter run the second quarter begins before the logs have reached their size. */
const JUDGED_LENGTH_S = (4 * 1.25 * RETENTION_MS) / 1000
/** The sink commits each second, so it cannot repeat much that is older than a fault. */
const SINK_COMMIT_MS = 10_000
/** No fault is a reason for these. They include a service that starts anew, which hides a leak. */
const SERIOUS = / ERROR |uncleanable\b/

export const clusterSoak: Suite = {
  name: 'cluster-soak',
  title: 'Three secured nodes from the tarballs, under the ledger and faults: nothing grows',
  ownNode: true,
  async run({ log, nightly }) {
    const lengthS = Number(process.env['SOAK_SECONDS'] ?? (nightly ? FULL_LENGTH_S : 240))
    const seed = Number(process.env['SOAK_SEED'] ?? randomInt(1e9))
    const names = process.env['SOAK_FAULTS']?.split(',') ?? Object.keys(FAULTS)
    if (!(lengthS > 0) || names.some((name) => !(name in FAULTS)))
      throw new Error(`SOAK_SECONDS is a number, and SOAK_FAULTS has ${Object.keys(FAULTS).join()}`)
    const commit = execFileSync('git', ['rev-parse', '--short', 'HEAD'], { cwd: repositoryDir })
    log.note(`SOAK_SEED=${seed}. The samples, the plot and all logs are in ${FOLDER}.`)
    rmSync(FOLDER, { recursive: true, force: true })
    mkdirSync(FOLDER, { recursive: true })

    await using running = new AsyncDisposableStack()
    const given = process.env['TESTED_PROJECT']
    const checkout = given || running.use(await createPackedProject(['samsa'], [])).path
    const cluster = await prepareCluster(FOLDER, checkout)
    running.defer(() => cluster.kill())
    const site = { folder: FOLDER, host: cluster.node(1).host }
    await startSecured(cluster, site, checkout)
    running.use(cluster.admin)
    const topics = [TICKS, SESSIONS].map((name) => ({ name, partitions: TICK_PARTITIONS }))
    ;(await cluster.admin.createTopics(topics)).all()
    const [main, second] = [new Application(site, 'main'), new Application(site, 'second')]
    const probe = new Application(site, 'probe')
    for (const application of [main, second, probe]) await running.use(application).start()

    const soak = new Soak({ cluster, main, second, probe }, site, lengthS, log)
    const outcome = await soak.run(planFaults(seed, lengthS, names))
    if (lengthS >= FULL_LENGTH_S && !given) {
      const where = `at commit ${String(commit).trim()}, on ${cpus().length} cores, with \`SOAK_SEED=${seed}\``
      publish(
        `The run ${where} has ${log.problems.length === 0 ? 'passed' : '**failed**'}. ${outcome}`,
      )
    }
  },
}

/** Replaces the last section of the page. */
function publish(text: string): void {
  const [method] = readFileSync(PAGE, 'utf8').split('## The last run\n')
  writeFileSync(PAGE, `${method}## The last run\n\n${text}\n\n![The gauges over time](soak.svg)\n`)
  cpSync(join(FOLDER, 'soak.svg'), PAGE.replace(/md$/, 'svg'))
}

/** It goes on after a problem for as long as it can, so that one run shows all problems. */
class Soak {
  readonly #stage: Stage
  readonly #site: Site
  readonly #lengthS: number
  readonly #log: Transcript
  readonly #beganMs = performance.now()
  readonly #broken = new AbortController()
  readonly #samples: Sample[] = []
  readonly #faults: PlannedFault[] = []
  readonly #sessions: Status['sessions'] = []
  readonly #errors = { atFaults: [] as string[], between: [] as string[] }
  #entries = 0
  #recoveredAtS = -Infinity

  constructor(stage: Stage, site: Site, lengthS: number, log: Transcript) {
    this.#stage = stage
    this.#site = site
    this.#lengthS = lengthS
    this.#log = log
  }

  /** Returns the result as Markdown. */
  async run(plan: readonly PlannedFault[]): Promise<string> {
    const { cluster, main, second, probe } = this.#stage
    await this.#attempt('the run', async () => {
      await Promise.all([
        this.#sample(new Sampler(this.#stage, this.#site)),
        this.#shorten(60),
        this.#shorten(RETENTION_MS / 1000),
        this.#suffer(plan),
      ]).finally(() => this.#broken.abort())
    })
    await probe.kill()
    await this.#attempt('the audit', async () => {
      this.#log.check('the second process lives', second.running)
      await second.kill()
      this.#log.equal('the differences', (await main.link.call('audit')).slice(0, 20), [])
    })
    await main.kill()
    this.#checkSessions()
    this.#checkLogs()
    for (const node of cluster.nodes) this.#log.check(`node ${node.id} lives`, node.running)
    const sessions = this.#sessions.filter(({ hasSucceeded }) => hasSucceeded).length
    const load = `${this.#entries} entries, ${sessions} sessions and ${this.#faults.length} faults`
    const outcome = `It had ${load} in ${this.#lengthS / 60} minutes.\n\n${this.#checkGauges()}`
    this.#log.note(outcome)
    return outcome
  }

  get #nowS(): number {
    return (performance.now() - this.#beganMs) / 1000
  }

  #until(atS: number): Promise<void> {
    const { signal } = this.#broken
    return setTimeout(Math.max(0, atS - this.#nowS) * 1000, undefined, { signal })
  }

  #print(text: string): void {
    const line = `${new Date().toISOString()} second ${Math.round(this.#nowS)}: ${text}`
    console.error(line)
    appendFileSync(join(FOLDER, 'events.log'), `${line}\n`)
  }

  async #attempt(name: string, action: () => Promise<void>): Promise<void> {
    await action().catch((error: unknown) => {
      this.#print(`${name} has failed: ${messageOf(error)}`)
      this.#log.check(name, false, messageOf(error))
    })
  }

  /** A service creates its topics at its first session, which can fail. So this is done twice. */
  async #shorten(atS: number): Promise<void> {
    if (atS >= this.#lengthS) return
    await this.#until(atS)
    await this.#attempt('shortening the retention', async () => {
      const topics = await shortenTopics(this.#stage.cluster.admin)
      this.#print(`the retention is shortened for ${topics.join(', ') || 'no topic'}`)
    })
  }

  async #suffer(plan: readonly PlannedFault[]): Promise<void> {
    const { cluster, main, second } = this.#stage
    for (const { name, atS } of plan) {
      await this.#until(atS)
      if (this.#nowS > this.#lengthS) return this.#log.check('all faults fit into the run', false)
      const [beganMs, fault] = [Date.now(), { name, atS: this.#nowS }]
      this.#faults.push(fault)
      this.#recoveredAtS = Infinity
      this.#print(name)
      await this.#attempt(`${name} in second ${Math.round(fault.atS)}`, async () => {
        const ended = [...cluster.nodes, second].filter(({ running }) => !running)
        this.#log.check(`no process has ended by itself before ${name}`, ended.length === 0)
        try {
          await FAULTS[name]?.(this.#stage)
        } finally {
          for (const own of [...cluster.nodes.slice(1), second]) if (!own.running) await own.start()
        }
        await cluster.inSync()
        await cluster.electPreferredLeaders()
        removeStrays(this.#site)
        await main.link.call('progress')
      }).finally(() => main.link.notify('allowSinkRepeats', beganMs - SINK_COMMIT_MS))
      this.#recoveredAtS = this.#nowS
      this.#print(`${name} is over after ${Math.round(this.#nowS - fault.atS)} s`)
    }
  }

  async #sample(sampler: Sampler): Promise<void> {
    const { cluster, main, second, probe } = this.#stage
    for (let atS = SAMPLE_EVERY_S; atS <= this.#lengthS; atS += SAMPLE_EVERY_S) {
      await this.#until(atS)
      if (!cluster.node(1).running) throw new Error('node 1 has ended')
      const { latenciesMs, errors } = await probe.link.call('status')
      const status = await main.link.call('status')
      // The second process can be down, or still be starting.
      const other = await second.link.call('status').catch(() => undefined)
      const sessions = [...status.sessions, ...(other?.sessions ?? [])]
      this.#sessions.push(...sessions)
      this.#entries += status.entries
      this.#noteErrors([...errors, ...status.errors, ...(other?.errors ?? [])])
      if (status.differences > 0) this.#print(`the ledger has ${status.differences} differences`)
      // It stands for the time since the last one.
      const sample = {
        atS: atS - SAMPLE_EVERY_S / 2,
        gauges: await sampler.read({ ...status, sessions, latenciesMs }),
      }
      this.#samples.push(sample)
      appendFileSync(join(FOLDER, 'samples.jsonl'), `${JSON.stringify(sample)}\n`)
      appendFileSync(join(FOLDER, 'latencies.txt'), `${latenciesMs.map(Math.round).join(' ')}\n`)
      if (atS % 60 === 0) this.#writePlot()
    }
  }

  #writePlot() {
    const findings = judge(this.#samples, this.#lengthS)
    const series = { lengthS: this.#lengthS, samples: this.#samples, faults: this.#faults }
    writeFileSync(join(FOLDER, 'soak.svg'), drawPlot(series, findings))
    writeFileSync(join(FOLDER, 'soak.md'), `${formatTable(findings)}\n`)
    return findings
  }

  #noteErrors(errors: readonly string[]): void {
    const isAtFault = this.#nowS - this.#recoveredAtS < 2 * SAMPLE_EVERY_S
    this.#errors[isAtFault ? 'atFaults' : 'between'].push(...errors)
    for (const error of errors) this.#print(`error of ${error.slice(0, 400)}`)
  }

  #checkGauges(): string {
    const findings = this.#writePlot()
    if (this.#lengthS < JUDGED_LENGTH_S)
      this.#log.note(`The gauges only count in a run of at least ${JUDGED_LENGTH_S} seconds.`)
    else
      for (const { gauge, medians, holds, changes } of findings) {
        const parts = changes.map(([part, change]) => `${part} by ${change.toFixed(2)}`).join(', ')
        const detail = `the quarters have ${medians.map(figure).join(', ')}; changed: ${parts}`
        this.#log.check(GAUGES[gauge].title, holds !== false, detail)
      }
    return `${formatTable(findings)}\n\n${describeSteal(this.#samples, this.#lengthS)}`
  }

  /** A session may fail at a fault. One that hangs ends its workload. */
  #checkSessions(): void {
    for (const [kind, { pauseMs }] of Object.entries(ALL_WORKLOADS)) {
      const own = this.#sessions.filter((session) => session.kind === kind)
      const succeeded = own.filter(({ hasSucceeded }) => hasSucceeded).length
      const usual = Math.max(0.75 * own.length, (0.4 * 1000 * this.#lengthS) / pauseMs)
      const least = this.#lengthS < JUDGED_LENGTH_S ? 1 : usual
      this.#log.check(
        `the workload ${kind} works`,
        succeeded >= least,
        `${succeeded} of ${own.length}`,
      )
    }
    this.#log.note(`errors of clients at faults:\n${summarize(this.#errors.atFaults)}`)
    this.#log.note(`errors of clients between faults:\n${summarize(this.#errors.between)}`)
  }

  #checkLogs(): void {
    const lines = this.#stage.cluster.nodes.flatMap((node) => node.output().split('\n'))
    const complaints = lines.filter((line) => / (WARN|ERROR) |Warning/.test(line))
    this.#log.note(`warnings and errors of the nodes:\n${summarize(complaints)}`)
    const serious = complaints.filter((line) => SERIOUS.test(line))
    this.#log.check('no node logs an error', serious.length === 0, summarize(serious))
  }
}
