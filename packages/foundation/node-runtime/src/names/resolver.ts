// Finds the addresses of host names. The system's resolver (getaddrinfo) blocks a thread of the
// pool that also flushes files, and waits 5 seconds for a dead name server. So it is used only for
// what the hosts file and the DNS cannot tell.
import { ADDRCONFIG } from 'node:dns'
import { lookup } from 'node:dns/promises'
import { readFileSync } from 'node:fs'
import { isIP } from 'node:net'
import type { LookupFunction } from 'node:net'
import { hostname, networkInterfaces } from 'node:os'

import { NameCache, NetworkError } from '@samsa/ports'
import type { Resolved } from '@samsa/ports'

import { nodeClock } from '../clock.ts'
import { systemCode } from '../disk/disk-error.ts'
import { networkError } from '../network-error.ts'
import { queryDns } from './dns-query.ts'
import { planLookup } from './resolver-files.ts'
import { nextTick } from '../real-timers.ts'

/** The variables with which a process changes what the C library does. */
const RESOLVER_VARIABLES = ['LOCALDOMAIN', 'RES_OPTIONS', 'HOSTALIASES']

/** All clients and nodes of a process share it. */
export const nodeNames = new NameCache(nodeClock, (host, done) => {
  void resolve(host)
    .catch((error: unknown) => (error instanceof NetworkError ? error : networkError(error)))
    .then(done)
})

/** For the option `lookup` of `node:http`. */
export const lookUpCached: LookupFunction = (host, { all }, found) => {
  const stop = nodeNames.dial(host, {
    connect: (addresses) =>
      nextTick(() => {
        stop()
        passAddresses(addresses, all, found)
      }),
    fail: (error) => found(error, ''),
  })
}

/** Passes addresses to the callback of a `lookup` option. */
export function passAddresses(
  addresses: readonly string[],
  all: boolean | undefined,
  found: Parameters<LookupFunction>[2],
): void {
  const [first = ''] = addresses
  if (all === true)
    found(
      null,
      addresses.map((address) => ({ address, family: isIP(address) })),
    )
  else found(null, first, isIP(first))
}

async function resolve(host: string): Promise<Resolved> {
  const plan = readPlan(host)
  if (plan === undefined) return await askSystem(host)
  if ('addresses' in plan) return plan
  try {
    return await queryDns(host, plan, hasIpv6())
  } catch (error) {
    if (plan.hasOtherSources && systemCode(error) === 'ENOTFOUND') return await askSystem(host)
    throw error
  }
}

/** libuv runs these lookups on at most half of its threads. */
async function askSystem(host: string): Promise<Resolved> {
  // Node's own connections use these hints.
  const hints = process.platform === 'win32' ? 0 : ADDRCONFIG
  const found = await lookup(host, { all: true, hints })
  return { addresses: found.map(({ address }) => address) }
}

/** The files are read for each lookup, so changes take effect at once. */
function readPlan(host: string): ReturnType<typeof planLookup> {
  const { platform, versions, env } = process
  const isNodeOnLinux = platform === 'linux' && !('bun' in versions) && !('deno' in versions)
  if (!isNodeOnLinux || RESOLVER_VARIABLES.some((name) => name in env)) return undefined
  try {
    return planLookup(host, hostname(), {
      hosts: read('/etc/hosts'),
      resolvConf: read('/etc/resolv.conf'),
      nsswitchConf: read('/etc/nsswitch.conf'),
    })
  } catch {
    // Node's permission model, for example, may forbid these files.
    return undefined
  }
}

function read(path: string): string {
  try {
    return readFileSync(path, 'latin1')
  } catch (error) {
    if (systemCode(error) === 'ENOENT') return ''
    throw error
  }
}

/** Whether an IPv6 address beyond the local link is of any use. Some sandboxes do not tell. */
function hasIpv6(): boolean {
  try {
    return Object.values(networkInterfaces())
      .flatMap((addresses) => addresses ?? [])
      .some(({ family, internal, scopeid }) => family === 'IPv6' && !internal && scopeid === 0)
  } catch {
    return true
  }
}
