// `database.hostname` lists the servers that can be the primary, such as `a,b:5433,[::1]:5434`.

export interface Host {
  readonly name: string
  readonly port: number
}

interface Addressed {
  readonly 'database.hostname': string
  readonly 'database.port': number
}

/** Throws a SyntaxError. An IPv6 address only needs its brackets before a port. */
export function parseHosts(list: string, defaultPort: number): Host[] {
  return list.split(',').map((entry) => {
    const text = entry.trim()
    const [, name, port] =
      /^\[(.+)\](?::(\d+))?$/.exec(text) ??
      /^([^:[\]]+)(?::(\d+))?$/.exec(text) ??
      /^([^[\]]*:[^[\]]*:[^[\]]*)$/.exec(text) ??
      []
    const isPortValid = port === undefined || (Number(port) >= 1 && Number(port) <= 65_535)
    if (name === undefined || !isPortValid)
      throw new SyntaxError(`"${text}" is not HOST or HOST:PORT`)
    return { name, port: Number(port ?? defaultPort) }
  })
}

export const hostsOf = (config: Addressed): Host[] =>
  parseHosts(config['database.hostname'], config['database.port'])

export const formatHost = ({ name, port }: Host): string =>
  `${name.includes(':') ? `[${name}]` : name}:${port}`

/** The configuration for connections to one of its hosts. */
export const atHost = <Config extends Addressed>(config: Config, { name, port }: Host): Config => ({
  ...config,
  'database.hostname': name,
  'database.port': port,
})
