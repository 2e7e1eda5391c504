import assert from 'node:assert/strict'
import { test } from 'node:test'
import { resolveLinkClient } from './link-variables.ts'

const DIRECTORY = 'org.apache.kafka.common.config.provider.DirectoryConfigProvider'
const ENVIRONMENT = 'org.apache.kafka.common.config.provider.EnvVarConfigProvider'
const files = new Map([
  ['/link/password', 'of the source\n'],
  ['/node/password', 'of the node'],
])

/** The value of `sasl.password` at a node with two providers, or the problem. */
function resolve(password: string, ofNode = {}, ofClient = {}): string | undefined {
  const node = {
    'config.providers': 'dir, link',
    'config.providers.dir.class': DIRECTORY,
    'config.providers.link.class': DIRECTORY,
    'config.providers.link.param.allowed.paths': '/link',
    ...ofNode,
  }
  const client = resolveLinkClient(
    { properties: { 'sasl.password': password, ...ofClient }, files: {} },
    new Map(Object.entries(node)),
    { environment: { PASSWORD: 'secret' }, readFile: (path) => files.get(path), realPath: String },
  )
  return typeof client === 'string' ? client : client.properties['sasl.password']
}

test('a variable has the value of the provider link', () => {
  assert.equal(resolve('${link:/link:password}'), 'of the source')
  const environment = {
    'config.providers.link.class': ENVIRONMENT,
    'config.providers.link.param.allowlist.pattern': 'PASS.*',
  }
  assert.equal(resolve('${link:PASSWORD}', environment), 'secret')
})

test("a link reaches none of the node's other secrets", () => {
  const both = '${link:/link:password}${dir:/node:password}'
  assert.equal(resolve(both), 'of the source\n${dir:/node:password}')
  const wider = { 'config.providers.link.param.allowed.paths': '${link:/link:password},/node' }
  assert.match(resolve('${link:/node:password}', {}, wider) ?? '', /no value for sasl\.password/)
})

test('the provider must be enabled and limited', () => {
  const problem = (ofNode: object): string => resolve('${link:/node:password}', ofNode) ?? ''
  assert.match(problem({ 'config.providers': 'dir' }), /no config provider with the name link/)
  assert.match(problem({ 'config.providers.link.param.allowed.paths': '' }), /lacks .*\.paths/)
  assert.match(problem({ 'config.providers.link.class': ENVIRONMENT }), /lacks .*\.pattern/)
})
