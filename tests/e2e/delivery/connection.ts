// How a program reaches the broker, in the terms of each library.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { KafkaConfig } from '@samsa/kafkajs'

export interface Connection {
  readonly bootstrapServers: string
  /** For the files of the program. */
  readonly folder: string
  /** The endpoint of the token provider, if the broker requires OAuth. */
  readonly tokenUrl?: string
}

export function clientConfig({ bootstrapServers, tokenUrl }: Connection) {
  return { bootstrapServers, ...oauthProperties(tokenUrl) }
}

export function kafkaJsConfig({ bootstrapServers, tokenUrl }: Connection) {
  const config = { brokers: [bootstrapServers], logLevel: 0 as const, connectionTimeout: 30_000 }
  if (tokenUrl === undefined) return config
  const oauthBearerProvider = async (): Promise<{ value: string }> => {
    const response = await fetch(tokenUrl, { method: 'POST' })
    if (!response.ok) throw new Error(`${response.status} from the token provider`)
    return { value: JSON.parse(await response.text()).access_token }
  }
  return {
    ...config,
    sasl: { mechanism: 'oauthbearer', oauthBearerProvider },
  } satisfies KafkaConfig
}

/** Writes the settings to the file `NAME.properties`, and returns the options of a tool. */
export function toolOptions(connection: Connection, name: string, settings: object = {}): string {
  const file = join(connection.folder, `${name}.properties`)
  const entries = Object.entries({ ...oauthProperties(connection.tokenUrl), ...settings })
  writeFileSync(file, entries.map(([key, value]) => `${key}=${value}\n`).join(''))
  return `--bootstrap-server ${connection.bootstrapServers} --command-config ${file}`
}

function oauthProperties(tokenUrl: string | undefined) {
  if (tokenUrl === undefined) return undefined
  return {
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'OAUTHBEARER',
    'sasl.oauthbearer.token.endpoint.url': tokenUrl,
    'sasl.oauthbearer.client.credentials.client.id': 'delivery',
    'sasl.oauthbearer.client.credentials.client.secret': 'secret',
  } as const
}
