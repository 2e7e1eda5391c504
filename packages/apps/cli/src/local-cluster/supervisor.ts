import { replaceFile } from '@samsa/platform/setup'
import { messageOf } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'
import { NodeProcess } from './node-process.ts'
import type { SupervisedNode } from './node-process.ts'
import { stateFile } from './supervisor-state.ts'
import type { SupervisorState } from './supervisor-state.ts'

/** The nodes of a local cluster, or the brokers of a machine. */
export interface NodeGroup {
  /** The folder for the state of the supervisor. */
  readonly folder: string
  /** The nodes that should run now. */
  nodes(): readonly SupervisedNode[]
}

const SCAN_MS = 500
const REMIND_MS = 15_000

/** Keeps one process running for each node of a group, also for nodes that are added later. */
export class Supervisor {
  readonly #group: NodeGroup
  readonly #say: (event: string) => void
  readonly #processes = new Map<number, NodeProcess>()
  readonly #ready = Promise.withResolvers<void>()
  #scans: NodeJS.Timeout | undefined
  #lastProblem: string | undefined

  constructor(group: NodeGroup, say: (event: string) => void) {
    this.#group = group
    this.#say = say
  }

  /**
   * Resolves when the cluster serves clients. A node that fails does not prevent this, unless the
   * others cannot run without it.
   */
  async start(): Promise<void> {
    this.#scan()
    this.#scans = setInterval(() => this.#surviving(() => this.#scan()), SCAN_MS)
    const reminders = setInterval(() => this.#reportStarting(), REMIND_MS).unref()
    await this.#ready.promise.finally(() => clearInterval(reminders))
  }

  /** The brokers stop first, because their controlled shutdown needs the controller. */
  async stop(): Promise<void> {
    clearInterval(this.#scans)
    for (const role of ['broker', 'controller'])
      await Promise.all(this.#withRole(role).map((child) => child.stop()))
  }

  #scan(): void {
    const nodes = this.#group.nodes()
    const added = nodes.filter(({ id }) => !this.#processes.has(id))
    for (const node of added)
      this.#processes.set(node.id, new NodeProcess(node, (event) => this.#changed(event)))
    for (const { id } of added.toReversed()) this.#processes.get(id)?.start()
    for (const [id, child] of this.#processes) {
      if (nodes.some((node) => node.id === id)) child.rotateLog()
      else void child.stop().then(() => this.#processes.delete(id) && this.#changed())
    }
  }

  #changed(event?: string): void {
    const nodes = Array.from(this.#processes.values(), ({ state }) => state)
    const state: SupervisorState = { pid: process.pid, nodes }
    this.#surviving(() => replaceFile(stateFile(this.#group), `${JSON.stringify(state)}\n`))
    if (event !== undefined) this.#say(event)
    const fatal = this.#failed('controller', 0.5) ?? this.#failed('broker', 1)
    if (fatal !== undefined)
      this.#ready.reject(
        new CommandError(
          `The cluster cannot start: ${fatal.node.name} has failed with ${fatal.state.lastFailure}`,
        ),
      )
    else if (nodes.every(({ isReady, failures }) => isReady || failures > 0)) this.#ready.resolve()
  }

  /** One of the failed nodes of a role, if they are at least this fraction of it. */
  #failed(role: string, fraction: number): NodeProcess | undefined {
    const all = this.#withRole(role)
    const failed = all.filter(({ state }) => !state.isReady && state.failures > 0)
    return failed.length >= all.length * fraction ? failed[0] : undefined
  }

  #reportStarting(): void {
    for (const { node, state } of this.#processes.values())
      if (!state.isReady)
        this.#say(`${node.name} is still starting: see ${node.logFile ?? 'its log'}`)
  }

  #withRole(role: string): NodeProcess[] {
    return [...this.#processes.values()].filter(({ node }) => node.role === role)
  }

  /** A full disk must not end the supervisor, and all nodes with it. */
  #surviving(work: () => void): void {
    try {
      work()
    } catch (error) {
      if (messageOf(error) !== this.#lastProblem)
        this.#say(`The supervisor continues after an error: ${messageOf(error)}`)
      this.#lastProblem = messageOf(error)
    }
  }
}
