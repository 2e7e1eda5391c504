import type { Clock, Web } from '@samsa/ports'
import { present } from '@samsa/stdx'
import { LoginLimits } from '../login/login-limits.ts'
import type { Credential } from '../login/session.ts'
import { Sessions } from '../login/sessions.ts'
import { AuditLog } from './audit-log.ts'
import { Clients } from './clients.ts'
import type { ConsoleCluster, ConsoleOptions } from './options.ts'
import type { Settings } from './settings.ts'

/** What the console keeps for one cluster. Each has its own logins, so a password never reaches another cluster. */
export class Site {
  readonly cluster: ConsoleCluster
  readonly settings: Settings
  readonly clock: Clock
  readonly web: Web
  readonly cookie: string
  readonly sessions: Sessions
  readonly audit: AuditLog
  readonly #own: Clients
  readonly #limits: LoginLimits

  constructor(cluster: ConsoleCluster, settings: Settings, { world, logger }: Pick<ConsoleOptions, 'world' | 'logger'>) {
    this.cluster = cluster
    this.settings = settings
    this.clock = world.clock
    this.web = present(cluster.web ?? world.web, 'the world has the Web port')
    this.cookie = `session ${cluster.name}`
    this.#own = new Clients(cluster.auditor ?? cluster.own, { ...cluster, web: this.web })
    this.#limits = new LoginLimits(world.clock)
    this.sessions = new Sessions({ ...cluster, web: this.web }, settings, world)
    this.audit = new AuditLog(this.#own, settings.auditTopic, logger)
  }

  /** Resolves to the id of the new session. */
  logIn(credential: Credential, host: string): Promise<string> {
    const { user } = credential
    const open = (): Promise<string> => this.sessions.open(credential, host)
    return 'password' in credential
      ? this.audit.recordLogin({ user, host }, { method: 'password' }, () => this.#limits.attempt(user, host, open))
      : this.audit.recordLogin({ user, host }, { method: 'oidc' }, open)
  }

  async close(): Promise<void> {
    await this.sessions.close()
    await this.audit.close()
    await this.#own.close()
  }
}
