// `connector.file.access=false`. The rules look at the configuration, because converters and overridden clients can also name files.
import { ConfigException } from '@samsa/config-value'
import type { Properties } from '../api/settings.ts'
import type { WorkerConfig } from './worker-config.ts'

export const FILES_ARE_OFF =
  'Connectors may not use files on this worker. Set connector.file.access=true, or in samsa start connect.connector.file.access=true'

/** Clients also accept their keys in camel case. */
const FILE_KEY = /(?<!pro)file$|(filename|keytab|store\.?location|sslrootcert|sslcert|sslkey)$/i
const FILE_PARAMETER = /^(sslrootcert|serversslcert|sslcert|sslkey|tls\w*file)$/i

/** The first key that makes a connector use a file of a worker that forbids this. */
export function forbiddenFileKey({ values }: WorkerConfig, properties: Properties): string | undefined {
  if (values['connector.file.access']) return undefined
  // Without a file, these use standard input and output.
  if (properties['connector.class']?.includes('FileStream')) return 'connector.class'
  return Object.entries(properties).find(([key, value]) => value !== '' && (FILE_KEY.test(key) || namesFile(key, value)))?.[0]
}

/** Throws a ConfigException. */
export function checkFileAccess(config: WorkerConfig, properties: Properties): void {
  const key = forbiddenFileKey(config, properties)
  if (key !== undefined) throw new ConfigException(`${key}: ${FILES_ARE_OFF}`)
}

function namesFile(key: string, value: string): boolean {
  if (/jaas\.?config$/i.test(key)) return /keytab|file|location/i.test(value)
  if (key.endsWith('.warehouse')) return /^\s*(\/|file:)/i.test(value)
  if (!/ur[il]$/i.test(key)) return false
  // A parser of URLs skips these characters.
  const url = value.replaceAll(/[\s\p{Cc}]/gu, '')
  const parameters = new URLSearchParams(url.replaceAll('?', '&'))
  return /^(file|jdbc:sqlite):/i.test(url) || parameters.keys().some((name) => FILE_PARAMETER.test(name))
}
