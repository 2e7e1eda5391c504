import { loadTlsSettings } from '@samsa/auth'
import { sslConfigOf } from '@samsa/client'
import { createNodeWorld } from '@samsa/node-runtime'
import { SERVICES } from '@samsa/platform/setup'
import { SqlConnection, SqlServerError } from '@samsa/sql-client/connection'
import { CommandError } from '@samsa/terminal'
import { clientProperties, withCluster } from '../connection.ts'
import { inheritedCredentials, usesTls } from '../http-credentials.ts'
import { DEFAULT_BOOTSTRAP } from '../options.ts'
import type { ServerOptions } from './command-line.ts'

/** Those that the first three nodes of a machine take. */
const USUAL_PORTS = [0, 100, 200].map((step) => SERVICES.sql.port + step)

/**
 * The server of streaming SQL, with the certificates and the password of the client file. Without a
 * URL it is the one on this machine that belongs to the cluster.
 */
export async function connectToServer(options: ServerOptions): Promise<SqlConnection> {
  const file = new Map(Object.entries(await clientProperties(options)))
  const given = options.url ?? file.get('sql.url')
  if (given !== undefined) return connection(given, file)
  const atPort = (port: number): SqlConnection =>
    connection(`${usesTls(file) ? 'https' : 'http'}://127.0.0.1:${port}`, file)
  if (file.get('bootstrap.servers') === DEFAULT_BOOTSTRAP) return atPort(SERVICES.sql.port)

  const { clusterId } = await withCluster(options, (cluster) =>
    cluster.retrying('the id of the cluster', () => cluster.refresh([])),
  )
  let rejection: SqlServerError | undefined
  for (const server of USUAL_PORTS.map(atPort)) {
    const info = await server
      .request<{ KsqlServerInfo?: { kafkaClusterId?: string } }>('/info')
      .catch((error: unknown) => void (error instanceof SqlServerError && (rejection ??= error)))
    if (info?.KsqlServerInfo?.kafkaClusterId === clusterId) return server
  }
  throw new CommandError(
    `No SQL server of this cluster was found on this machine${rejection ? ` (${rejection.message})` : ''}. Name one with --url, or run samsa sql start`,
  )
}

function connection(url: string, file: ReadonlyMap<string, string>): SqlConnection {
  if (!/^https?:\/\//.test(url) || !URL.canParse(url))
    throw new CommandError('The URL of a SQL server is like http://127.0.0.1:8088')
  const world = createNodeWorld()
  return new SqlConnection({
    url,
    basicAuth: inheritedCredentials(file, url, world),
    bearerToken: file.get('bearer.auth.token'),
    tls: url.startsWith('https:') ? loadTlsSettings(sslConfigOf(file), world.disk) : undefined,
  })
}
