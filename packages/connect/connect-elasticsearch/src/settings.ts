import { setting, valid } from '@samsa/connect'
import type { ConfigOf } from '@samsa/connect'
import { retrySettings } from '@samsa/connect-http'

export const settings = {
  'connection.url': setting.list({
    doc: 'The nodes. After a failure, the next one is used.',
    importance: 'HIGH',
    valid: valid.httpUrl,
  }),
  'connection.username': setting.string({ default: null, doc: 'The user.' }),
  'connection.password': setting.password({ default: null, doc: 'The password of the user.' }),
  'connection.api.key': setting.password({
    default: null,
    doc: 'An encoded API key, instead of a user.',
  }),
  'proxy.host': setting.string({
    default: '',
    valid: valid.host,
    doc: 'An HTTP proxy. By default `HTTP_PROXY` or `HTTPS_PROXY` applies.',
  }),
  'proxy.port': setting.int({ default: 8080, valid: valid.between(-1, 65_535), doc: 'Its port.' }),
  'proxy.username': setting.string({ default: '', doc: 'The user at the proxy.' }),
  'proxy.password': setting.password({ default: '', doc: 'The password of that user.' }),
  'read.timeout.ms': setting.int({
    default: 60_000,
    doc: 'The time limit of a request.',
    valid: valid.atLeast(1),
  }),
  'key.ignore': setting.boolean({
    default: false,
    doc: 'Uses `topic+partition+offset` as the id of a document, instead of the key.',
    importance: 'HIGH',
  }),
  'topic.key.ignore': setting.list({
    default: [],
    doc: 'The topics for which `key.ignore` is true.',
  }),
  'schema.ignore': setting.boolean({
    default: false,
    doc: 'Lets the server guess the types of fields, instead of mapping the schema.',
  }),
  'topic.schema.ignore': setting.list({
    default: [],
    doc: 'The topics for which `schema.ignore` is true.',
  }),
  'write.method': setting.choice(['insert', 'upsert'], {
    default: 'insert',
    doc: 'Whether a value replaces its document or is merged into it.',
  }),
  'index.write.method': setting.choice(['insert', 'upsert'], {
    default: null,
    doc: "Aiven's name of `write.method`.",
    importance: 'LOW',
  }),
  'behavior.on.null.values': setting.choice(['fail', 'ignore', 'delete'], {
    default: 'fail',
    doc: 'What a tombstone does.',
  }),
  'behavior.on.malformed.documents': setting.choice(['fail', 'warn', 'ignore'], {
    default: 'fail',
    doc: 'What a rejected document does if there is no dead-letter queue.',
  }),
  'elastic.security.protocol': setting.choice(['PLAINTEXT', 'SSL'], {
    default: 'PLAINTEXT',
    doc: '`SSL` requires that each URL starts with `https`. For such a URL, TLS is always used.',
    importance: 'LOW',
  }),
  'drop.invalid.message': setting.boolean({
    default: false,
    doc: 'Whether a record that cannot become a document is skipped, if there is no dead-letter queue.',
  }),
  'topic.to.external.resource.mapping': setting.list({
    aliases: ['topic.index.map'],
    default: [],
    doc: 'Pairs of `topic:index`. Other topics go to the index with their name.',
    valid: valid.that('topic:index,…', (text) =>
      /^([^:,]+:[^:,]+(,|$))*$/.test(text) ? undefined : 'Expected pairs of topic:index',
    ),
  }),
  'external.resource.usage': setting.choice(['DISABLED', 'INDEX', 'ALIAS_INDEX'], {
    default: 'DISABLED',
    doc: 'With `INDEX` or `ALIAS_INDEX`, each topic needs such a pair, and its index or alias must exist.',
  }),
  'data.stream.type': setting.choice(['none'], {
    default: 'none',
    doc: 'Data streams are not supported.',
    importance: 'LOW',
  }),
  'batch.size': setting.int({
    default: 2000,
    doc: 'The most records in a request.',
    valid: valid.atLeast(1),
  }),
  'bulk.size.bytes': setting.long({
    default: 5 * 2 ** 20,
    doc: 'A request is sent when it has this size.',
    valid: valid.atLeast(1),
  }),
  ...retrySettings,
}

export type Config = ConfigOf<typeof settings>

export function findProblems(config: Config): Record<string, string> {
  const key = 'topic.to.external.resource.mapping'
  const lacksMapping = config['external.resource.usage'] !== 'DISABLED' && config[key].length === 0
  const lacksTls =
    config['elastic.security.protocol'] === 'SSL' &&
    config['connection.url'].some((url) => !/^https:/i.test(url))
  return {
    ...(lacksMapping && { [key]: `external.resource.usage needs ${key}` }),
    ...(lacksTls && { 'connection.url': 'elastic.security.protocol=SSL needs URLs with https' }),
  }
}
