// The console's file as the store of the wizard on the page. Uploads and passwords go to a folder
// for each version of a cluster, in FILE.d.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import type {
  ClusterDraft,
  ClusterSecurity,
  ClusterStore,
  ClusterTrial,
  ConfiguredCluster,
  ConsoleCluster,
} from '@samsa/console'
import { editProperties, OWNER_ONLY, readProperties } from '@samsa/platform/setup'
import type { Logger, World } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'
import { clientProperties } from '../connection.ts'
import { readServiceFile } from '../standalone/service-file.ts'
import { SERVICES, tryBrokers, tryService } from './address-trials.ts'
import { ClusterFile } from './cluster-file.ts'
import { openCluster } from './console-cluster.ts'
import type { OpenCluster } from './console-cluster.ts'

type Settings = ReadonlyMap<string, string>

const HIDDEN = '********'

export class FileStore implements ClusterStore {
  readonly #path: string
  readonly #folder: string
  readonly #open: Map<string, OpenCluster>
  readonly #context: { world: World; logger: Logger }

  /** It keeps `open` up to date, and closes the monitors of the clusters that it replaces. */
  constructor(
    path: string,
    open: Map<string, OpenCluster>,
    context: { world: World; logger: Logger },
  ) {
    this.#path = path
    this.#folder = `${resolve(path)}.d`
    this.#open = open
    this.#context = context
  }

  list(): ConfiguredCluster[] {
    const file = new ClusterFile(this.#path)
    return Array.from(this.#open.values(), ({ name, own }) => {
      const stored = file.resolveSettings(name)
      const clientFile = stored.get('client.config')
      const services = SERVICES.flatMap(({ key }) =>
        stored.get(key) ? [[key, withoutPasswords(stored.get(key))]] : [],
      )
      return {
        name,
        bootstrapServers: own.bootstrapServers,
        security: clientFile ? securityOf(clientFile) : null,
        services: Object.fromEntries(services),
      }
    })
  }

