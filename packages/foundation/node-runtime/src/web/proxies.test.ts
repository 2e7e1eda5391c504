import assert from 'node:assert/strict'
import { test } from 'node:test'
import { chooseProxy } from './proxies.ts'

const choose = (url: string, env = {}, setting?: string | false): string | undefined =>
  chooseProxy(new URL(url), setting, {
    HTTP_PROXY: 'plain:1',
    HTTPS_PROXY: 'http://secure:2',
    ...env,
  })?.host

test('a setting comes before the variables, and each scheme has its own', () => {
  assert.equal(choose('http://a'), 'plain:1')
  assert.equal(choose('https://a'), 'secure:2')
  assert.equal(choose('https://a', { https_proxy: 'lower' }), 'lower')
  assert.equal(choose('https://a', { HTTPS_PROXY: '' }), undefined)
  assert.equal(choose('http://a', {}, false), undefined)
  assert.equal(choose('http://localhost', { NO_PROXY: '*' }, 'http://own'), 'own')
})

test('the variables do not apply to loopback', () => {
  for (const host of ['localhost', '127.0.0.2', '[::1]', '0.0.0.0', '[::]'])
    assert.equal(choose(`http://${host}:8081`), undefined, host)
})

test('NO_PROXY has domains, addresses, ranges and ports', () => {
  for (const [entry, direct, proxied] of [
    ['Example.com', 'example.com', 'badexample.com'],
    ['example.com', 'a.b.example.com', 'example.com.org'],
    ['.svc', 'a.svc', 'asvc'],
    ['*.svc', 'a.svc', 'asvc'],
    ['a:80', 'a', 'a:81'],
    ['10.0.0.1', '10.0.0.1', '10.0.0.0'],
    ['10.0.0.0/8', '10.9.9.9', '11.0.0.1'],
    ['fd00::/8', '[fd12::1]', '[fe00::1]'],
    ['fd00::1', '[fd00::1]', '[fd00::2]'],
    ['[fd00::1]:81', '[fd00::1]:81', '[fd00::1]'],
  ]) {
    const env = { NO_PROXY: `other, 1.0.0.0/99,,${entry}` }
    assert.equal(choose(`http://${direct}`, env), undefined, entry)
    assert.equal(choose(`http://${proxied}`, env), 'plain:1', entry)
  }
  assert.equal(choose('http://10.0.0.1', { no_proxy: '*' }), undefined)
})

test('an invalid proxy is an error that names the variable, and not the password', () => {
  for (const HTTP_PROXY of ['socks5://u:hidden@p/', 'http://u:hidden%@p', 'u:1/hidden@p:1'])
    assert.throws(() => choose('http://a', { HTTP_PROXY }), /^TypeError: HTTP_PROXY (?!.*hidden)/)
})
