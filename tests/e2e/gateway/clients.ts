import assert from 'node:assert/strict'
import { GatewayClient } from '../../../packages/services/gateway/test/running-gateway.ts'
import { run, start } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'
import { launchBrowser } from '../console-page/console-user.ts'
import { allow, startSite } from './site.ts'
import type { Site } from './site.ts'

const basic = (user: string): string => `Basic ${btoa(`${user}:secret`)}`
const visit = ({ url }: Site, user: string): GatewayClient =>
  new GatewayClient(url, { authorization: basic(user) })

export const gatewayClients: Suite = {
  name: 'gateway-clients',
  title:
    "curl, Node's EventSource and WebSocket and Chromium at the gateway, with SASL, ACLs, quotas and a kill",
  ownNode: true,
  async run({ target, log }) {
    await using site = await startSite(target, ['alice', 'bob', 'carol'])
    const topics = ['curl', 'node', 'page', 'revoked', 'limited']
    ;(
      await site.admin.createTopics(
        [...topics, 'secrets'].map((name) => ({ name, partitions: name === 'node' ? 3 : 1 })),
      )
    ).all()
    const acls = topics.flatMap((topic) => [
      allow('alice', 'READ', topic),
      allow('alice', 'WRITE', topic),
    ])
    await site.admin.createAcls([
      ...acls,
      allow('bob', 'READ', 'revoked'),
      allow('carol', 'READ', 'revoked'),
    ])
    await site.admin.alterClientQuotas([
      {
        entity: { user: 'dave' },
        ops: { consumer_byte_rate: 200_000, producer_byte_rate: 200_000 },
      },
    ])
    await site.admin.createAcls([
      allow('dave', 'READ', 'limited'),
      allow('dave', 'WRITE', 'limited'),
    ])
    await eventually(
      'the ACLs apply',
      async () =>
        void assert.match(
          await visit(site, 'carol').send('/tickets', { read: ['revoked'] }),
          /^200/,
        ),
    )
    for (const part of [withCurl, withChromium, withExpiringCredentials, withQuotas, withNode])
      await part(site, log).catch((error: Error) => log.check(part.name, false, error.stack))
  },
}

async function withCurl({ url }: Site, log: Transcript): Promise<void> {
  const curl = async (user: string, path: string, ...args: string[]): Promise<string> => {
    const { stdout } = await run('curl', ['-sN', '-u', user, url + path, ...args], {
      stopAt: /"offset":1,.*\n\n/,
      timeoutMs: 30_000,
    })
    return await log.step(`curl -u ${user} ${path}`, () => stdout)
  }
  const records = JSON.stringify(['tea', 'milk'].map((value) => ({ value, timestamp: 1000 })))
  assert.match(await curl('alice:secret', '/topics/curl/records', '-d', records), /"offset":1/)
  assert.match(
    await curl('alice:secret', '/topics/curl/partitions/0/events', '-H', 'Last-Event-ID: 0'),
    /^(?![^]*tea)[^]*id: 1\n.*milk/,
  )
  assert.match(await curl('alice:wrong', '/topics/curl/events'), /401/)
  assert.match(await curl('alice:secret', '/topics/secrets/events'), /403/)
  assert.match(await curl('bob:secret', '/topics/revoked/records', '-d', records), /403/)
}

/** The page is on another origin. It reads by EventSource what it writes by WebSocket and POST. */
async function withChromium({ url, pageUrl }: Site, log: Transcript): Promise<void> {
  await using browser = await launchBrowser()
  const page = await browser.newPage()
  const script = `(async () => {
    const request = { method: 'POST', headers: { authorization: '${basic('alice')}' }, body: '{"read":["page"],"write":["page"]}' }
    const { ticket } = await (await fetch('${url}/tickets', request)).json()
    const events = new EventSource('${url}/topics/page/partitions/0/events?ticket=' + ticket)
    await new Promise((resolve) => events.addEventListener('ready', resolve))
    const seen = []
    const done = new Promise((resolve) => (events.onmessage = (event) => seen.push(event.lastEventId + ' ' + JSON.parse(event.data).value) === 2 && resolve()))
    const socket = new WebSocket('${url}/ws?ticket=' + ticket)
    socket.onopen = () => socket.send('{"type":"produce","id":1,"topic":"page","value":"by socket"}')
    const response = await new Promise((resolve) => (socket.onmessage = ({ data }) => resolve(data)))
    await fetch('${url}/topics/page/records?ticket=' + ticket, { method: 'POST', body: '{"value":"by post"}' })
    await done
    return [ticket, response, ...seen]
  })()`
  await page.goto(pageUrl)
  const [ticket, ...seen] = await page.evaluate<string[]>(script)
  log.equal('Chromium', seen, [
    '{"type":"produced","id":1,"partition":0,"offset":0}',
    '0 by socket',
    '1 by post',
  ])

  await page.goto(pageUrl.replace('localhost', '127.0.0.1'))
  const attempts = `Promise.all([new EventSource('${url}/topics/page/events?ticket=${ticket}'), new WebSocket('${url}/ws?ticket=${ticket}')].map(
    (each) => new Promise((resolve) => (each.onopen = each.onerror = ({ type }) => resolve(type)))))`
  log.equal('a page of another site, even with the ticket', await page.evaluate(attempts), [
    'error',
    'error',
  ])
}