  async trial(draft: ClusterDraft): Promise<ClusterTrial[]> {
    using written = new DisposableStack()
    return await tryAddresses(this.#resolveSettings(draft, written))
  }

  async save(
    draft: ClusterDraft,
    check: (cluster: ConsoleCluster) => void,
  ): Promise<ConsoleCluster> {
    const { name } = draft
    using written = new DisposableStack()
    const settings = this.#resolveSettings(draft, written)
    for (const { key, error } of await tryAddresses(settings))
      if (error !== null) throw new CommandError(`${key}: ${error}`)
    const lines = [...settings].flatMap(([key, value]) => (value === '' ? [] : `${key}=${value}`))
    const cluster = await openCluster(this.#context, readServiceFile(undefined, lines), name, '')
    const file = new ClusterFile(this.#path)
    try {
      check(cluster)
      // This renames one file. A crash before it leaves the old settings whole.
      file.save(name, settings)
    } catch (error) {
      await cluster.monitor?.close()
      throw error
    }
    written.move()
    const replaced = this.#open.get(name)
    this.#open.set(name, cluster)
    await this.#release(replaced, file)
    return cluster
  }

  async remove(name: string): Promise<void> {
    const [file, removed] = [new ClusterFile(this.#path), this.#open.get(name)]
    file.remove(name)
    this.#open.delete(name)
    await this.#release(removed, file)
  }

  /**
   * All settings of the cluster after the change. A stored secret is only kept for the address that
   * it was entered for.
   */
  #resolveSettings(
    { name, isNew, bootstrapServers, security, services }: ClusterDraft,
    written: DisposableStack,
  ): Settings {
    const file = new ClusterFile(this.#path)
    file.checkName(name)
    if (file.names.join() !== [...this.#open.keys()].join())
      throw new CommandError('The list of clusters in the file has changed. Restart the console.')
    if (isNew === file.names.includes(name))
      throw new CommandError(isNew ? `The cluster ${name} exists` : `There is no cluster ${name}`)
    const stored = file.resolveSettings(name)
    const settings = new Map(stored).set('bootstrap.servers', bootstrapServers)
    for (const { key } of SERVICES) {
      const [given = '', before = ''] = [services[key], stored.get(key)]
      if (given !== withoutPasswords(before) && given.includes(`${HIDDEN}@`))
        throw new CommandError(`${key} has changed, so enter its password again`)
      settings.set(key, given === withoutPasswords(before) ? before : given)
    }

    const hasMoved = !isNew && bootstrapServers !== this.#open.get(name)?.own.bootstrapServers
    if (hasMoved && security === undefined && stored.get('client.config'))
      throw new CommandError(
        'The bootstrap servers have changed, so enter the login and the certificates again',
      )
    // Each role would send its password to the new address.
    const hasNewAddress =
      hasMoved ||
      SERVICES.some(({ key }) => settings.get(key) && settings.get(key) !== stored.get(key))
    if (hasNewAddress && stored.keys().some((key) => key.startsWith('role.')))
      throw new CommandError(
        `${name} has client files for roles, so its addresses can only be changed in the file`,
      )
    if (security !== undefined)
      settings.set('client.config', this.#writeClientFile(name, security, written))
    return settings
  }

  /** Returns its path, which is empty if the cluster needs no file. */
  #writeClientFile(name: string, security: ClusterSecurity, written: DisposableStack): string {
    const { usesTls, login, truststore, keystore, keyPassword } = security
    if (!usesTls && (truststore ?? keystore)) throw new CommandError('Certificates need TLS')
    if (!usesTls && login === undefined) return ''
    this.#context.world.disk.makeDirectory(this.#folder, 0o700)
    const folder = written.adopt(mkdtempSync(join(this.#folder, `${name}-`)), removeFolder)
    const settings: Record<string, string | undefined> = {
      'security.protocol': `${login ? 'SASL_' : ''}${usesTls ? 'SSL' : 'PLAINTEXT'}`,
      'sasl.mechanism': login?.mechanism,
      'sasl.username': login?.user,
      'sasl.password': login?.password,
      'ssl.key.password': keyPassword,
    }
    for (const [store, upload] of Object.entries({ truststore, keystore })) {
      if (upload === undefined) continue
      writeFileSync(join(folder, store), Buffer.from(upload.base64, 'base64'), {
        mode: OWNER_ONLY,
        flush: true,
      })
      settings[`ssl.${store}.location`] = join(folder, store)
      settings[`ssl.${store}.password`] = upload.password
    }
    const path = join(folder, 'client.properties')
    editProperties(path, settings, OWNER_ONLY)
    return path
  }

  /**
   * Stops the monitor of a former cluster, and deletes the folder that the wizard wrote for it.
   * Does not reject: the change is saved.
   */
  async #release(cluster: OpenCluster | undefined, before: ClusterFile): Promise<void> {
    if (cluster === undefined) return
    try {
      await cluster.monitor?.close()
      const folder = dirname(
        resolve(before.resolveSettings(cluster.name).get('client.config') ?? ''),
      )
      const isUsed = [...readProperties(this.#path).values()].some((value) =>
        value.includes(folder),
      )
      if (dirname(folder) === this.#folder && !isUsed) removeFolder(folder)
    } catch (error) {
      this.#context.logger.warn('The files of a former cluster may be left', {
        folder: this.#folder,
        reason: messageOf(error),
      })
    }
  }
}

function withoutPasswords(urls = ''): string {
  return urls.replace(/(\/\/(?:[^\s/:@]*:)?)[^\s/]*@/g, `$1${HIDDEN}@`)
}

function securityOf(clientFile: string): string {
  const client = readProperties(clientFile)
  return [client.get('security.protocol') ?? 'PLAINTEXT', client.get('sasl.mechanism')]
    .filter(Boolean)
    .join(', ')
}

async function tryAddresses(settings: Settings): Promise<ClusterTrial[]> {
  const connection = {
    bootstrapServer: settings.get('bootstrap.servers'),
    commandConfig: settings.get('client.config') || undefined,
  }
  const client = new Map(Object.entries(await clientProperties(connection)))
  const outcome = async (
    key: ClusterTrial['key'],
    trial: Promise<void>,
  ): Promise<ClusterTrial> => ({
    key,
    error: await trial.then(() => null, messageOf),
  })
  const services = SERVICES.filter(({ key }) => settings.get(key))
  return await Promise.all([
    outcome('bootstrap.servers', tryBrokers(connection)),
    ...services.map((service) =>
      outcome(service.key, tryService(service, settings.get(service.key) ?? '', client)),
    ),
  ])
}

function removeFolder(path: string): void {
  rmSync(path, { recursive: true, force: true })
}
