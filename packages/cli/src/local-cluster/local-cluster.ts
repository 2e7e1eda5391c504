import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { BrokerConfig } from '@samsa/config'
import { validConfiguration } from '../configuration.ts'
import { editProperties, readProperties } from '../properties-file.ts'
import { CommandError } from '../terminal.ts'

export const DEFAULT_FOLDER = 'samsa-cluster'
export const ID_FILE = 'cluster-id'

export interface LocalNode {
  readonly id: number
  readonly role: 'broker' | 'controller'
  /** `broker 2` */
  readonly name: string
  /** The working directory of its process. Paths in its file are relative to it, so a stopped cluster can be copied or moved. */
  readonly folder: string
  readonly file: string
  readonly logFile: string
}

/** The folder of a cluster on one machine. Each subfolder such as `broker-2` that has a `server.properties` is a node. */
export class LocalCluster {
  readonly folder: string

  constructor(folder: string) {
    this.folder = folder
  }

  static find(folder: string): LocalCluster | undefined {
    return existsSync(join(folder, ID_FILE)) ? new LocalCluster(folder) : undefined
  }

  static open(folder: string = DEFAULT_FOLDER): LocalCluster {
    const found = LocalCluster.find(folder)
    if (found === undefined)
      throw new CommandError(`There is no cluster in ${folder}. samsa cluster start creates one; --dir selects another folder`)
    return found
  }

  get clusterId(): string {
    return readFileSync(join(this.folder, ID_FILE), 'utf8').trim()
  }

  /** The settings with which commands connect to this cluster. */
  get clientFile(): string {
    return join(this.folder, 'client.properties')
  }

  /** The command line of `samsa cluster` for this cluster. */
  command(verb: string): string {
    return `samsa cluster ${verb}${this.folder === DEFAULT_FOLDER ? '' : ` --dir ${this.folder}`}`
  }

  node(role: LocalNode['role'], id: number): LocalNode {
    const folder = join(this.folder, `${role}-${id}`)
    return { id, role, name: `${role} ${id}`, folder, file: join(folder, 'server.properties'), logFile: join(folder, 'server.log') }
  }

  nodes(): LocalNode[] {
    return readdirSync(this.folder)
      .flatMap((name) => {
        const [, role, id] = /^(\w+)-(\d+)$/.exec(name) ?? []
        return role === 'broker' || role === 'controller' ? [this.node(role, Number(id))] : []
      })
      .filter(({ file }) => existsSync(file))
      .sort((a, b) => a.id - b.id)
  }

  brokers(): LocalNode[] {
    return this.nodes().filter(({ role }) => role === 'broker')
  }

  controllers(): LocalNode[] {
    return this.nodes().filter(({ role }) => role === 'controller')
  }

  /** The addresses of the first listener of all brokers. */
  bootstrapServers(): string {
    return this.brokers()
      .map((node) => addressOf(node))
      .join(',')
  }

  updateClientFile(): void {
    editProperties(this.clientFile, { 'bootstrap.servers': this.bootstrapServers() })
  }
}

/** Throws a CommandError if the file of the node is not valid. */
export function configOf(node: LocalNode): BrokerConfig {
  return validConfiguration(node.file, node.folder)
}

/** `host:port` of the first listener. */
export function addressOf(node: LocalNode): string {
  const { advertisedListeners, advertisedControllerListeners } = configOf(node)
  const [first] = node.role === 'broker' ? advertisedListeners : advertisedControllerListeners
  return `${first?.host}:${first?.port}`
}

export function portsOf(node: LocalNode): number[] {
  const properties = readProperties(node.file)
  const addresses = ['listeners', 'http.listener'].flatMap((key) => properties.get(key)?.split(',') ?? [])
  return addresses.map((address) => Number(address.split(':').at(-1))).filter((port) => port > 0)
}

export function hasData(node: LocalNode): boolean {
  return existsSync(join(configOf(node).metadataLogDir, 'meta.properties'))
}
