import { Kafka } from '@samsa/client'
import { run } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'
import { BrokerNode, freePort } from '../../harness/nodes.ts'
import type { Suite, SuiteContext, Transcript } from '../../harness/suite.ts'
import { ToolHost } from '../../harness/tool-host.ts'
import { clients, commandConfig } from './clients.ts'
import type { Attempt, Client } from './clients.ts'
import { tokenOfAlice } from './identity-provider.ts'
import { MECHANISMS, nodeSettings, openSite, SCRAM_USERS, SECURITY } from './site.ts'

/** Sessions of this mechanism last 4 s, and its clients write for 6 s. */
const SHORT_LIVED = 'SCRAM-SHA-256'

export const saslClients: Suite = {
  name: 'sasl-clients',
  title:
    'every client logs in with every mechanism that it has, over TLS, with a real KDC and a real identity provider',
  ownNode: true,
  async run(context) {
    const { node } = context
    using site = await openSite(node.dir)
    const [address, http] = [`localhost:${await freePort()}`, `127.0.0.1:${await freePort()}`]
    const listeners = `PLAINTEXT://${node.bootstrap},CONTROLLER://${node.controllerAddress},SECURE://${address}`
    node.configure({
      ...nodeSettings(site, ['secure']),
      listeners: listeners.replace('localhost', '127.0.0.1'),
      'advertised.listeners': listeners,
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SECURE:SASL_SSL',
      'listener.name.secure.scram-sha-256.connections.max.reauth.ms': '4000',
      'http.listener': http,
    })
    await node.format(['--standalone', ...SCRAM_USERS])
    await node.start()
    await using kafka = new Kafka({ bootstrapServers: node.bootstrap })
    await kafka.producer().send({ topic: 'logins', value: 'first' })
    // A JVM of its own, which reads the environment of the site.
    const tools = new ToolHost()
    try {
      const token = await tokenOfAlice(site.providerUrl)
      const attempt: Attempt = {
        site,
        tools,
        address,
        mechanism: 'PLAIN',
        password: 'secret',
        token,
        records: 1,
      }
      await everyMechanism(context, attempt, http)
      await otherCredentials(context.log, attempt)
      await ourTools(context.log, attempt)
    } finally {
      await tools.close()
    }
  },
}

async function expect(
  log: Transcript,
  name: string,
  client: Client,
  attempt: Attempt,
  expected: 'written' | 'rejected',
): Promise<void> {
  const failure = await client.produce(attempt).then(() => undefined, String)
  const outcome = await log.step(name, () => (failure === undefined ? 'written' : 'rejected'))
  log.check(`${name} is ${expected}`, outcome === expected, failure?.slice(-1500))
}

