import type { ConnectWorker, Properties, WorkerOptions } from '@samsa/connect'
import { createLogging } from '@samsa/node-runtime'
import { checkConnectService, startConnectService } from '@samsa/platform/connect'
import type { ConnectHost } from '@samsa/platform/connect'
import { readProperties } from '@samsa/platform/setup'
import { unlessAborted } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import { Interrupted, stopInOwnTime } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import { clientProperties } from '../connection.ts'
import type { ConnectionOptions } from '../connection.ts'
import { keyAndValue } from '../options.ts'
import { reportVerdicts } from '../start-verdicts.ts'
import { readConnectorFiles } from './connector-files.ts'
import { restAccess } from './rest-authentication.ts'

type Io = Pick<Terminal, 'err' | 'interrupted'>

export interface StartOptions extends ConnectionOptions {
  readonly group: string
  readonly port?: number
  readonly config?: string
  readonly override: readonly string[]
  readonly plugins?: readonly string[]
  readonly watch?: boolean
  readonly check?: boolean
}

/** `connect-standalone` and `connect-distributed`. Returns the exit code. */
export async function workerOfFile(
  io: Io,
  mode: WorkerOptions['mode'],
  path: string,
  connectorFiles: readonly string[],
): Promise<number> {
  let failureCode = 2
  try {
    const properties = Object.fromEntries(readProperties(path))
    await serve(
      io,
      {
        mode,
        properties,
        secrets: { files: [path, ...connectorFiles], settings: properties },
      },
      async (worker) => {
        failureCode = 3
        for (const { name, config, initialState } of await readConnectorFiles(connectorFiles))
          await worker.putConnector(
            name,
            config,
            initialState === 'RUNNING' ? 'STARTED' : initialState,
          )
        failureCode = 2
      },
    )
    return 0
  } catch (error) {
    if (error instanceof Interrupted) throw error
    io.err(`${messageOf(error)}\n`)
    return failureCode
  }
}

/** `samsa connect start`: a distributed worker that needs no file. Returns the exit code. */
export async function startCommand(terminal: Terminal, options: StartOptions): Promise<number> {
  const { port, plugins, watch, config } = options
  const inFile = Object.fromEntries(config === undefined ? [] : readProperties(config))
  const given: Properties = {
    ...inFile,
    ...(await clientProperties({
      ...options,
      bootstrapServer: options.bootstrapServer ?? inFile['bootstrap.servers'],
    })),
    ...(port !== undefined && { listeners: `http://127.0.0.1:${port}` }),
    ...(plugins !== undefined && { 'plugin.path': plugins.join(',') }),
    ...(watch === true && { 'plugin.reload': 'true' }),
    ...Object.fromEntries(options.override.map((text) => keyAndValue('--override', text))),
  }
  const worker = {
    mode: 'distributed',
    defaultGroup: options.group,
    properties: given,
    secrets: { files: [config, options.commandConfig], settings: given },
  } as const
  if (options.check === true) {
    const logger = createLogging({ level: 'ERROR' }).logger('samsa.connect')
    const access = (workerOptions: WorkerOptions) => restAccess(workerOptions, logger)
    return await reportVerdicts(terminal, await checkConnectService({ ...worker, access }, given))
  }
  await serve(terminal, worker)
  return 0
}

async function serve(
  { interrupted }: Io,
  options: Pick<ConnectHost, 'mode' | 'properties' | 'defaultGroup' | 'secrets'>,
  started?: (worker: ConnectWorker) => Promise<void>,
): Promise<void> {
  const logging = createLogging()
  const logger = logging.logger('samsa.connect')
  stopInOwnTime()
  const starting = startConnectService({
    ...options,
    logging,
    tunesV8: true,
    catchUncaught(blame) {
      const uncaught = (error: unknown): void => {
        if (blame(error)) return
        logger.error('The worker ends because of an unexpected error', { error })
        process.exit(1)
      }
      process.on('uncaughtException', uncaught).on('unhandledRejection', uncaught)
    },
    access: (workerOptions) => restAccess(workerOptions, logger),
  })
  await using worker = await unlessAborted(starting, interrupted)
  await started?.(worker)
  logger.info('Kafka Connect started', { url: worker.url, mode: options.mode })
  const failure = await unlessAborted(worker.failed, interrupted).catch(() => undefined)
  if (failure !== undefined) throw failure
}
