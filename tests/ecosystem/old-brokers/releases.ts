import { readFileSync } from 'node:fs'
import { ApiVersionsRequest, ApiVersionsResponse } from '@samsa/protocol'
import { Kafka } from '@samsa/client'

/** The newest version of each API, by its key. */
type ApiVersions = Readonly<Record<string, number>>

const recorded: Record<string, ApiVersions> = JSON.parse(
  readFileSync(new URL('../../fixtures/kafka/old-api-versions.json', import.meta.url), 'utf8'),
)

export const releases = Object.entries(recorded).map(([version, apiVersions]) => ({
  version,
  release: version.replace(/\.\d+$/, ''),
  apiVersions,
}))

export async function askApiVersions(bootstrapServers: string): Promise<ApiVersions> {
  await using kafka = new Kafka({ bootstrapServers })
  const connection = await kafka.admin().cluster.anyNode()
  const api = { request: ApiVersionsRequest, response: ApiVersionsResponse }
  const { apiKeys } = await connection.call(api, {}, { atMost: 2 })
  return Object.fromEntries(apiKeys.map(({ apiKey, maxVersion }) => [apiKey, maxVersion]))
}
