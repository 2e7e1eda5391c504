import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka } from '@samsa/client'
import type { Admin } from '@samsa/client'
import { fileConnectorJars, repositoryDir } from '../harness/artifacts.ts'
import { ConnectWorker } from '../harness/connect-worker.ts'
import { eventually } from '../harness/eventually.ts'
import { readBlocks, GuideShell } from '../harness/guide.ts'
import { BrokerNode, freePort } from '../harness/nodes.ts'
import type { Target } from '../harness/nodes.ts'
import { SamsaProcess } from '../harness/samsa-process.ts'
import type { Suite, Transcript } from '../harness/suite.ts'

const PAGE = 'operate/as-code.md'
const page = (): string => readFileSync(join(repositoryDir, 'docs', PAGE), 'utf8')

interface Scene {
  readonly log: Transcript
  readonly shell: GuideShell
  readonly admin: Admin
  readonly bootstrap: string
  readonly saslAddress: string
  /** Records the output and the exit code for the comparison, and checks them. */
  readonly expect: (command: string, code: number, pattern: RegExp) => Promise<string>
  readonly write: (name: string, text: string) => void
}

/** Only Samsa's worker warns of the key `db.password`, which the connector does not have. */
const NO_CHANGES = /^(bills: 1 warning|The cluster matches .*)\.$/m

export const asCode: Suite = {
  name: 'as-code',
  title: 'samsa resources: the guide, mistakes, owners, kills and runs at once',
  ownNode: true,
  async run({ target, log, nightly }) {
    const saslAddress = `127.0.0.1:${await freePort()}`
    const node = await startBroker(target, saslAddress)
    await using stack = new AsyncDisposableStack()
    stack.defer(() => node.kill().then(() => node.remove()))
    const { bootstrap } = node
    const registryPort = await freePort()
    await stack
      .use(new SamsaProcess())
      .start(['registry', 'start', '-b', bootstrap, '-p', `${registryPort}`], /http:/)
    const worker = stack.use(
      await ConnectWorker.start(target, bootstrap, { jars: [await fileConnectorJars()] }),
    )
    const shell = stack.use(new GuideShell(log))
    await shell.run(
      `export SAMSA_BOOTSTRAP_SERVERS=${bootstrap} CONNECT_URL=${worker.url} SCHEMA_REGISTRY_URL=http://127.0.0.1:${registryPort}`,
    )
    const expect: Scene['expect'] = (command, code, pattern) =>
      log.step(command, async () => {
        const outcome = await shell.attempt(command)
        log.check(
          `${command} ends with ${code} and prints ${pattern}`,
          outcome.code === code && pattern.test(outcome.stdout),
          outcome.stdout,
        )
        return outcome.stdout
      })
    const write: Scene['write'] = (name, text) => writeFileSync(join(shell.dir, name), text)
    const admin = stack.use(new Kafka({ bootstrapServers: bootstrap })).admin()
    const scene = { log, shell, admin, bootstrap, saslAddress, expect, write }
    await guide(scene)
    await mistakes(scene)
    await importsAndSecrets(scene)
    await killsAndRaces(scene, nightly ? 10 : 1)
    await removal(scene)
  },
}

async function startBroker(target: Target, saslAddress: string): Promise<BrokerNode> {
  const node = await BrokerNode.prepare(target, { cheapJvm: true })
  const listeners = `PLAINTEXT://${node.bootstrap},CONTROLLER://${node.controllerAddress},SASL://${saslAddress}`
  node.configure({
    listeners,
    'advertised.listeners': listeners,
    'listener.security.protocol.map':
      'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    'listener.name.sasl.scram-sha-512.sasl.jaas.config':
      'org.apache.kafka.common.security.scram.ScramLoginModule required;',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  })
  await node.format()
  await node.start()
  return node
}

