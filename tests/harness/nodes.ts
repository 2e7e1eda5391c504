// Starts, stops and kills a node of Apache Kafka or of Samsa, on loopback, in a temporary folder.
import type { ChildProcessWithoutNullStreams } from 'node:child_process'
import { randomInt } from 'node:crypto'
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { createServer, connect } from 'node:net'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { connect as connectTls } from 'node:tls'
import { kafkaJars } from './artifacts.ts'
import { exited, mustRun, sleep, start } from './children.ts'
import { testedProject } from './packed-project.ts'
import { noteSettings } from './started-settings.ts'

export type Target = 'kafka' | 'samsa'

/** Both clusters are formatted with these, so that they need no normalising. */
export const CLUSTER_ID = 'Zm9vYmFyYmF6cXV4MDEyMw'

const claimed = new Set<number>()

/** The nodes in temporary folders, which an interrupted run must not leave behind. */
const temporary = new Set<BrokerNode>()

/** Kills and removes the nodes in temporary folders, except one with its peers. */
export const removeNodes = (except?: BrokerNode): void => {
  for (const node of temporary) if (node !== except && !except?.peers.includes(node)) node.remove()
}
process.on('exit', () => removeNodes())

let outputFolder: string | undefined

/** From now on, a node that is removed leaves its output in this folder, which is emptied first. */
export const keepOutputIn = (folder: string): void => {
  rmSync(folder, { recursive: true, force: true })
  outputFolder = folder
}

let peerCount = 0

/** `--nodes 3`: from now on, a node that a suite starts alone is the first of so many. */
export const useNodes = (count: number): void => {
  peerCount = count - 1
}

let peerStarts = 0
export const countPeerStarts = (): number => peerStarts

const endedPeers: string[] = []

/**
 * The last output of the peers that have ended by themselves since the last call. The other two
 * nodes would pass without them.
 */
export const takeEndedPeers = (): string[] => endedPeers.splice(0)

/** The settings that a node does not share with its peers. */
const OWN_SETTING = /listeners?$|^node\.id$|^log\.dirs?$/

const canListen = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const server = createServer()
    server.on('error', () => resolve(false))
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
  })

/**
 * A port below the ephemeral range, so that no outgoing connection takes it while its node is down.
 */
export const freePort = async (): Promise<number> => {
  for (let attempt = 0; attempt < 100; attempt++) {
    const port = randomInt(10_000, 32_000)
    if (claimed.has(port)) continue
    claimed.add(port)
    if (await canListen(port)) return port
  }
  throw new Error('found no free port on 127.0.0.1')
}

/** Lines of server.properties. `undefined` removes a line. */
export type Settings = Readonly<Record<string, string | undefined>>

/** How the topics of the coordinators are replicated on so many brokers. */
export const replicationOn = (brokers: number): Settings => {
  const [replicas, minIsr] = [`${Math.min(3, brokers)}`, brokers >= 3 ? '2' : '1']
  return {
    'offsets.topic.replication.factor': replicas,
    'transaction.state.log.replication.factor': replicas,
    'transaction.state.log.min.isr': minIsr,
    'share.coordinator.state.topic.replication.factor': replicas,
    'share.coordinator.state.topic.min.isr': minIsr,
  }
}

/** A JVM with these flags starts with half the CPU time and never reaches full speed. */
export const CHEAP_JVM = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xshare:auto']

/** The flags of Apache Kafka's start script. */
const SERVER_JVM = [
  '-server',
  '-XX:+UseG1GC',
  '-XX:MaxGCPauseMillis=20',
  '-XX:InitiatingHeapOccupancyPercent=35',
  '-XX:+ExplicitGCInvokesConcurrent',
]

export interface NodeOptions {
  /** Lines of server.properties beside the harness's own. */
  settings?: Settings
  logDirs?: number
  heapMb?: number
  /** Runs Apache Kafka with `CHEAP_JVM`. */
  cheapJvm?: boolean
  /** The address of the listeners, 127.0.0.1 by default. */
  host?: string
  /** The ports of the broker and the controller. By default they are free ones. */
  ports?: readonly [number, number]
  /** A folder that holds a node's data already; it is neither formatted nor removed. */
  dir?: string
  /** A prefix of the command, such as `taskset -c 0`. */
  prefix?: readonly string[]
  /** Another checkout of Samsa, or a project that has installed it, to run instead of this one. */
  checkout?: string
  environment?: Record<string, string>
  /** The listeners have TLS by the time of the start. */
  hasTls?: boolean
}

