import assert from 'node:assert/strict'
import { test } from 'node:test'
import { planLookup } from './resolver-files.ts'
import type { ResolverFiles } from './resolver-files.ts'

const plan = (host: string, files: Partial<ResolverFiles> = {}): ReturnType<typeof planLookup> =>
  planLookup(host, 'own.example.org', {
    hosts: '127.0.0.1 localhost\n::1\tlocalhost ip6\n10.0.0.1 One one.test # two\n',
    resolvConf: 'nameserver 10.0.0.53\n',
    nsswitchConf: 'passwd: files\nhosts: files dns\n',
    ...files,
  })

const namesOf = (host: string, resolvConf: string): unknown => {
  const planned = plan(host, { resolvConf: `nameserver 10.0.0.53\n${resolvConf}` })
  return planned !== undefined && 'names' in planned ? planned.names : planned
}

test('the hosts file comes first, with all addresses of a name or an alias in any case', () => {
  assert.deepEqual(plan('localhost'), { addresses: ['127.0.0.1', '::1'] })
  assert.deepEqual(plan('ONE.test'), { addresses: ['10.0.0.1'] })
  assert.deepEqual(namesOf('two', ''), ['two.example.org', 'two'])
})

test('search domains apply as in resolv.conf(5)', () => {
  assert.deepEqual(namesOf('k', 'search a b'), ['k.a', 'k.b', 'k'])
  assert.deepEqual(namesOf('k.x', 'search a b\ndomain c'), ['k.x', 'k.x.c'])
  assert.deepEqual(namesOf('k.x', 'search a\noptions ndots:5'), ['k.x.a', 'k.x'])
  assert.deepEqual(namesOf('k.', 'search a'), ['k.'])
  assert.deepEqual(namesOf('k', 'search .'), ['k'])
})

test('the first three servers are asked, for as long as the options say', () => {
  const servers = ['10.0.0.1', 'fd00::2', '10.0.0.3']
  const lines = [...servers, '10.0.0.4'].map((server) => `nameserver ${server}`)
  const resolvConf = ['; old', ...lines, 'options timeout:1 attempts:3 edns0'].join('\n')
  assert.deepEqual(plan('k.', { resolvConf, nsswitchConf: '' }), {
    names: ['k.'],
    servers,
    timeoutMs: 3000,
    hasOtherSources: false,
  })
})

test('the system resolves what it may know better', () => {
  const ubuntu = { nsswitchConf: 'hosts: files mdns4_minimal [NOTFOUND=return] dns' }
  const fedora = { nsswitchConf: 'hosts: files myhostname resolve [!UNAVAIL=return] dns' }
  const forSystem: [string, Partial<ResolverFiles>][] = [
    ['one', { nsswitchConf: 'hosts: dns files' }],
    ['k', { nsswitchConf: 'hosts: files ldap dns' }],
    ['k', { nsswitchConf: 'hosts: files' }],
    ['k', { resolvConf: '' }],
    ['k', { resolvConf: 'nameserver 10.0.0.53\noptions use-vc' }],
    ['k', fedora],
    ['printer.local', ubuntu],
    ['own.example.org', ubuntu],
    ['k.localhost', {}],
    ['127.1', {}],
    ['bücher.test', {}],
  ]
  for (const [host, files] of forSystem)
    assert.equal(plan(host, files), undefined, JSON.stringify([host, files]))
  assert.notEqual(plan('k', { ...fedora, resolvConf: 'nameserver 127.0.0.53' }), undefined)
  assert.notEqual(plan('k.ns.svc.cluster.local', ubuntu), undefined)
})
