// Asks name servers with c-ares, which works on the event loop and needs no thread.
import { Resolver } from 'node:dns/promises'

import { endsWithin, NetworkError, staggeredRace } from '@samsa/ports'
import type { Resolved } from '@samsa/ports'

import { nodeClock } from '../clock.ts'
import { systemCode } from '../disk/disk-error.ts'
import type { DnsPlan } from './resolver-files.ts'

/** A query is sent again after this time, in case it was lost. */
const RESEND_MS = 1000
const TRIES = 3
/** How long IPv4 addresses wait for those of IPv6 (the resolution delay of RFC 8305). */
const IPV6_PATIENCE_MS = 50
const NO_RESPONSE = 'does not respond'
const FAILURES: Readonly<Record<string, string>> = {
  ECANCELLED: NO_RESPONSE,
  ETIMEOUT: NO_RESPONSE,
  ECONNREFUSED: 'cannot be reached',
  ESERVFAIL: 'responds with SERVFAIL',
  EREFUSED: 'responds with REFUSED',
}

/**
 * Asks the servers in a staggered race, and returns the first addresses, IPv4 before IPv6. That a
 * name does not exist counts only when all earlier servers have failed, because a later one may
 * be a public server that does not know private names.
 *
 * @throws a NetworkError: `ENOTFOUND` if the name does not exist, `EAI_AGAIN` if that is unknown.
 */
export async function queryDns(host: string, plan: DnsPlan, hasIpv6: boolean): Promise<Resolved> {
  const failures = new Map<string, string>()
  const problems = (servers: readonly string[]): string =>
    servers
      .map((server) => `the name server ${server} ${failures.get(server) ?? NO_RESPONSE}`)
      .join('; ')
  let isDenied = false
  const ask = async (server: string, index: number, signal: AbortSignal): Promise<Resolved> => {
    const earlier = plan.servers.slice(0, index)
    const addresses = await search(server, plan, hasIpv6, signal).catch((error: unknown) => {
      const code = systemCode(error) ?? 'EIO'
      failures.set(server, FAILURES[code] ?? `fails with ${code}`)
      throw error
    })
    if (addresses.length > 0) return { addresses, problem: problems(earlier) || undefined }
    if (earlier.every((other) => failures.has(other))) return { addresses }
    isDenied = true
    failures.set(server, 'does not know the name')
    throw new Error('an earlier server may know the name')
  }
  const resolved = await staggeredRace(
    nodeClock,
    plan.servers.map((server, index) => (signal: AbortSignal) => ask(server, index, signal)),
  ).catch(() => undefined)
  if (resolved === undefined)
    throw new NetworkError(isDenied ? 'ENOTFOUND' : 'EAI_AGAIN', problems(plan.servers))
  if (resolved.addresses.length > 0) return resolved
  throw new NetworkError('ENOTFOUND', `the name servers do not know ${host}`)
}

/** The addresses of the first name of the plan that has any at this server. */
async function search(
  server: string,
  { names, timeoutMs }: DnsPlan,
  hasIpv6: boolean,
  signal: AbortSignal,
): Promise<string[]> {
  let failure: unknown
  for (const name of names) {
    // c-ares drops a late response once it has sent its own retry. So each try is a query here.
    const ask = async (over: AbortSignal): Promise<string[]> => {
      signal.throwIfAborted()
      const resolver = new Resolver({ tries: 1, timeout: timeoutMs, maxTimeout: timeoutMs })
      resolver.setServers([server])
      AbortSignal.any([signal, over]).addEventListener('abort', () => resolver.cancel())
      return await query(resolver, name, hasIpv6)
    }
    try {
      const tries = Array.from({ length: TRIES }, () => ask)
      const race = { delayMs: RESEND_MS, isFatal: () => true }
      const addresses = await staggeredRace(nodeClock, tries, race)
      if (addresses.length > 0) return addresses
    } catch (error) {
      // As in glibc, the search continues only after SERVFAIL.
      if (systemCode(error) !== 'ESERVFAIL') throw error
      failure = error
    }
  }
  if (failure !== undefined) throw failure
  return []
}

async function query(resolver: Resolver, name: string, hasIpv6: boolean): Promise<string[]> {
  const ipv4 = resolver.resolve4(name).catch(noneIfAbsent)
  if (!hasIpv6) return await ipv4
  const ipv6 = resolver.resolve6(name).catch(noneIfAbsent)
  // Some servers fail, or never respond, for the family that a name does not have.
  const second = ipv6.catch((): string[] => [])
  const first = await ipv4.catch((): string[] => [])
  if (first.length > 0)
    return (await endsWithin(nodeClock, IPV6_PATIENCE_MS, second))
      ? [...first, ...(await second)]
      : first
  return (await second).length > 0 ? await second : (await Promise.all([ipv4, ipv6])).flat()
}

function noneIfAbsent(error: unknown): string[] {
  const code = systemCode(error)
  if (code === 'ENOTFOUND' || code === 'ENODATA') return []
  throw error
}
