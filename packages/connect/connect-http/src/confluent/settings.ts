// The keys of Confluent's HTTP sink 1.7, from its documentation and a published list of its keys.
import { otherKeys, setting, tlsKeys, valid } from '@samsa/connect'
import type { ConfigOf, Properties } from '@samsa/connect'
import { messageOf } from '@samsa/stdx'
import { replacer } from '@samsa/values/regex'
import { retrySettings } from '../client.ts'
import { combineHeaders } from '../headers.ts'

const { read, harmless, unused, unsupported } = otherKeys

const HEADER = /^\s*([\w!#$%&'*+.^`|~-]+)\s*:\s*([ -~]*?)\s*$/

const text = (doc: string, initial = '') => setting.string({ default: initial, doc })

const reportSettings = (kind: string, suffix: string) => ({
  name: setting.string({
    default: null,
    doc: `The topic for ${kind}s; empty for none. With \`reporter.bootstrap.servers\`, the default is \`\${connector}-${suffix}\`.`,
  }),
  partitions: setting.int({ default: 1, valid: valid.atLeast(1), doc: 'Those of a new topic.' }),
  replicas: setting.short({ default: -1, doc: "That of a new topic. -1 means the cluster's." }),
  format: setting.choice(['json', 'string'], { default: 'json', doc: 'A JSON string, or text.' }),
})
const [results, errors] = [reportSettings('result', 'success'), reportSettings('error', 'error')]

export const settings = {
  'http.api.url': setting.string({
    importance: 'HIGH',
    valid: valid.httpUrl,
    doc: 'The address. `${topic}`, `${key}` and fields of the value, such as `${order.id}`, are replaced.',
  }),
  'request.method': setting.choice(['POST', 'PUT', 'PATCH'], {
    default: 'POST',
    doc: 'The method for values.',
  }),
  headers: setting.password({
    default: '',
    doc: 'Headers for all requests, each as `name:value`.',
  }),
  'sensitive.headers': setting.password({ default: '', doc: 'More of them.' }),
  'header.separator': text('What separates them.', '|'),
  'behavior.on.null.values': setting.choice(['ignore', 'log', 'delete', 'fail'], {
    default: 'ignore',
    doc: 'What a tombstone does. `delete` sends DELETE, and appends the key to an address without `${key}`.',
  }),
  'behavior.on.error': setting.choice(['fail', 'log', 'ignore'], {
    default: 'fail',
    doc: 'Whether a record that cannot be sent fails the task, or is logged and counted as skipped.',
  }),
  'http.connect.timeout.ms': setting.int({
    default: 30_000,
    valid: valid.atLeast(0),
    doc: 'The time limit of a request is the sum of this and the next.',
  }),
  'http.request.timeout.ms': setting.int({
    default: 30_000,
    valid: valid.atLeast(1),
    doc: 'The wait for a response.',
  }),
  'http.proxy.host': setting.string({
    default: '',
    valid: valid.host,
    doc: 'An HTTP proxy for all requests, also those for tokens.',
  }),
  'http.proxy.port': setting.int({ default: 0, valid: valid.between(0, 65_535), doc: 'Its port.' }),
  'http.proxy.user': text('The user for Basic authentication at the proxy.'),
  'http.proxy.password': setting.password({ default: '', doc: 'The password of that user.' }),
  'auth.type': setting.choice(['NONE', 'BASIC', 'OAUTH2'], {
    default: 'NONE',
    importance: 'HIGH',
    doc: 'How requests authenticate.',
  }),
  'connection.user': text('The user for `BASIC`.'),
  'connection.password': setting.password({ default: '', doc: 'The password of the user.' }),
  'oauth2.token.url': text('Issues tokens for client credentials (RFC 6749, 4.4).'),
  'oauth2.client.id': text('The client for `OAUTH2`.'),
  'oauth2.client.secret': setting.password({ default: '', doc: 'The secret of the client.' }),
  'oauth2.client.scope': text('The scope of tokens. Empty means none.', 'any'),
  'oauth2.client.auth.mode': setting.choice(['header', 'url'], {
    default: 'header',
    doc: 'Whether the id and the secret are a header of the token request, or in its body.',
  }),
  'oauth2.client.headers': setting.password({ default: '', doc: 'More headers for that request.' }),
  'oauth2.client.header.separator': text('What separates them.', '|'),
  'oauth2.token.property': text('The field of its response that has the token.', 'access_token'),
  'max.retries': { ...retrySettings['max.retries'], default: 5, doc: 'The retries of a request.' },
  'retry.backoff.ms': { ...retrySettings['retry.backoff.ms'], default: 3000 },
  'retry.on.status.codes': setting.list({
    default: ['400-'],
    valid: valid.that('statuses and ranges', (given) =>
      /^(\d{3}(-(\d{3})?)?(,|$))*$/.test(given) ? undefined : 'Expected a list such as 408,500-',
    ),
    doc: 'The statuses to retry, such as `404,408,500-503` or `500-`. Lost connections always are.',
  }),
  'regex.patterns': text('Regular expressions whose matches in a `string` value are replaced.'),
  'regex.replacements': text('One replacement for each, with `$1`, `${key}` and `${topic}`.'),
  'regex.separator': text('What separates both lists.', '~'),
  'request.body.format': setting.choice(['string', 'json'], {
    default: 'string',
    doc: 'A `string` is the text that StringConverter would write, such as `Struct{id=1}`.',
  }),
  'json.decimal.format': setting.choice(['BASE64', 'NUMERIC'], {
    default: 'BASE64',
    doc: 'The form of decimals in `json`.',
  }),
  'batch.json.as.array': setting.boolean({
    default: true,
    doc: 'Whether `json` values are sent in an array, even a single one.',
  }),
  'batch.max.size': setting.int({
    default: 1,
    valid: valid.atLeast(1),
    doc: 'The most records in a request. They are consecutive, with the same address and headers.',
  }),
  'batch.key.pattern': text(
    'They also agree in this text, with `${key}` and `${topic}`.',
    'someKey',
  ),
  'batch.prefix': {
    ...text('The text before the records of a request, or before their array.'),
    keepsSpace: true,
  },
  'batch.suffix': { ...text('The text after them.'), keepsSpace: true },
  'batch.separator': setting.string({
    aliases: ['batch.seperator'],
    default: ',',
    keepsSpace: true,
    doc: 'The text between records that are not in an array. It may be white space.',
  }),
  'report.errors.as': setting.choice(['error_string', 'http_response'], {
    default: 'error_string',
    doc: 'Whether the report of an error is a message, or the body of the response.',
  }),
  'reporter.bootstrap.servers': text(
    "The cluster for reports, with credentials in `reporter.producer.*` and `reporter.admin.*`. Empty means the worker's.",
  ),
  'reporter.result.topic.name': results.name,
  'reporter.result.topic.partitions': results.partitions,
  'reporter.result.topic.replication.factor': results.replicas,
  'reporter.result.topic.key.format': results.format,
  'reporter.result.topic.value.format': results.format,
  'reporter.error.topic.name': errors.name,
  'reporter.error.topic.partitions': errors.partitions,
  'reporter.error.topic.replication.factor': errors.replicas,
  'reporter.error.topic.key.format': errors.format,
  'reporter.error.topic.value.format': errors.format,
}

export type Config = ConfigOf<typeof settings>

export const otherSinkKeys = {
  ...tlsKeys('https.'),
  ...read('The clients for `reporter.bootstrap.servers`.', [
    'reporter.producer.*',
    'reporter.admin.*',
  ]),
  ...harmless('There is no license to check.', ['confluent.license', 'confluent.topic*']),
  ...harmless('The scheme of the address decides on TLS.', ['ssl.enabled', 'https.ssl.enabled']),
  ...harmless('All records are sent in order.', ['deletes.send.in.order']),
  ...harmless('They tune classes of Java.', [
    'https.ssl.provider',
    'https.ssl.keymanager.algorithm',
    'https.ssl.trustmanager.algorithm',
    'https.ssl.secure.random.implementation',
    'reporter.*.format.schemas.cache.size',
  ]),
  ...unused('the wait always doubles.', ['retry.backoff.policy']),
  ...unsupported('Reports are strings without a schema.', [
    'reporter.*.format.schemas.enable=false',
    'reporter.*.format.decimal.format=BASE64',
  ]),
  ...unsupported('Use client credentials, or a token in `headers`.', ['oauth2.jwt.enabled=false']),
  ...harmless('They only apply with `oauth2.jwt.enabled`.', ['oauth2.jwt.*']),
  ...unsupported('Limit the addresses that the worker reaches with a firewall.', [
    'connection.disallow.*.ips=false',
    'connection.disallow.cidr.ranges',
    'connection.allow.cidr.ranges',
  ]),
  ...unsupported('Use `https.ssl.*`.', [
    'https.ssl.engine.factory.class',
    'https.host.verifier.enabled=true',
  ]),
  ...unsupported('Fields are not decrypted.', ['csfle.enabled=false']),
}

const split = (list: string, separator: string): string[] =>
  list === '' ? [] : separator === '' ? [list] : list.split(separator)

/** With names in lower case. Throws a SyntaxError, which does not quote the list. */
export function parseHeaders(list: string, separator: string): Properties {
  const entries = split(list, separator).filter((header) => header.trim() !== '')
  return combineHeaders(
    entries.map((header) => {
      const [, name, value = ''] = HEADER.exec(header) ?? []
      if (name === undefined) throw new SyntaxError('Expected name:value for each header')
      return [name, value]
    }),
  )
}

/** Throws a SyntaxError. */
export function parseReplacements(config: Config): ReturnType<typeof replacer>[] {
  const separator = config['regex.separator']
  const patterns = split(config['regex.patterns'], separator)
  const replacements =
    patterns.length > 0 ? config['regex.replacements'].split(separator || '\0') : []
  if (patterns.length !== replacements.length)
    throw new SyntaxError('regex.replacements needs one entry for each pattern')
  if (patterns.length > 0 && config['request.body.format'] === 'json')
    throw new SyntaxError('Patterns only apply with request.body.format=string')
  return patterns.map((pattern, index) => replacer(pattern, replacements[index] ?? ''))
}

export const neededKeys = {
  NONE: [],
  BASIC: ['connection.user'],
  OAUTH2: ['oauth2.token.url', 'oauth2.client.id', 'oauth2.client.secret'],
} as const

/** The errors that single keys do not show, by key. */
export function findProblems(config: Config): Record<string, string> {
  const problems: Record<string, string> = {}
  const check = (key: keyof Config, parse: () => unknown): void => {
    try {
      parse()
    } catch (error) {
      problems[key] = messageOf(error)
    }
  }
  for (const key of ['headers', 'sensitive.headers'] as const)
    check(key, () => parseHeaders(config[key], config['header.separator']))
  check('oauth2.client.headers', () =>
    parseHeaders(config['oauth2.client.headers'], config['oauth2.client.header.separator']),
  )
  if (config['http.proxy.host'] !== '' && config['http.proxy.port'] === 0)
    problems['http.proxy.host'] = 'http.proxy.host needs http.proxy.port'
  check('regex.patterns', () => parseReplacements(config))
  if (config['auth.type'] === 'OAUTH2' && !/^https?:\/\/./i.test(config['oauth2.token.url']))
    problems['oauth2.token.url'] = 'Expected an http:// or https:// URL'
  for (const key of neededKeys[config['auth.type']])
    if (!config[key]) problems[key] = `auth.type=${config['auth.type']} needs ${key}`
  if (/^[^/]*\/\/[^/?#]*\$\{/.test(config['http.api.url']))
    problems['http.api.url'] = 'Only the path and the query can have variables'
  return problems
}
