import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DynamicBrokerConfig } from '../broker/dynamic-broker-config.ts'
import { environmentProperties } from './environment.ts'
import { loadBrokerConfig } from './loading.ts'

const file = `
# a comment
node.id=1
process.roles=broker,controller
controller.quorum.bootstrap.servers=localhost:9093
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://:9092,\\
  CONTROLLER://:9093
num.partitions : 2
`

test('variables have the same names as in Kafka’s container image', () => {
  const environment = {
    SAMSA_NODE_ID: '3',
    SAMSA_A__B: 'x',
    SAMSA_C___D: 'y',
    SAMSA_HEAP_OPTS: '-Xmx1g',
    SAMSA_LOG_FORMAT: 'json',
    SAMSA_JAVA_DIR: 'plugins',
    SAMSA_SQL_URL: 'http://localhost:8088',
    PATH: '/bin',
  }
  assert.deepEqual(
    [...environmentProperties(environment)],
    [
      ['node.id', '3'],
      ['a_b', 'x'],
      ['c-d', 'y'],
    ],
  )
})

test('variables of Kafka’s container image are used, with lower precedence than Samsa’s', () => {
  const loaded = loadBrokerConfig({
    propertiesText: file,
    environment: {
      KAFKA_NUM_PARTITIONS: '5',
      SAMSA_NUM_PARTITIONS: '6',
      KAFKA_BROKER_RACK: 'r',
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:19092',
      KAFKA_HEAP_OPTS: '-Xmx1g',
      KAFKA_HOME: '/opt/kafka',
      KAFKA_BROKERS: 'kafka:9092',
      KAFKA_PORT: 'tcp://10.0.0.1:9092',
      KAFKA_NUM_PARTITION: '3',
    },
  })
  assert.deepEqual(loaded.problems, [])
  assert.deepEqual(loaded.warnings, [
    'Unknown configuration num.partition is ignored; did you mean num.partitions?',
  ])
  assert.equal(loaded.config?.get('num.partitions'), 6)
  assert.equal(loaded.config?.get('broker.rack'), 'r')
  assert.equal(loaded.properties.get('listeners'), 'PLAINTEXT://0.0.0.0:19092,CONTROLLER://:9093')
})

test('overrides have precedence over the environment, and the environment over the file', () => {
  const loaded = loadBrokerConfig({
    propertiesText: file,
    environment: { SAMSA_NUM_PARTITIONS: '5', SAMSA_BROKER_RACK: 'r' },
    overrides: ['broker.rack=s=t'],
  })
  assert.deepEqual(loaded.problems, [])
  assert.equal(loaded.config?.get('num.partitions'), 5)
  assert.equal(loaded.config?.get('broker.rack'), 's=t')
  assert.equal(loaded.config?.listeners.length, 2)
})

test('broker.id still sets the node id, with a warning', () => {
  const loaded = loadBrokerConfig({ propertiesText: file.replace('node.id', 'broker.id') })
  assert.equal(loaded.config?.nodeId, 1)
  assert.deepEqual(loaded.warnings, ['broker.id is deprecated: use node.id'])
})

test('unknown keys cause a warning with the most similar key', () => {
  const overrides = [
    'num.partition=3',
    'segment.bytes=2000000',
    'completely.different=1',
    'listener.name.plaintext.plain.sasl.jaas.config=x',
    'config.providers.a.class=b',
  ]
  const loaded = loadBrokerConfig({ propertiesText: file, overrides })
  assert.deepEqual(loaded.warnings, [
    'Unknown configuration num.partition is ignored; did you mean num.partitions?',
    'Unknown configuration segment.bytes is ignored: it is a key of topics; for all topics use log.segment.bytes',
    'Unknown configuration completely.different is ignored',
  ])
  assert.notEqual(loaded.config, undefined)
})

