import type { HttpService } from '@samsa/service-kit'
import { setRowLimit, setTimeLimit } from '@samsa/streaming-sql'
import { SharedMemory } from '@samsa/streams'
import { Clients } from './access/clients.ts'
import { identityOfServer } from './access/identities.ts'
import { Users } from './access/users.ts'
import { Components } from './components.ts'
import type { SqlHost } from './host.ts'
import { Endpoint } from './http/endpoint.ts'
import { readSettings } from './settings.ts'
import { openStateDirectory } from './state-directory.ts'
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

  const started = loadFunctions(settings.functionsModules, world).then(
    (functions) =>
      new Components({ host, world, logger, settings, functions, memory, own, serverId }),
  )
  const { server } = new Endpoint(host, users, async () => await (await started).current())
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
      const components = await started.catch(() => undefined)
      if (components === undefined) server.close()
      else await components.close(() => server.close())
    },
  }
}