async function everyMechanism(
  { log, target }: SuiteContext,
  base: Attempt,
  http: string,
): Promise<void> {
  const reauthentications = async (): Promise<string | undefined> =>
    target === 'samsa'
      ? /successful_reauthentication_total\{.*/.exec(
          await (await fetch(`http://${http}/metrics`)).text(),
        )?.[0]
      : undefined
  const wrong = { password: 'wrong', token: `${base.token.slice(0, -10)}AAAAAAAAAA` }
  for (const [name, client] of Object.entries<Client>(clients)) {
    const before = await reauthentications()
    for (const mechanism of client.mechanisms) {
      await expect(
        log,
        `${name}, ${mechanism}`,
        client,
        { ...base, mechanism, records: mechanism === SHORT_LIVED ? 30 : 1 },
        'written',
      )
      await expect(
        log,
        `${name}, ${mechanism}, wrong credentials`,
        client,
        { ...base, mechanism, ...wrong },
        'rejected',
      )
    }
    if (target === 'samsa' && client.mechanisms.includes(SHORT_LIVED))
      log.check(`${name} re-authenticates`, before !== (await reauthentications()))
  }
}

async function otherCredentials(log: Transcript, base: Attempt): Promise<void> {
  const assertion = {
    'sasl.jaas.config': `${SECURITY}.oauthbearer.OAuthBearerLoginModule required;`,
    'sasl.oauthbearer.assertion.algorithm': 'ES256',
    'sasl.oauthbearer.assertion.private.key.file': `${base.site.dir}/signer.pem`,
    'sasl.oauthbearer.assertion.claim.iss': 'signer',
    'sasl.oauthbearer.assertion.claim.sub': 'signer',
    'sasl.oauthbearer.assertion.claim.aud': base.site.providerUrl,
    'sasl.oauthbearer.assertion.claim.jti.include': 'true',
  }
  const cache = {
    'sasl.jaas.config':
      'com.sun.security.auth.module.Krb5LoginModule required useTicketCache=true;',
  }
  for (const name of ['Java', '@samsa/client'] as const) {
    await expect(
      log,
      `${name}, a signed assertion`,
      clients[name],
      { ...base, mechanism: 'OAUTHBEARER', properties: assertion },
      'written',
    )
    await expect(
      log,
      `${name}, the ticket of kinit`,
      clients[name],
      { ...base, mechanism: 'GSSAPI', properties: cache },
      'written',
    )
  }
}

/**
 * Our tools read the files of Java's clients, and the two tools for delegation tokens print the
 * same.
 */
async function ourTools(log: Transcript, base: Attempt): Promise<void> {
  const where = (attempt = base): string[] => [
    '--bootstrap-server',
    base.address,
    '--command-config',
    commandConfig(attempt),
  ]
  const ours = async (tool: string, args: readonly string[], attempt = base): Promise<string> => {
    const [program = '', ...rest] = BrokerNode.samsa(['tool', tool, ...where(attempt), ...args])
    const { stdout, stderr } = await run(program, rest, {
      timeoutMs: 300_000,
      env: { ...process.env, TZ: 'UTC' },
    })
    return stdout + stderr
  }
  for (const mechanism of MECHANISMS)
    log.equal(
      `kafka-topics, ${mechanism}`,
      await ours('kafka-topics', ['--list'], { ...base, mechanism }),
      'logins\n',
    )
  const hosts = {
    Java: async (args: readonly string[]) =>
      (await base.tools.run('DelegationTokenCommand', [...where(), ...args], '', 300_000)).stdout,
    '@samsa/client': (args: readonly string[]) => ours('kafka-delegation-tokens', args),
  }
  const transcripts: string[] = []
  for (const name of ['Java', '@samsa/client'] as const) {
    const tool = hosts[name]
    let printed = await tool([
      '--create',
      '--max-life-time-period',
      '-1',
      '--renewer-principal',
      'User:bob',
    ])
    const [, id = 'no id', hmac = 'no HMAC'] = /^(\S{22}) +(\S{88}) /m.exec(printed) ?? []
    const describe = ['--describe', '--owner-principal', 'User:alice']
    const known = (isKnown: boolean): Promise<void> =>
      eventually(
        'the broker has the change',
        async () => ((await hosts.Java(describe)).includes(id) === isKnown ? undefined : printed),
        30_000,
      )
    const jaas = `${SECURITY}.scram.ScramLoginModule required username="${id}" password="${hmac}" tokenauth=true;`
    const withToken: Attempt = {
      ...base,
      mechanism: 'SCRAM-SHA-512',
      properties: { 'sasl.jaas.config': jaas },
    }
    await known(true)
    await expect(log, `${name}, a delegation token`, clients[name], withToken, 'written')
    const changes = [
      ['--renew', '--renew-time-period'],
      ['--expire', '--expiry-time-period'],
    ].map((args) => [...args, '-1', '--hmac', hmac])
    for (const args of [describe, ['--describe'], ...changes]) printed += await tool(args)
    await known(false)
    await expect(log, `${name}, a removed delegation token`, clients[name], withToken, 'rejected')
    const text = printed
      .replaceAll(id, 'ID')
      .replaceAll(hmac, 'HMAC')
      .replaceAll(/\d{4}-[\d-]+T[\d:]+/g, 'DATE')
    transcripts.push(await log.step(`${name}, the tool for delegation tokens`, () => text))
  }
  log.equal('both tools for delegation tokens print the same', transcripts[1], transcripts[0])
}
