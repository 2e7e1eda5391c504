import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { LinkSecrets, StoredClient } from '@samsa/config'
import { sourceOptions } from '@samsa/link'
import { SERVICES } from '@samsa/platform/setup'
import type { World } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'
import { clientProperties, readClientFile } from '../connection.ts'
import type { ConnectionOptions } from '../connection.ts'
import { inheritedCredentials, usesTls } from '../http-credentials.ts'

export interface SourceOptions extends ConnectionOptions {
  readonly source?: string
  readonly sourceConfig?: string
  readonly sourceRegistry?: string
  readonly registry?: string
}

type Properties = Readonly<Record<string, string>>

const REGISTRY_URL = 'schema.registry.url'
const USER_INFO = 'basic.auth.user.info'

/** Reads and checks the client files. The brokers get copies of the files that these name. */
export async function readSecrets(world: World, options: SourceOptions): Promise<LinkSecrets> {
  const file = options.sourceConfig === undefined ? {} : await readClientFile(options.sourceConfig)
  const servers = options.source ?? file['bootstrap.servers']
  if (servers === undefined)
    throw new CommandError('Name the source: --source HOST:PORT, or --source-config FILE.')
  const ofBrokers = Object.entries(file).filter(
    ([key]) => !/^(?:schema\.registry|b\w+\.auth)\./.test(key),
  )
  const source = withFiles({ ...Object.fromEntries(ofBrokers), 'bootstrap.servers': servers })
  const usesKerberos =
    /^SASL/i.test(file['security.protocol'] ?? '') &&
    /GSSAPI/i.test(file['sasl.mechanism'] ?? 'GSSAPI')
  if (usesKerberos)
    throw new CommandError(
      'A link cannot use Kerberos. Set sasl.mechanism to PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER.',
    )
  try {
    sourceOptions(world, 'check', source)
  } catch (error) {
    throw new CommandError(`The settings of the source are invalid: ${messageOf(error)}`)
  }
  const url = options.sourceRegistry ?? file[REGISTRY_URL]
  if (url === undefined || url === '') return { source }
  const own = await clientProperties(options)
  const scheme = usesTls(new Map(Object.entries(own))) ? 'https' : 'http'
  const ownUrl =
    options.registry ?? own[REGISTRY_URL] ?? `${scheme}://127.0.0.1:${SERVICES.registry.port}`
  const inherited = inheritedCredentials(new Map(Object.entries(own)), ownUrl, world)
  const credentials = inherited && { [USER_INFO]: `${inherited.username}:${inherited.password}` }
  return {
    source,
    registries: {
      source: registryClient(url, file),
      target: registryClient(ownUrl, { ...credentials, ...own }),
    },
  }
}

/** Keys with Confluent's prefix `schema.registry.` replace those for the brokers. */
function registryClient(url: string, file: Properties): StoredClient {
  const hasOwnTls = Object.keys(file).some((key) => key.startsWith('schema.registry.ssl.'))
  const tls = hasOwnTls ? /^schema\.registry\.ssl\./ : /^ssl\./
  const isUsed = (key: string): boolean =>
    /^(?:schema\.registry\.)?b\w+\.auth\./.test(key) || (tls.test(key) && /https:/i.test(url))
  const used = Object.entries(file)
    .filter(([key]) => isUsed(key))
    .map(([key, value]) => [key.replace(/^schema\.registry\./, ''), value])
  return withFiles({ ...Object.fromEntries(used), [REGISTRY_URL]: url })
}

function withFiles(properties: Properties): StoredClient {
  const files: Record<string, string> = {}
  for (const [key, value] of Object.entries(properties)) {
    const isUrl = key.endsWith('.url') && value.startsWith('file:')
    const isPath = /^(?:ssl|sasl)\..*\.(?:location|file)$/.test(key) && value !== ''
    if (!isUrl && !isPath) continue
    try {
      const path = value.startsWith('file:') ? fileURLToPath(value) : value
      files[path] = readFileSync(path, 'base64')
    } catch (error) {
      throw new CommandError(`${key} is ${value}, which cannot be read: ${messageOf(error)}`)
    }
  }
  return { properties, files }
}
