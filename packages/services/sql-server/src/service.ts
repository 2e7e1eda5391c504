import { createPlainApp, HttpServer } from '@samsa/http'
import type { HttpService } from '@samsa/service-kit'
import type { SqlHost } from './host.ts'

/** Streaming SQL as a service. Throws a SetupError or a ConfigError for an invalid setting. */
export function startSqlService(host: SqlHost): HttpService {
  const server = new HttpServer(host.cluster.world.clock, createPlainApp('Samsa SQL', []))
  return { accept: (connection) => server.accept(connection), close: async () => server.close() }
}