async function guide({ log, shell, expect, write, saslAddress }: Scene): Promise<void> {
  write('samsa.yaml', /^```yaml\n([^]*?)^```/m.exec(page())?.[1] ?? '')
  const printed = await shell.run(
    ...['Plan and apply', 'Drift'].flatMap((heading) => readBlocks(PAGE, heading)),
  )
  for (const [, sample = ''] of page().matchAll(/^```text\n([^]*?)^```/gm))
    log.check('the output of the guide', printed.includes(sample), printed)
  log.check('no password is printed', !printed.includes('first-secret'))
  await expect('samsa resources apply', 0, /retention.ms: 1000 -> 604800000[^]*keep topic/)
  await expect(
    `sed -i 's/^  compression.type: zstd/&\\n  segment.ms: null/' samsa.yaml; samsa resources apply`,
    0,
    /segment.ms: 60000 -> \(not set\)/,
  )
  await expect('samsa resources diff', 0, /matches/)
  await shell.run(...readBlocks(PAGE, 'Import'))

  const authenticate = (password: string): string => {
    const module = `org.apache.kafka.common.security.scram.ScramLoginModule required username="billing" password="${password}";`
    write(
      'billing.properties',
      `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=${module}`,
    )
    return `samsa topics list -b ${saslAddress} --command-config billing.properties`
  }
  log.check(
    'the user sees its topics',
    /shop.orders/.test(await shell.run(authenticate('first-secret'))),
  )
  await expect(
    'export BILLING_PASSWORD=second-secret; samsa resources apply',
    0,
    /^~ change user billing \(SCRAM-SHA-512\)\n +password: \[hidden\]/,
  )
  await shell.rejects(authenticate('first-secret'), /Authentication failed/)
  await shell.rejects(
    authenticate('second-secret').replace('topics list', 'apply'),
    /Not authorized to access topics: \[_samsa_resources\]/,
  )
}