/** A machine under load may take long for it. */
const FORMAT_MS = 300_000

const responses = (host: string, port: number, hasTls = false): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = hasTls
      ? connectTls({ port, host, rejectUnauthorized: false })
      : connect(port, host)
    const finish = (well: boolean): void => {
      socket.destroy()
      resolve(well)
    }
    socket.setTimeout(2000, () => finish(false))
    socket.on('error', () => finish(false))
    // A proxy accepts before the node listens, and then closes.
    socket.on('close', () => finish(false))
    // ApiVersions v0 with a null client id, correlation 1.
    socket.on('connect', () => socket.write(Buffer.from('0000000a0012000000000001ffff', 'hex')))
    socket.on('data', () => finish(true))
  })

/** Older checkouts have their packages in one folder. */
const samsaCommand = (checkout = testedProject()): string[] => {
  const installed = join(checkout, 'node_modules/samsa/bin/samsa.js')
  if (existsSync(installed)) return [process.execPath, installed]
  const older = join(checkout, 'packages/samsa/bin/samsa')
  return [existsSync(older) ? older : join(checkout, 'packages/apps/samsa/bin/samsa')]
}

export class BrokerNode {
  /** The implementation of the next start. Both use the same directories. */
  target: Target
  readonly host: string
  readonly dir: string
  readonly port: number
  readonly controllerPort: number
  readonly logDirs: readonly string[]
  readonly #options: NodeOptions
  #settings: Settings = {}
  #child: ChildProcessWithoutNullStreams | undefined
  #isPeer = false
  /**
   * The other nodes of `--nodes 3`. They get its settings and start with it, but continue when it
   * is stopped or killed.
   */
  readonly peers: BrokerNode[] = []
  /** Milliseconds from the start of the process to its first response to ApiVersions. */
  startMs = 0

  private constructor(
    target: Target,
    dir: string,
    port: number,
    controllerPort: number,
    options: NodeOptions,
  ) {
    this.target = target
    this.host = options.host ?? '127.0.0.1'
    this.dir = dir
    this.port = port
    this.controllerPort = controllerPort
    this.#options = options
    this.logDirs = Array.from({ length: options.logDirs ?? 1 }, (_, index) =>
      join(dir, `data-${index}`),
    )
  }

  get bootstrap(): string {
    return `${this.host}:${this.port}`
  }

  get controllerAddress(): string {
    return `${this.host}:${this.controllerPort}`
  }

