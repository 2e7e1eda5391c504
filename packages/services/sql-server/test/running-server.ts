import assert from 'node:assert/strict'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createLogging, createNodeWorld } from '@samsa/node-runtime'
import { serve, ServiceSettings } from '@samsa/service-kit'
import type { TestKafka } from '@samsa/testing'
import { eventually } from '@samsa/waits'
import { startSqlService } from '../src/index.ts'
import type { SqlHost } from '../src/index.ts'
import { SqlRequests } from './sql-requests.ts'

export interface RunningServer extends SqlRequests, AsyncDisposable {
  readonly stateDir: string
}

const world = createNodeWorld()

/** A server on a free port. `settings` should have a `service.id` that no other test uses. */
export async function startServer(
  kafka: TestKafka,
  settings: Record<string, string>,
  host: Partial<SqlHost> = {},
): Promise<RunningServer> {
  await using starting = new AsyncDisposableStack()
  const stateDir = starting.use(mkdtempDisposableSync(join(tmpdir(), 'samsa-sql-test-'))).path
  const sink = ({ message, fields }: { message: string; fields: object }): void =>
    void (process.env['SQL_LOG'] && console.error(message, fields))
  const server = await serve(startSqlService, {
    settings: new ServiceSettings(Object.entries({ 'restart.backoff.ms': '20', ...settings })),
    cluster: { world, bootstrapServers: kafka.bootstrapServers },
    network: world.network,
    address: { scheme: 'http', host: '127.0.0.1', port: 0 },
    logger: createLogging({ sink }).logger('sql'),
    stateDir,
    mustEncrypt: false,
    ...host,
  })
  starting.use(server)
  const running = starting.move()
  const dispose = (): Promise<void> => running.disposeAsync()
  return Object.assign(new SqlRequests(server.url), { stateDir, [Symbol.asyncDispose]: dispose })
}

export async function becomes(read: () => unknown, expected: unknown): Promise<void> {
  await eventually(async () => assert.deepEqual(await read(), expected))
}