async function mistakes({ expect, write }: Scene): Promise<void> {
  write('other.avsc', '{"type":"record","name":"Order","fields":[{"name":"number","type":"long"}]}')
  write(
    'rejected.yaml',
    `owner: shop
topics:
  fine:
  shop.orders: { partitions: 2 }
  typo: { configs: { retension.ms: 1 } }
  wide: { replicationFactor: 4 }
  no spaces:
schemas: { shop.orders-value: other.avsc }
quotas: [{ ip: 127.0.0.2, producer_byte_rate: 1 }]
connectors: { lost: { config: { connector.class: FileStreamSource } } }`,
  )
  const places = [4, 5, 6, 7, 8, 9, 10].map((line) => `rejected.yaml:${line}\\)`).join('[^]*')
  await expect(
    'samsa resources apply rejected.yaml',
    1,
    new RegExp(`${places}[^]*Nothing was changed`),
  )
  await expect('samsa resources apply rejected.yaml --json 2>/dev/null', 1, /^\{.*"problems":\[\{/)
  await expect('samsa resources diff', 0, /matches/)
  write('rival.yaml', 'owner: rival\ntopics: { shop.orders: }')
  await expect('samsa resources apply rival.yaml', 1, /It belongs to shop/)
  await expect(
    'samsa resources apply rival.yaml --take-over >/dev/null; samsa resources diff',
    3,
    /It belongs to rival/,
  )
  await expect('samsa resources apply --take-over', 0, /shop.orders/)
}

async function importsAndSecrets({ log, shell, expect, write }: Scene): Promise<void> {
  await shell.run('mkdir common; echo sesame > secret')
  write('common/money.proto', 'syntax = "proto3";\nmessage Money { int64 cents = 1; }')
  write(
    'bill.proto',
    'syntax = "proto3";\nimport "common/money.proto";\nmessage Bill { Money total = 1; }',
  )
  write(
    'bills.yaml',
    `owner: bills
schemas: { bills-value: bill.proto, money: common/money.proto }
configs:
  cluster: { log.retention.bytes: 9223372036854775807, log.cleaner.min.cleanable.ratio: 0.40 }
  brokers: { 1: { log.cleaner.threads: 2 } }
  clientMetrics: { bills: { interval.ms: 60000 } }
acls: [{ principal: bills, allow: [describe, DescribeConfigs], cluster: true }, { principal: bills, allow: read, topic: 'a*', patternType: literal }]
quotas: [{ user: <default>, clientId: bills, request_percentage: 12.5 }]
connectors:
  bills: { state: paused, config: { connector.class: FileStreamSink, topics: shop.orders, file: /dev/null, db.password: { file: secret } } }`,
  )
  await expect(
    'samsa resources apply bills.yaml --max-wait 0',
    0,
    /create schema money[^]*create schema bills-value[^]*db.password: \[hidden\]/,
  )
  await expect('samsa resources diff bills.yaml', 0, NO_CHANGES)
  await shell.run(
    `sed -i 's/cents = 1;/& string currency = 2;/' common/money.proto; sed -i 's/paused/running/' bills.yaml`,
  )
  await expect(
    'samsa resources apply bills.yaml --max-wait 0',
    0,
    /change schema money[^]*\+ +string currency[^]*change schema bills-value[^]*PAUSED -> RUNNING/,
  )
  await expect(
    'samsa resources export copy/all.yaml --owner bills; cat copy/all.yaml',
    0,
    /env: BILLS_DB_PASSWORD/,
  )
  log.check(
    'the import has no secret and nothing of shop',
    !/sesame|shop-archive/.test(await shell.run('cat copy/all.yaml')),
  )
  await expect('BILLS_DB_PASSWORD=sesame samsa resources diff copy/all.yaml', 0, NO_CHANGES)
  await expect(
    'echo owner: bills > bills.yaml; samsa resources apply bills.yaml --delete-data',
    0,
    /delete schema bills-value\n- delete schema money/,
  )
}

async function killsAndRaces(
  { log, shell, admin, bootstrap, write }: Scene,
  rounds: number,
): Promise<void> {
  const count = 150
  const names = Array.from({ length: count }, (_, at) => `many-${at}`)
  const existing = async (): Promise<number> =>
    (await admin.listTopics()).filter(({ name }) => name.startsWith('many-')).length
  const full = `owner: many\ntopics: { ${names.map((name) => `${name}: `).join(', ')} }\nacls: [{ principal: many, role: writer, topic: [${names.join()}] }]`
  for (let round = 0; round < rounds; round++) {
    for (const [text, from, to] of [
      [full, 0, count],
      ['owner: many', count, 0],
    ] as const) {
      write('many.yaml', text)
      await using killed = new SamsaProcess()
      await killed.start(
        ['resources', 'apply', join(shell.dir, 'many.yaml'), '-b', bootstrap, '--delete-data'],
        /many: \d+ to/,
      )
      while ((await existing()) === from && !killed.output.includes('samsa: '));
      await killed.stop('SIGKILL')
      log.note(`killed at ${await existing()} topics on the way from ${from} to ${to}`)
      const both = await Promise.all(
        [1, 2].map(() => shell.run('samsa resources apply many.yaml --delete-data')),
      )
      log.equal(
        'one of two runs at once does the rest',
        both.map((output) => output.includes('Applied')).sort(),
        [false, true],
      )
      const counts = async (): Promise<string> =>
        `${await existing()} ${(await admin.describeAcls({ principal: 'User:many' })).length}`
      await eventually(
        'all topics and ACLs are applied',
        async () => ((await counts()) === `${to} ${2 * to}` ? undefined : await counts()),
        5000,
      )
    }
  }
}

async function removal({ log, admin, expect, write }: Scene): Promise<void> {
  await admin.createTopics([{ name: 'shop.legacy' }])
  write('samsa.yaml', 'owner: shop\ntopics: { shop.legacy: }')
  await expect(
    'samsa resources apply',
    0,
    /adopt topic shop.legacy[^]*delete connector[^]*delete user[^]*keep topic shop.orders/,
  )
  write('samsa.yaml', 'owner: shop')
  await expect(
    'samsa resources apply --delete-data | sort',
    0,
    /delete topic shop.orders[^]*release topic shop.legacy/,
  )
  const left = (await admin.listTopics())
    .map(({ name }) => name)
    .filter((name) => name.startsWith('shop'))
  log.equal(
    'only the adopted topic is left',
    [left, await admin.describeAcls(), await admin.describeClientQuotas()],
    [['shop.legacy'], [], []],
  )
}