  get id(): number {
    return Number(this.#settings['node.id'])
  }

  hasRole(role: 'broker' | 'controller'): boolean {
    return this.#settings['process.roles']?.includes(role) === true
  }

  get pid(): number {
    return this.#child?.pid ?? 0
  }

  get properties(): string {
    return join(this.dir, 'server.properties')
  }

  get outputFile(): string {
    return join(this.dir, `${this.target}.out`)
  }

  get running(): boolean {
    return (
      this.#child !== undefined && this.#child.exitCode === null && this.#child.signalCode === null
    )
  }

  /** The exit code or the signal with which the process has ended. */
  get ending(): number | string | undefined {
    return this.#child?.exitCode ?? this.#child?.signalCode ?? undefined
  }

  /** Prepares the folder and the properties without starting anything. */
  static async prepare(target: Target, options: NodeOptions = {}): Promise<BrokerNode> {
    const node = await BrokerNode.withoutPeers(target, options)
    if (peerCount > 0) await node.#addPeers()
    return node
  }

  /** `prepare` for the members of a cluster. */
  static async withoutPeers(target: Target, options: NodeOptions): Promise<BrokerNode> {
    const dir = options.dir ?? mkdtempSync(join(tmpdir(), `samsa-interop-${target}-`))
    mkdirSync(dir, { recursive: true })
    const [port, controllerPort] = options.ports ?? [await freePort(), await freePort()]
    const node = new BrokerNode(target, dir, port, controllerPort, options)
    if (options.dir === undefined) temporary.add(node)
    const listeners = `PLAINTEXT://${node.bootstrap},CONTROLLER://${node.controllerAddress}`
    node.configure({
      'process.roles': 'broker,controller',
      'node.id': '1',
      'controller.quorum.bootstrap.servers': node.controllerAddress,
      listeners,
      'advertised.listeners': listeners,
      'controller.listener.names': 'CONTROLLER',
      'inter.broker.listener.name': 'PLAINTEXT',
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
      'log.dirs': node.logDirs.join(','),
      ...replicationOn(1),
      'offsets.topic.num.partitions': '3',
      'group.initial.rebalance.delay.ms': '0',
      // The suites' records are of 2023, and the first retention check comes 30 seconds after the
      // start.
      'log.retention.ms': '-1',
      ...options.settings,
    })
    return node
  }

  static async start(target: Target, options: NodeOptions = {}): Promise<BrokerNode> {
    const node = await BrokerNode.prepare(target, options)
    await node.format()
    await node.start()
    return node
  }

  async #addPeers(): Promise<void> {
    for (let index = 0; index < peerCount; index++) {
      const settings = { 'node.id': `${this.id + index + 1}` }
      const options = {
        cheapJvm: true,
        logDirs: this.logDirs.length,
        environment: { ...this.#options.environment },
        settings,
      }
      const peer = await BrokerNode.withoutPeers(this.target, options)
      peer.#isPeer = true
      this.peers.push(peer)
    }
    const nodes = [this, ...this.peers]
    this.configure({
      ...this.#settings,
      ...replicationOn(nodes.length),
      'default.replication.factor': `${nodes.length}`,
      'controller.quorum.bootstrap.servers': undefined,
      'controller.quorum.voters': nodes
        .map(({ id, controllerAddress }) => `${id}@${controllerAddress}`)
        .join(),
    })
  }

  /** Changes server.properties for the next start. */
  configure(settings: Settings): void {
    this.#settings = { ...this.#settings, ...settings }
    const lines = Object.entries(this.#settings).map(([key, value]) =>
      value === undefined ? '' : `${key}=${value}\n`,
    )
    writeFileSync(this.properties, lines.join(''))
    for (const peer of this.peers)
      peer.configure(
        Object.fromEntries(Object.entries(settings).filter(([key]) => !OWN_SETTING.test(key))),
      )
  }

  /** Adds a listener for the next start, and returns its address. */
  async addListener(name: string, protocol: string, port?: number): Promise<string> {
    const address = `localhost:${port ?? (await freePort())}`
    const listeners = `${this.#settings['listeners']},${name}://${address}`
    const protocols = `${this.#settings['listener.security.protocol.map']},${name}:${protocol}`
    this.configure({
      listeners,
      'advertised.listeners': listeners,
      'listener.security.protocol.map': protocols,
    })
    return address
  }

  /** Formats the directories that are not formatted yet. `flags` are for the storage tool. */
  async format(flags: readonly string[] = ['--standalone']): Promise<void> {
    const chosen = this.peers.length > 0 ? flags.filter((flag) => flag !== '--standalone') : flags
    for (const peer of this.peers) await peer.#resemble(this)
    await Promise.all([this, ...this.peers].map((node) => node.#format(chosen)))
  }

  /** Takes the implementation of the first node, and its other listeners with ports of its own. */
  async #resemble(first: BrokerNode): Promise<void> {
    this.target = first.target
    let listeners = this.#settings['listeners'] ?? ''
    for (const [, name, host] of (first.#settings['listeners'] ?? '').matchAll(
      /(\w+):\/\/([^,]*):\d+/g,
    ))
      if (!`,${listeners}`.includes(`,${name}:`))
        listeners += `,${name}://${host}:${await freePort()}`
    this.configure({ listeners, 'advertised.listeners': listeners })
  }

  async #format(flags: readonly string[]): Promise<void> {
    const args = ['format', ...flags, '--ignore-formatted', '-t', CLUSTER_ID, '-c', this.properties]
    if (this.target === 'kafka') {
      const jars = await kafkaJars()
      await mustRun(
        'java',
        [...CHEAP_JVM, '-cp', `${jars}/*`, 'kafka.tools.StorageTool', ...args],
        { timeoutMs: FORMAT_MS },
      )
    } else {
      const [program = '', ...rest] = samsaCommand(this.#options.checkout)
      await mustRun(program, [...rest, 'storage', ...args], { timeoutMs: FORMAT_MS })
    }
  }

  async command(): Promise<string[]> {
    const prefix = this.#options.prefix ?? []
    if (this.target === 'samsa')
      return [...prefix, ...samsaCommand(this.#options.checkout), 'start', '-c', this.properties]
    const jars = await kafkaJars()
    const heap = this.#options.heapMb ?? 512
    const flags = this.#options.cheapJvm ? CHEAP_JVM : [...SERVER_JVM, `-Xms${heap}m`]
    return [
      ...prefix,
      'java',
      ...flags,
      `-Xmx${heap}m`,
      '-Djava.awt.headless=true',
      '-cp',
      `${jars}/*`,
      'kafka.Kafka',
      this.properties,
    ]
  }

  /** Starts the process and waits until it responds to ApiVersions. */
  async start(timeoutMs = 300_000): Promise<void> {
    await Promise.all(
      [this, ...this.peers.filter((peer) => !peer.running)].map((node) => node.#start(timeoutMs)),
    )
  }

  async #start(timeoutMs: number): Promise<void> {
    const [program = '', ...args] = await this.command()
    noteSettings(this.target === 'kafka' ? 'Apache Kafka' : 'Samsa', this.#settings)
    const began = performance.now()
    const child = start(program, args, {
      cwd: this.dir,
      env: { ...process.env, TZ: 'UTC', ...this.#options.environment },
    })
    this.#child = child
    if (this.#isPeer) peerStarts++
    child.on('close', () => {
      if (this.#isPeer && temporary.has(this) && !child.killed)
        endedPeers.push(`node ${this.id}\n${this.output().slice(-3000)}`)
    })
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk: Buffer) => appendFileSync(this.outputFile, chunk))
    const port = this.hasRole('broker') ? this.port : this.controllerPort
    while (!(await responses(this.host, port, this.#options.hasTls))) {
      if (!this.running)
        throw new Error(`${this.target} ended at start\n${this.output().slice(-3000)}`)
      if (performance.now() - began > timeoutMs)
        throw new Error(
          `${this.target} did not respond within ${timeoutMs} ms\n${this.output().slice(-3000)}`,
        )
      await sleep(10)
    }
    this.startMs = performance.now() - began
  }

  output(): string {
    try {
      return readFileSync(this.outputFile, 'utf8')
    } catch {
      return ''
    }
  }

  /**
   * Sends SIGTERM and gives the exit code; after the time-out the process is killed and the code is
   * 124.
   */
  async stop(timeoutMs = 30_000): Promise<number> {
    const child = this.#child
    if (!child || !this.running) return child?.exitCode ?? 0
    child.kill('SIGTERM')
    const timer = setTimeout(() => child.kill('SIGKILL'), timeoutMs)
    const code = await exited(child)
    clearTimeout(timer)
    return child.signalCode === 'SIGKILL' ? 124 : code
  }

  /** Suspends or resumes the process. */
  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#child?.kill(signal)
  }

  /** kill -9. */
  async kill(): Promise<void> {
    const child = this.#child
    if (!child || !this.running) return
    child.kill('SIGKILL')
    await exited(child)
  }

  /**
   * Ends the node and its peers, and deletes their folders. If `KEEP_NODES` names a folder, their
   * output and data are copied there first.
   */
  remove(): void {
    for (const peer of this.peers) peer.remove()
    this.#child?.kill('SIGKILL')
    for (const stream of [this.#child?.stdout, this.#child?.stderr])
      stream?.removeAllListeners('data')
    temporary.delete(this)
    if (outputFolder !== undefined && existsSync(this.outputFile))
      cpSync(this.outputFile, join(outputFolder, `${this.id}-${basename(this.dir)}.out`))
    const keep = process.env['KEEP_NODES']
    // Indexes are large sparse files.
    const filter = (path: string): boolean => !/\.(time)?index$/.test(path)
    if (keep && existsSync(this.dir))
      cpSync(this.dir, join(keep, `${this.id}-${basename(this.dir)}`), { recursive: true, filter })
    rmSync(this.dir, { recursive: true, force: true, maxRetries: 3 })
  }

  /** Runs a command of Samsa's own command line. */
  static samsa(args: readonly string[], checkout?: string): string[] {
    return [...samsaCommand(checkout), ...args]
  }
}
