import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseImpersonation } from '@samsa/auth'
import { createLogging, createNodeWorld } from '@samsa/node-runtime'
import { ServiceSettings } from '@samsa/service-kit'
import type { SqlHost } from '../host.ts'
import { readSettings } from '../settings.ts'
import { identityOfClient, identityOfQuery } from './identities.ts'

const world = createNodeWorld()
const author = { principal: 'User:ada', host: '127.0.0.1' }
const host: SqlHost = {
  settings: new ServiceSettings([
    ['schema.registry.url', 'https://other:1,https://other:2'],
    ['schema.registry.basic.auth.user.info', 'sql:se:cret'],
  ]),
  cluster: { world, bootstrapServers: '127.0.0.1:1' },
  network: world.network,
  address: { scheme: 'http', host: '127.0.0.1', port: 0 },
  logger: createLogging({}).logger('sql'),
  stateDir: 'unused',
  mustEncrypt: false,
  lendsIdentity: true,
  ownRegistryUrl: 'https://own:1',
  ownConnectUrl: 'https://own:2',
  vouchFor: ({ principal }, service) => `${principal} at ${service}`,
}
const settings = readSettings(host)
const query = identityOfQuery(host, settings, { author, applicationId: 'query_1' })

test('a query gets no right to the state of one whose id begins with its own', () => {
  const { principal, grants = [] } = parseImpersonation(query.connection.impersonation ?? '') ?? {}
  assert.equal(principal, 'User:ada')
  assert.deepEqual(
    grants.map(({ type, name, isPrefix }) => `${type} ${name}${isPrefix ? '*' : ''}`),
    ['Topic query_1-*', 'TransactionalId query_1-*', 'Group query_1'],
  )
})

test('a credential is sent only to its own service', () => {
  assert.equal(query.authorization('https://own:1/subjects'), 'User:ada at registry')
  assert.equal(query.authorization('https://own:2/connectors'), 'User:ada at connect')
  assert.equal(query.authorization('https://other:2/subjects'), `Basic ${btoa('sql:se:cret')}`)
  for (const url of ['https://own:10', 'http://own:1', 'https://other:10', 'http://other:1'])
    assert.equal(query.authorization(url), undefined, url)
})

test("an authenticated client gets neither the server's password nor further rights", async () => {
  const guarded = { ...host, authenticate: async () => undefined }
  const client = await identityOfClient(guarded, settings, author, 'Basic unchecked')
  assert.equal(client.authorization('https://other:1'), undefined)
  assert.deepEqual(JSON.parse(client.connection.impersonation ?? ''), author)
})
