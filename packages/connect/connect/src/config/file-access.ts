// Finds the files that a configuration names. Drivers, converters and overridden clients open them
// without asking the worker.
import { parseJaasConfig } from '@samsa/auth'
import { unlessThrown } from '@samsa/stdx'
import type { Properties } from '../api/settings.ts'
import { isAllowed } from './file-rules.ts'
import type { FileRules } from './file-rules.ts'

/** Clients also accept their keys in camel case. */
const FILE_KEY =
  /(?<!pro)file$|(filename|keytab|ticketcache|store\.?location|ssl\.(key|trust)store|sslrootcert|sslcert|sslkey)$/i
const FILE_PARAMETER = /^(sslrootcert|serversslcert|sslcert|sslkey|tls\w*file)$/i
/** MongoDB's driver then sends a token from a file that the worker's environment names. */
const TOKEN_FILE = /ENVIRONMENT\s*:\s*(k8s|test)/i

/**
 * Null stands for a file that cannot be told from the text, or that drivers would read in different
 * ways.
 */
type Named = string | null

/** The first key that makes a connector use a file that the rules forbid. */
export function forbiddenFileKey(
  rules: FileRules | undefined,
  properties: Properties,
): string | undefined {
  if (rules === undefined) return undefined
  // Without a file, these use standard input and output.
  if (
    /FileStream/i.test(properties['connector.class'] ?? '') &&
    withoutBlanks(properties['file'] ?? '') === ''
  )
    return 'file'
  const isForbidden = (path: Named): boolean => path === null || !isAllowed(rules, path)
  return Object.entries(properties).find(([key, value]) =>
    findFiles(key, value).some(isForbidden),
  )?.[0]
}

/** The paths of the keystores and other files in the configuration of a worker or a node. */
export function namedFiles(properties: Properties): string[] {
  return Object.entries(properties).flatMap(([key, value]) =>
    findFiles(key, value).filter((path) => path !== null),
  )
}

function findFiles(key: string, value: string): Named[] {
  const compact = withoutBlanks(value)
  if (compact === '') return []
  if (FILE_KEY.test(key)) return [parsePath(value), parsePath(value.trim())]
  if (/jaas\.?config$/i.test(key)) return findFilesInJaas(value)
  if (key.endsWith('.warehouse'))
    return /^(\/|file:)/i.test(compact) ? [parsePath(value.trim())] : []
  return /(ur[il]|connection\.string)$/i.test(key) ? findFilesInUrl(value.trim(), compact) : []
}

function findFilesInJaas(text: string): Named[] {
  const options = unlessThrown(() => parseJaasConfig(text).options)
  if (options === undefined) return /keytab|cache|location|\\/i.test(text) ? [null] : []
  return [...options].flatMap(([name, value]) =>
    name === 'useKeyTab' || name === 'useTicketCache' ? [] : findFiles(name, value),
  )
}

function findFilesInUrl(url: string, compact: string): Named[] {
  if (/^file:/i.test(compact)) return [url === compact ? parsePath(url) : null]
  if (/^jdbc:sqlite:/i.test(compact))
    return [parsePath(/^jdbc:sqlite:(?:file:)?([^?]+)/.exec(url)?.[1] ?? '')]
  const isPlain = url === compact && !url.includes('#') && url.indexOf('?') === url.lastIndexOf('?')
  return [...new URLSearchParams(compact.replaceAll('?', '&'))].flatMap(([name, path]) => {
    if (FILE_PARAMETER.test(name)) return [isPlain ? parsePath(path) : null]
    return /^authMechanismProperties$/i.test(name) && TOKEN_FILE.test(path) ? [null] : []
  })
}

/** A path, or a `file:` URL that needs no decoding. */
function parsePath(text: string): Named {
  if (text === '' || /\p{Cc}/u.test(text)) return null
  return /^[a-z]{2,}:/i.test(text)
    ? (/^file:(?:\/\/)?(\/(?!\/)[^%?#\\]*)$/.exec(text)?.[1] ?? null)
    : text
}

/** Parsers of settings and URLs skip some of these characters. */
function withoutBlanks(text: string): string {
  return text.replaceAll(/[\s\p{Cc}]/gu, '')
}
