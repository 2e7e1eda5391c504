import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ClusterOptions } from '@samsa/client'
import { createLogging } from '@samsa/node-runtime'
import { OWN_CLIENT_ID } from './faults/faults.ts'
import { HOST } from './kafka-options.ts'
import type { KafkaOptions } from './kafka-options.ts'

export interface TestSql {
  readonly url: string
  close(): Promise<void>
}

/** The SQL server is loaded only by tests that ask for it. Its stores are deleted at its end. */
export async function startTestSql(
  cluster: Pick<ClusterOptions, 'world' | 'bootstrapServers'>,
  registryUrl: string | undefined,
  options: KafkaOptions,
): Promise<TestSql> {
  const { startSqlService } = await import('@samsa/sql-server')
  const { serve, ServiceSettings } = await import('@samsa/service-kit')
  const logging = createLogging({ sink: (line) => options.log?.({ ...line, nodeId: -1 }) })
  logging.setLevel('root', options.logLevel ?? 'INFO')
  const stateDir = mkdtempSync(join(tmpdir(), 'samsa-sql-'))
  const removeState = (): void => rmSync(stateDir, { recursive: true, force: true })
  const server = await serve(startSqlService, {
    settings: new ServiceSettings(),
    cluster: { ...cluster, clientId: OWN_CLIENT_ID },
    network: cluster.world.network,
    address: { scheme: 'http', host: HOST, port: 0 },
    logger: logging.logger('samsa.sql'),
    stateDir,
    ownRegistryUrl: registryUrl,
    web: cluster.world.web,
    mustEncrypt: false,
  }).catch((error: unknown) => {
    removeState()
    throw error
  })
  return { url: server.url, close: () => server.close().finally(removeState) }
}