async function withExpiringCredentials(site: Site, log: Transcript): Promise<void> {
  using ofBob = await visit(site, 'bob').events('/topics/revoked/events')
  using ofCarol = await visit(site, 'carol').socket()
  using byToken = await new GatewayClient(site.url, {
    authorization: `Bearer ${site.token('alice', 10)}`,
  }).events('/topics/revoked/events')
  await visit(site, 'alice').send('/topics/revoked/records', { value: 'allowed' })
  for (const stream of [ofBob, byToken])
    assert.deepEqual(
      [(await stream.next()).type, (await stream.next()).data.value],
      ['ready', 'allowed'],
    )
  await site.admin.deleteAcls([allow('bob', 'READ', 'revoked')])
  await site.admin.alterUserScramCredentials([
    { user: 'carol', mechanism: 'SCRAM-SHA-512', delete: true },
  ])
  const ends = [
    (await ofBob.next()).data.error_code,
    await ofCarol.closed,
    (await byToken.next()).data.error_code,
  ]
  log.equal('a removed ACL, a removed user and an expired token', ends, [403, 4401, 401])
}

/** 1.4 MB at 200 kB/s take 7 s, less the burst of a second and the last part. */
async function withQuotas(site: Site, log: Transcript): Promise<void> {
  const dave = new GatewayClient(site.url, { authorization: `Bearer ${site.token('dave', 600)}` })
  const timed = async (name: string, work: () => Promise<unknown>): Promise<void> => {
    const startMs = performance.now()
    await work()
    const seconds = (performance.now() - startMs) / 1000
    log.note(`${name}: 1.4 MB with a quota of 200 kB/s took ${seconds.toFixed(1)} s`)
    log.check(`the quota of ${name}`, seconds > 5.2)
  }
  await timed('POST', async () => {
    for (let count = 0; count < 28; count++)
      assert.match(
        await dave.send('/topics/limited/records', { value: 'x'.repeat(50_000) }),
        /^200/,
      )
  })
  const read = async (): Promise<void> => {
    using stream = await dave.events('/topics/limited/partitions/0/events?after=20')
    while ((await stream.next()).id !== '27');
  }
  await timed('four streams', () => Promise.all([read(), read(), read(), read()]))
}

/** Node's EventSource connects again by itself. Its dispatcher adds the credentials. */
async function withNode(site: Site, log: Transcript): Promise<void> {
  const code = `
    await fetch('${site.url}')
    const own = globalThis[Symbol.for('undici.globalDispatcher.1')]
    const dispatch = (options, handler) => own.dispatch({ ...options, headers: { ...options.headers, authorization: '${basic('alice')}' } }, handler)
    const events = new EventSource('${site.url}/topics/node/events?from=earliest', { dispatcher: { dispatch } })
    events.onmessage = ({ data }) => console.log(JSON.parse(data).value)`
  const reader = start(process.execPath, [
    '--experimental-eventsource',
    '--input-type=module',
    '-e',
    `${code}; setInterval(() => {}, 1000)`,
  ])
  using _ending = { [Symbol.dispose]: () => void reader.kill('SIGKILL') }
  let output = ''
  reader.stdout.on('data', (chunk) => (output += chunk))
  const values: string[] = []
  for (let round = 0; round < 3; round++) {
    if (round > 0) await site.crash()
    using socket = await visit(site, 'alice').socket()
    for (let id = 0; id < 300; id++)
      socket.send({
        type: 'produce',
        id,
        topic: 'node',
        key: String(id),
        value: (values[values.length] = `${round}.${id}`),
      })
    for (let id = 0; id < 300; id++) assert.equal((await socket.next()).type, 'produced')
    await eventually(
      'EventSource has a record of this round',
      () => (output.includes(`\n${round}.`) ? undefined : output.slice(-200)),
      60_000,
    )
  }
  await eventually(
    'EventSource has all records',
    () => (output.split('\n').length > values.length ? undefined : output.slice(-200)),
    60_000,
  )
  log.equal('each record once, through two kills', output.trim().split('\n').sort(), values.sort())
}