test('all invalid values are reported, with the allowed values', () => {
  const loaded = loadBrokerConfig({
    propertiesText: file,
    overrides: ['num.partitions=many', 'compression.type=lzo', 'nonsense'],
  })
  assert.equal(loaded.config, undefined)
  assert.deepEqual(loaded.problems, [
    '--override must have the form key=value: nonsense',
    'Invalid value many for configuration num.partitions: Not a number of type INT',
    'Invalid value lzo for configuration compression.type: String must be one of: uncompressed, zstd, lz4, snappy, gzip, producer',
  ])
})

test('keys without an effect are reported', () => {
  const loaded = loadBrokerConfig({
    propertiesText: file,
    overrides: ['background.threads=4', 'ssl.keystore.location=/k'],
  })
  assert.deepEqual(loaded.notes, [
    'background.threads is accepted but has no effect yet (Samsa runs on one event loop)',
  ])
})

test('a file of secrets that cannot be read is an error', () => {
  const overrides = [
    'config.providers=file',
    'config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider',
    'delegation.token.secret.key=${file:/etc/missing:key}',
  ]
  const { problems } = loadBrokerConfig({
    propertiesText: file,
    overrides,
    readFile: () => undefined,
  })
  assert.deepEqual(problems, ['Could not read properties from file /etc/missing'])
})

test('values may refer to variables, files and directories', () => {
  const provider = 'org.apache.kafka.common.config.provider.'
  const overrides = [
    'config.providers=env,file,dir',
    `config.providers.env.class=${provider}EnvVarConfigProvider`,
    'config.providers.env.param.allowlist.pattern=RACK.*',
    `config.providers.file.class=${provider}FileConfigProvider`,
    `config.providers.dir.class=${provider}DirectoryConfigProvider`,
    'broker.rack=${env:RACK}-${env:SECRET}',
    'ssl.key.password=${file:/etc/secrets.properties:key.password}',
    'ssl.keystore.password=${dir:/run/secrets:store}',
  ]
  const files = new Map([
    ['/etc/secrets.properties', 'key.password=one'],
    ['/run/secrets/store', 'two'],
  ])
  const loaded = loadBrokerConfig({
    propertiesText: file,
    overrides,
    environment: { RACK: 'r1', SECRET: 's' },
    readFile: (path) => files.get(path),
  })
  assert.deepEqual(loaded.problems, [])
  assert.equal(loaded.config?.get('broker.rack'), 'r1-${env:SECRET}')
  assert.equal(loaded.config?.get('ssl.key.password'), 'one')
  assert.equal(loaded.config?.get('ssl.keystore.password'), 'two')
})

const withProvider = [
  'process.roles=controller',
  'node.id=1',
  'listeners=CONTROLLER://:9093',
  'controller.listener.names=CONTROLLER',
  'controller.quorum.voters=1@localhost:9093',
  'config.providers=env',
  'config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider',
]

test('errors and warnings show neither provided values nor lines of a key', () => {
  const propertiesText = [
    ...withProvider,
    'num.partitions=${env:SECRET}',
    'MIGHAgEAMBMGByqGSM49AgEGCCqGSM49hunter2',
  ].join('\n')
  const { problems, warnings } = loadBrokerConfig({
    propertiesText,
    environment: { SECRET: 'hunter2' },
  })
  assert.match(problems.join(), /^Invalid value \$\{env:SECRET\} for configuration num.partitions/)
  assert.match(warnings.join(), /line of a PEM value/)
  assert.doesNotMatch([...problems, ...warnings].join(), /hunter2/)
})

test('variables in dynamic values are resolved only for secrets', () => {
  const { config } = loadBrokerConfig({ propertiesText: withProvider.join('\n') })
  const dynamic = new DynamicBrokerConfig(config ?? assert.fail(), {
    environment: { SECRET: 'hunter2' },
  })
  const keys = ['ssl.keystore.password', 'ssl.keystore.location'] as const
  dynamic.setBrokerConfigs(
    new Map(keys.map((key) => [`listener.name.controller.${key}`, '${env:SECRET}'])),
  )
  assert.deepEqual(
    keys.map((key) => dynamic.current.listenerGet('CONTROLLER', key)),
    ['hunter2', '${env:SECRET}'],
  )
})

