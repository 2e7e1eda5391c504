import { scrypt } from 'node:crypto'
import type { Random } from '@samsa/ports'

export const HIDDEN = '[hidden]'
/** For the keys that no plugin describes, such as those of clients. */
const SECRET_KEY = /password|passphrase|authorization|secret|token|credential|jaas|user\.info|(?:keystore|api|private)\.key/i
const SECRET_IN_URL = /(?<=:\/\/[^/:@]*:)[^/]*(?=@)|(?<=password=)[^&;]*/gi

export function looksSecret(key: string, value: string | null): boolean {
  return shown(key, value) !== String(value)
}

/** A value as a plan may show it. */
export function shown(key: string, value: string | null | undefined, isSecret = false): string {
  if (value === undefined) return '(not set)'
  return isSecret || SECRET_KEY.test(key) ? HIDDEN : String(value).replace(SECRET_IN_URL, HIDDEN)
}

/** The messages of servers can quote a value. */
export function withoutSecrets(messages: readonly string[], secrets: readonly (string | null | undefined)[]): string[] {
  return messages.map((message) => secrets.reduce<string>((text, secret) => (secret ? text.replaceAll(secret, HIDDEN) : text), message))
}

/** `salt:hash` with scrypt (RFC 7914), to notice that a secret has changed. */
export async function fingerprintOf(secret: string, random: Random): Promise<string> {
  return await salted(secret, Buffer.from(random.bytes(16)).toString('base64url'))
}

export async function hasFingerprint(secret: string, fingerprint: string | undefined): Promise<boolean> {
  return fingerprint !== undefined && fingerprint === (await salted(secret, fingerprint.split(':')[0] ?? ''))
}

function salted(secret: string, salt: string): Promise<string> {
  return new Promise((resolve, reject) => {
    scrypt(secret, salt, 16, (error, hash) => (error === null ? resolve(`${salt}:${hash.toString('base64url')}`) : reject(error)))
  })
}
