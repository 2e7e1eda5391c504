// A Java connector's configuration as Apache's worker stores it, and as its user wrote it.
import { unlessThrown } from '@samsa/stdx'
import { matching } from '../config/worker-config.ts'
import type { ClientKind, RawConfig } from '../config/worker-config.ts'
import type { ForeignPlugin } from '../plugins/catalog.ts'

const NOTES_KEY = 'samsa.java'
export const CLIENT_KINDS = ['producer', 'consumer', 'admin'] as const
/** The keys of a client that the proxy applies, since it makes the connection to the cluster. */
export const PROXIED_KEY = /^(bootstrap|security|sasl|ssl|impersonation)/
const PROXIED_OVERRIDE = new RegExp(
  `^(producer|consumer|admin)\\.override\\.${PROXIED_KEY.source.slice(1)}`,
)

/** What Samsa keeps with a connector. */
export interface Notes extends ForeignPlugin {
  /** With this the connector's clients authenticate at the proxy. */
  readonly password: string
  /** About its keys, as of the last change. */
  readonly warnings?: readonly string[]
}

export function jaasConfig(user: string, password: string): string {
  return `org.apache.kafka.common.security.plain.PlainLoginModule required username="${user}" password="${password}";`
}

/** Undefined unless it is a user name of `toStored`. */
export function parseUser(user: string): { kind: ClientKind; connector: string } | undefined {
  const [prefix, name = ''] = user.split('.')
  const kind = CLIENT_KINDS.find((candidate) => candidate === prefix)
  return kind && { kind, connector: Buffer.from(name, 'base64url').toString() }
}

/** Points the connector's clients at the proxy, and keeps the overrides that this replaces. */
export function toStored(config: RawConfig, notes: Notes): RawConfig {
  const name = Buffer.from(config['name'] ?? '').toString('base64url')
  const overrides = matching(config, (key) => PROXIED_OVERRIDE.test(key))
  const credentials = CLIENT_KINDS.map((kind) => [
    `${kind}.override.sasl.jaas.config`,
    jaasConfig(`${kind}.${name}`, notes.password),
  ])
  return {
    ...withoutProxyKeys(config),
    ...Object.fromEntries(credentials),
    // Apache's worker must not replace the variables in it.
    [NOTES_KEY]: Buffer.from(JSON.stringify({ ...notes, overrides })).toString('base64'),
  }
}

/** Undoes `toStored`, also in the configuration of a task. */
export function fromStored(stored: RawConfig): { config: RawConfig; notes: Notes | undefined } {
  const parsed: (Notes & { overrides: RawConfig }) | undefined = unlessThrown(() =>
    JSON.parse(Buffer.from(stored[NOTES_KEY] ?? '', 'base64').toString()),
  )
  return { config: { ...withoutProxyKeys(stored), ...parsed?.overrides }, notes: parsed }
}

/** The values that a log line or a trace must not quote. */
export function storedSecrets(stored: RawConfig): string[] {
  return [stored[NOTES_KEY], fromStored(stored).notes?.password].flatMap((text) => text ?? [])
}

export function isAddedKey(key: string): boolean {
  return key === NOTES_KEY || PROXIED_OVERRIDE.test(key)
}

function withoutProxyKeys(config: RawConfig): RawConfig {
  return Object.fromEntries(Object.entries(config).filter(([key]) => !isAddedKey(key)))
}
