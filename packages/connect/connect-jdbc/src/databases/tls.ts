import { readFileSync } from 'node:fs'
import type { ServerAddress } from './address.ts'

/** Also the limit of the statements that prepare a connection, or ask about another. */
export const CONNECT_TIMEOUT_MS = 15_000

export interface TlsOptions {
  readonly rejectUnauthorized: boolean
  readonly ca?: string
  readonly cert?: string
  readonly key?: string
}

/** Connects as `sslmode` says. `noTls` matches the driver's message for a server without TLS. */
export async function withTlsMode<T>(
  { tlsMode, tlsFiles }: ServerAddress,
  noTls: RegExp,
  connect: (tls?: TlsOptions) => Promise<T>,
): Promise<T> {
  if (tlsMode === 'disable') return await connect()
  const files = Object.entries(tlsFiles).flatMap(([name, path]) =>
    path === undefined ? [] : [[name, readFileSync(path, 'utf8')]],
  )
  try {
    return await connect({
      ...Object.fromEntries(files),
      rejectUnauthorized: tlsMode.startsWith('verify') || tlsFiles.ca !== undefined,
    })
  } catch (error) {
    if (tlsMode !== 'prefer' || !noTls.test(String(error))) throw error
    return await connect()
  }
}
