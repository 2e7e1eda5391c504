// A machine of the lab: a network namespace on the bridge, with its own firewall, resolver
// configuration and wall clock.
import type { ChildProcessWithoutNullStreams } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { mustRun, run, start } from '../children.ts'
import type { Outcome, RunOptions } from '../children.ts'
import { fakeTime, setFakeTime } from '../fake-time.ts'
import { BrokerNode } from '../nodes.ts'

export const BRIDGE = 'switch'

export class Host {
  readonly name: string
  /** The working folder of its commands. */
  readonly dir: string
  /** Put it before a command to run that on this host. */
  readonly prefix: readonly string[]
  #address: string

  private constructor(name: string, address: string, dir: string, prefix: readonly string[]) {
    this.name = name
    this.#address = address
    this.dir = dir
    this.prefix = prefix
  }

  /** With `hasOwnClock`, its programs run under libfaketime, so that `setClock` works. */
  static async create(
    name: string,
    address: string,
    dir: string,
    hasOwnClock: boolean,
  ): Promise<Host> {
    mkdirSync(dir)
    // The namespaces have no names. They live as long as this process, which the harness kills.
    const holder = start('unshare', ['--net', '--mount', 'sh', '-c', 'echo; exec sleep infinity'])
    await once(holder.stdout, 'data')
    const enter = ['nsenter', `--target=${holder.pid}`, '--net', '--mount', '--wd=.']
    const variables = Object.entries(fakeTime(join(dir, 'clock'))).map((pair) => pair.join('='))
    const clock = hasOwnClock ? ['env', ...variables] : []
    const host = new Host(name, address, dir, [...enter, ...clock])
    host.setClock(0)
    host.setHostsFile({})
    host.setResolver([])
    writeFileSync(join(dir, 'nsswitch.conf'), 'hosts: files dns\n')
    await mustRun('sh', [
      '-ec',
      `ip link add name ${name} type veth peer name eth0 netns ${holder.pid}
       ip link set dev ${name} master ${BRIDGE} up`,
    ])
    await host.shell(`
      for file in hosts resolv.conf nsswitch.conf; do mount --bind $file /etc/$file; done
      ip address add ${address}/24 dev eth0; ip link set lo up; ip link set eth0 up`)
    return host
  }

  get address(): string {
    return this.#address
  }

  /** Runs a program to its end. */
  run(command: readonly string[], options: RunOptions = {}): Promise<Outcome> {
    const [program = '', ...args] = [...this.prefix, ...command]
    return run(program, args, { cwd: this.dir, ...options })
  }

  /** Runs a command of Samsa: `host.samsa('cluster', 'status', '-b', lab.bootstrap)`. */
  samsa(...args: string[]): Promise<Outcome> {
    return this.run(BrokerNode.samsa(args), { timeoutMs: 120_000 })
  }

  /** Runs a script, and returns its output. Rejects if one of its commands fails. */
  async shell(script: string): Promise<string> {
    const [program = '', ...args] = this.prefix.concat('sh', '-ec', script)
    return (await mustRun(program, args, { cwd: this.dir })).stdout
  }

  /** Starts a program, which is killed at the end of the suite at the latest. */
  start(command: readonly string[]): ChildProcessWithoutNullStreams {
    const [program = '', ...args] = [...this.prefix, ...command]
    return start(program, args, { cwd: this.dir })
  }

  /**
   * Applies rules of iptables until the result is disposed. Each begins with its chain:
   * `OUTPUT -p tcp --dport 9093 -j DROP`, or `OUTPUT -t nat …`.
   */
  async firewall(...rules: string[]): Promise<AsyncDisposable> {
    const apply = async (action: string): Promise<void> => {
      const commands = rules.map((rule) => `iptables ${action} ${rule}`)
      await this.shell(['export XTABLES_LOCKFILE=xtables.lock', ...commands].join('\n'))
    }
    await apply('-A')
    return { [Symbol.asyncDispose]: () => apply('-D') }
  }

  /**
   * Drops all packets to and from this host, as if it had lost its power behind a router: nobody
   * gets a reset or an ICMP error. Its processes continue.
   */
  silence(): Promise<AsyncDisposable> {
    return this.firewall('INPUT -i eth0 -j DROP', 'OUTPUT -o eth0 -j DROP')
  }

  /** Rejects the new connections of one direction. Those that are open continue. */
  rejectConnections(direction: 'incoming' | 'outgoing', port?: number): Promise<AsyncDisposable> {
    const chain = direction === 'incoming' ? 'INPUT -i eth0' : 'OUTPUT -o eth0'
    const ports = port === undefined ? '' : `--dport ${port}`
    return this.firewall(`${chain} -p tcp ${ports} --syn -j REJECT --reject-with tcp-reset`)
  }

  /** Resets the open connections that match a filter of `ss`, such as `sport = :9093`. */
  async resetConnections(filter = ''): Promise<void> {
    await this.shell(`ss --tcp --kill state established ${filter}`)
  }

  /** Replaces its address. The name servers follow only after `lab.setName`. */
  async moveTo(address: string): Promise<void> {
    await this.shell(`ip address flush dev eth0; ip address add ${address}/24 dev eth0`)
    this.#address = address
  }

  /** Writes /etc/hosts, with an address for each name. */
  setHostsFile(addresses: Readonly<Record<string, string>>): void {
    const lines = Object.entries({ localhost: '127.0.0.1', ...addresses })
    writeFileSync(join(this.dir, 'hosts'), lines.map(([name, ip]) => `${ip} ${name}\n`).join(''))
  }

  /** Writes /etc/resolv.conf. */
  setResolver(lines: readonly string[]): void {
    writeFileSync(join(this.dir, 'resolv.conf'), lines.map((line) => `${line}\n`).join(''))
  }

  /**
   * Sets the wall clock, relative to that of the real machine. It takes effect within two seconds,
   * and only in a lab with `ownClocks`.
   */
  setClock(offsetS: number): void {
    setFakeTime(join(this.dir, 'clock'), offsetS)
  }
}
