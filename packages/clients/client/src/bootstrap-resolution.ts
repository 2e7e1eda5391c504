import type { Network } from '@samsa/ports'
import type { BrokerAddress } from './bootstrap.ts'

/**
 * `client.dns.lookup=resolve_canonical_bootstrap_servers_only`: resolves each name to its
 * addresses, and each address to its canonical name by reverse lookup. An address without a
 * canonical name stays an address. A name that cannot be resolved stays as it is; connecting to it
 * then fails.
 */
export async function canonicalServers(
  network: Network,
  servers: readonly BrokerAddress[],
): Promise<BrokerAddress[]> {
  const { reverse } = await import('node:dns/promises')
  const resolved = await Promise.all(
    servers.map(async (server) => {
      const addresses = await new Promise<readonly string[]>((resolve) =>
        network.lookUp === undefined ? resolve([]) : network.lookUp(server.host, resolve),
      )
      if (addresses.length === 0) return [server]
      return await Promise.all(
        addresses.map(async (address) => {
          const [name] = await reverse(address).catch((): string[] => [])
          return { host: name ?? address, port: server.port }
        }),
      )
    }),
  )
  const known = new Set<string>()
  return resolved.flat().filter(({ host, port }) => {
    const key = `${host}:${port}`
    if (known.has(key)) return false
    known.add(key)
    return true
  })
}
