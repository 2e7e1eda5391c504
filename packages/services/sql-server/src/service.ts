import { setMaxListeners } from 'node:events'
import { HttpError } from '@samsa/http'
import { sleep } from '@samsa/ports'
import type { HttpService } from '@samsa/service-kit'
import { Sequence } from '@samsa/stdx'
import { setRowLimit, setTimeLimit } from '@samsa/streaming-sql'
import { SharedMemory } from '@samsa/streams'
import { Clients } from './access/clients.ts'
import { identityOfServer } from './access/identities.ts'
import { Users } from './access/users.ts'
import { CommandLog } from './commands/command-log.ts'
import type { Context, Environment } from './context.ts'
import type { SqlHost } from './host.ts'
import { Endpoint } from './http/endpoint.ts'
import { TableIndexes } from './lookups/table-indexes.ts'
import { Peers } from './persistent/peers.ts'
import { PersistentQueries } from './persistent/persistent-queries.ts'
import { readSettings } from './settings.ts'
import { openStateDirectory } from './state-directory.ts'
import { OpenQueries } from './transient/open-queries.ts'
import { loadFunctions } from './user-functions.ts'

/**
 * Streaming SQL as a service. Throws a SetupError or a ConfigError for an invalid setting. It is
 * ready when it has loaded its functions; requests also wait until it has read the command topic.
 */
export function startSqlService(host: SqlHost): HttpService {
  const { logger, cluster } = host
  const { world } = cluster
  const settings = readSettings(host)
  setTimeLimit(settings.maxStepCpuMs)
  setRowLimit(settings.maxRowBytes)
  const memory = new SharedMemory(world.clock, settings.memoryMaxBytes)
  const directory = openStateDirectory(world, settings.stateDir)
  const { serverId } = directory
  const own = new Clients(host, settings, identityOfServer(host))
  const users = new Users(host, settings)
  const controller = new AbortController()
  const stopping = controller.signal
  setMaxListeners(0, stopping)

  const started = loadFunctions(settings.functionsModules, world).then((functions) =>
    startComponents({ host, world, logger, settings, functions, memory, own, serverId, stopping }),
  )
  const { server } = new Endpoint(host, users, started)
  return {
    ready: started,
    failed: started.then(
      () => new Promise(() => {}),
      (error: unknown) => error,
    ),
    accept: (connection) => server.accept(connection),
    async close() {
      // They are disposed of at the end, from the last to the first.
      using _directory = directory
      await using _own = own
      await using _users = users
      controller.abort(new HttpError(503, 'The server is stopping', { code: 50_303 }))
      const context = await started.catch(() => undefined)
      context?.openQueries.closeAll(stopping.reason)
      // The clients of open queries learn why they end.
      await sleep(world.clock, 0)
      server.close()
      context?.commands.stop()
      await context?.queries.close()
      context?.indexes.close()
    },
  }
}

function startComponents(environment: Environment): Context {
  const { settings, own, logger } = environment
  const commands = new CommandLog(`${settings.prefix}commands`, own, logger, (): void => {
    queries.update()
    indexes.update(commands.state.catalog)
  })
  const indexes = new TableIndexes(environment)
  const queries = new PersistentQueries(environment, commands)
  void commands.follow()
  return {
    ...environment,
    commands,
    queries,
    indexes,
    openQueries: new OpenQueries(environment),
    peers: new Peers(environment, commands),
    changes: new Sequence(),
    totals: {
      statements: 0,
      failedRequests: 0,
      insertedRows: 0,
      pulls: { store: 0, peer: 0, index: 0, topic: 0 },
    },
  }
}
