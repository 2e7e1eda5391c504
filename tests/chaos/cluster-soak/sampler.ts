// Reads the gauges of verdict.ts.
import { readdirSync, readFileSync } from 'node:fs'
import { cpus } from 'node:os'
import { basename, join } from 'node:path'
import { addCount, sum, sumOf } from '@samsa/stdx'
import { run } from '../../harness/children.ts'
import { privateMib } from '../../harness/private-memory.ts'
import { countDescriptors, cpuSeconds, readHeapsMib } from '../../harness/process-usage.ts'
import type { Status } from './application.ts'
import type { Stage } from './faults.ts'
import { HEAP_EVERY_MS } from './site.ts'
import type { Site } from './site.ts'
import type { Parts, Sample } from './verdict.ts'

/** These threads come and go with the load. Their memory only counts as resident. */
const ON_DEMAND = /(disk|network|pool)-worker/
const FIXED_JSON = JSON.stringify(Array.from({ length: 5000 }, (_item, id) => ({ id })))
const TICKS_PER_SECOND = 100

export class Sampler {
  readonly #stage: Stage
  readonly #site: Site
  #last: Clocks

  constructor(stage: Stage, site: Site) {
    this.#stage = stage
    this.#site = site
    this.#last = this.#readClocks()
  }

  /** Rates and the latency are those since the last call. */
  async read({ entries, sessions, latenciesMs }: Status): Promise<Sample['gauges']> {
    const { cluster, main } = this.#stage
    const [survivor, others] = [cluster.node(1), cluster.nodes.slice(1)]
    const [last, now] = [this.#last, (this.#last = this.#readClocks())]
    const seconds = now.wallS - last.wallS
    const ownCpu = Object.fromEntries(
      now.processes.map(({ name, pid, cpuS }) => {
        const before = last.processes.find((other) => other.pid === pid)?.cpuS ?? 0
        return [name, (cpuS - before) / seconds]
      }),
    )
    const otherCpu = (now.machineS - last.machineS) / seconds - sum(Object.values(ownCpu))
    const { main: broker, ...threads } = readHeapsMib(join(survivor.dir, 'heaps'), HEAP_EVERY_MS)
    const services = Object.entries(threads).filter(([name]) => !ON_DEMAND.test(name))
    const succeeded = sessions.filter(({ hasSucceeded }) => hasSucceeded).length
    const stores = ['state', 'second-state'].map((name) => join(this.#site.folder, 'ledger', name))
    return {
      nodeResident: whole(privateMib(survivor.pid)),
      brokerHeap: whole(broker),
      serviceHeaps: Object.fromEntries(services),
      nodeDescriptors: countDescriptors(survivor.pid),
      applicationResident: whole(privateMib(main.pid)),
      applicationHeap: readHeapsMib(main.heapDir, HEAP_EVERY_MS),
      applicationDescriptors: countDescriptors(main.pid),
      othersResident: Object.fromEntries(
        others.filter(({ running }) => running).map(({ id, pid }) => [id, privateMib(pid)]),
      ),
      nodeThreads: whole(readdirSync(`/proc/${survivor.pid}/task`).length),
      p50: quantile(latenciesMs, 0.5),
      p99: quantile(latenciesMs, 0.99),
      entries: whole((60 * entries) / seconds),
      sessions: whole((60 * succeeded) / seconds),
      ownCpu,
      otherCpu: whole(Math.max(0, otherCpu)),
      stolenCpu: whole((now.stolenS - last.stolenS) / seconds),
      fixedWork: whole(timeFixedWorkMs()),
      nodeDisk: await diskMib(survivor.logDirs),
      otherDisks: await diskMib([...others.flatMap(({ logDirs }) => logDirs), ...stores]),
    }
  }

  #readClocks(): Clocks {
    const { cluster, main, second, probe } = this.#stage
    const nodes = Object.fromEntries(cluster.nodes.map((node) => [`node ${node.id}`, node]))
    const harness = { pid: process.pid, running: true }
    return {
      wallS: performance.now() / 1000,
      machineS: sumOf(cpus(), ({ times }) => times.user + times.nice + times.sys) / 1000,
      stolenS: readStolenSeconds(),
      processes: Object.entries({ ...nodes, main, second, probe, harness })
        .filter(([, { running }]) => running)
        .map(([name, { pid }]) => ({ name, pid, cpuS: cpuSeconds(pid) })),
    }
  }
}

interface Clocks {
  readonly wallS: number
  readonly machineS: number
  readonly stolenS: number
  readonly processes: readonly { name: string; pid: number; cpuS: number }[]
}

/** The eighth figure of the line `cpu`; see proc_stat(5). */
function readStolenSeconds(): number {
  return Number(readFileSync('/proc/stat', 'utf8').split(/\s+/)[8]) / TICKS_PER_SECOND
}

/** It shows a machine that gets slower. */
function timeFixedWorkMs(): number {
  const startMs = performance.now()
  JSON.parse(FIXED_JSON)
  return performance.now() - startMs
}

function quantile(values: readonly number[], share: number): Parts {
  return whole(values.toSorted((a, b) => a - b)[Math.ceil(share * values.length) - 1])
}

function whole(value: number | undefined): Parts {
  return value === undefined ? {} : { all: value }
}

/** The blocks in use, by topic or file. Files can vanish meanwhile, so the exit code is ignored. */
async function diskMib(folders: readonly string[]): Promise<Parts> {
  const { stdout } = await run('du', ['--all', '--max-depth=1', '-k', ...folders])
  const parts = new Map<string, number>()
  for (const [, kib, path = ''] of stdout.matchAll(/^(\d+)\t(.*)$/gm))
    if (!folders.includes(path))
      addCount(parts, basename(path).replace(/[-.]\d.*/, ''), Number(kib) / 1024)
  return Object.fromEntries(parts)
}