for (const [provider, variable, content] of [
  ['File', '${p:/secrets:password}', 'password=hunter2'],
  ['Directory', '${p:/run:password}', 'hunter2'],
] as const) {
  test(`a dynamic secret that a ${provider}ConfigProvider cannot read is rejected, and a stored one is never its own text`, () => {
    const overrides = [
      'config.providers=p',
      `config.providers.p.class=org.apache.kafka.common.config.provider.${provider}ConfigProvider`,
    ]
    const { config } = loadBrokerConfig({ propertiesText: file, overrides })
    let isReadable = false
    const dynamic = new DynamicBrokerConfig(config ?? assert.fail(), {
      readFile: () => (isReadable ? content : undefined),
    })
    const key = 'listener.name.controller.ssl.keystore.password'
    const stored = new Map([
      [key, variable],
      ['message.max.bytes', '77'],
    ])
    const inEffect = (): unknown[] => [
      dynamic.current.properties.get(key),
      dynamic.current.get('message.max.bytes'),
    ]
    const problem =
      /has no value for a variable .*: \[listener.name.controller.ssl.keystore.password\]$/

    assert.match(dynamic.validate(stored, true)?.errorMessage ?? '', problem)
    assert.match(dynamic.setBrokerConfigs(stored).join(), problem)
    assert.deepEqual(inEffect(), [undefined, 77])
    assert.equal(dynamic.validate(new Map([['log.roll.ms', '5']]), false), undefined)

    isReadable = true
    assert.equal(dynamic.validate(stored, true), undefined)
    assert.deepEqual(dynamic.setBrokerConfigs(stored), [])
    isReadable = false
    assert.match(dynamic.setDefaultConfigs(new Map()).join(), problem)
    assert.deepEqual(inEffect(), ['hunter2', 77])
  })
}

test("the container image's variables configure the authorizer", () => {
  const { properties, warnings } = loadBrokerConfig({
    propertiesText: withProvider.join('\n'),
    environment: { KAFKA_SUPER_USERS: 'User:a' },
  })
  assert.deepEqual([properties.get('super.users'), warnings], ['User:a', []])
})

test("allowlist.pattern has Java's syntax, and an invalid one is a problem", () => {
  const load = (pattern: string) =>
    loadBrokerConfig({
      propertiesText: file,
      environment: { RACK: 'r1' },
      overrides: [
        'config.providers=env',
        'config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider',
        `config.providers.env.param.allowlist.pattern=${pattern}`,
        'broker.rack=${env:RACK}',
      ],
    })
  assert.equal(load('(?i)rack').config?.get('broker.rack'), 'r1')
  assert.deepEqual(load('*').problems, [
    'Invalid value * for configuration config.providers.env.param.allowlist.pattern: Expected a regular expression',
  ])
})

const problemsOf = (...overrides: string[]): string =>
  loadBrokerConfig({ propertiesText: file, overrides }).problems.join()

test('a broker does not start with defaults that no topic may have', () => {
  const least = 'log.cleaner.min.compaction.lag.ms=5'
  assert.equal(problemsOf(least, 'log.cleaner.max.compaction.lag.ms=5'), '')
  assert.match(problemsOf(least, 'log.cleaner.max.compaction.lag.ms=4'), /min.*\(5\).*max.*\(4\)/)
  const controller = ['process.roles=controller', 'listeners=CONTROLLER://:9093']
  assert.equal(problemsOf(...controller, least, 'log.cleaner.max.compaction.lag.ms=4'), '')
  const retention = ['log.retention.hours=1', 'log.local.retention.ms=3600001']
  assert.equal(problemsOf(...retention), '')
  assert.match(
    problemsOf(...retention, 'remote.log.storage.system.enable=true'),
    /3600001 for configuration log.local.retention.ms/,
  )
})
