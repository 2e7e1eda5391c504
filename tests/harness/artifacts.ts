// What the suites need from outside, fetched once into a cache folder that git ignores.
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { createRequire } from 'node:module'
import { join, resolve } from 'node:path'
import { createNodeWorld } from '@samsa/node-runtime'
import { mustRun, run, sleep } from './children.ts'
import type { Outcome } from './children.ts'
import { givenJars, kafkaVersion, releaseCache } from './release.ts'

export const testsDir = resolve(import.meta.dirname, '..')
/** The sources of programs that the suites compile or run with other people's software. */
export const programsDir = join(testsDir, 'harness/programs')
export const repositoryDir = resolve(testsDir, '..')
export const cacheDir = join(testsDir, '.cache')
mkdirSync(cacheDir, { recursive: true })

/** Waits until no other suite, in any process, fills this path of the cache. */
export const lockCached = async (path: string): Promise<Disposable> => {
  const { disk } = createNodeWorld()
  for (;;) {
    const lock = disk.lock(`${path}.lock`)
    if (lock) return { [Symbol.dispose]: () => lock.release() }
    await sleep(100)
  }
}

const olderThan = (file: string, source: string): boolean =>
  !existsSync(file) || statSync(file).mtimeMs < statSync(source).mtimeMs

/**
 * Fetches what a pom lists, in the release in use, unless the folder already holds a jar of that
 * name.
 */
const fetched = async (
  pom: string,
  folder: string,
  jar: RegExp,
  version = kafkaVersion(),
): Promise<string> => {
  const dir = join(releaseCache(), folder)
  using _lock = await lockCached(dir)
  if (existsSync(dir) && readdirSync(dir).some((name) => jar.test(name))) return dir
  if (!(await onPath('javac')) || !(await onPath('mvn')))
    throw new Error('This suite needs a JDK of Java 25, and Maven. Put both on the PATH.')
  const file = join(programsDir, 'java', pom)
  const args = [
    `-Dkafka.version=${version}`,
    'dependency:copy-dependencies',
    `-DoutputDirectory=${dir}`,
  ]
  await mustRun('mvn', ['-q', '-B', '-f', file, ...args], { timeoutMs: 600_000 })
  return dir
}

/** The folder of Apache Kafka's jars: `KAFKA_LIBS` if set, else fetched by Maven. */
export const kafkaJars = async (): Promise<string> =>
  givenJars()?.dir ?? (await fetched('pom.xml', 'libs', /^kafka-tools-/))

const programs = ['ToolHost', 'interop/Transactions', 'interop/GroupMember', 'interop/Load']

/**
 * The class path of the jars, the tool host and the programs beside it, which are compiled when a
 * source is newer.
 */
export const toolHostClassPath = async (): Promise<string> => {
  const jars = await kafkaJars()
  const classes = join(releaseCache(), 'classes')
  using _lock = await lockCached(classes)
  const sourceOf = (name: string): string => join(programsDir, `java/${name}.java`)
  if (programs.some((name) => olderThan(join(classes, `${name}.class`), sourceOf(name))))
    await mustRun('javac', ['-cp', `${jars}/*`, '-d', classes, ...programs.map(sourceOf)], {
      timeoutMs: 120_000,
    })
  return `${classes}:${jars}/*`
}

/**
 * The class path of the program `java/FOLDER/MAIN.java` and of the dependencies in the pom beside
 * it.
 */
const programClassPath = async (
  folder: string,
  main: string,
  jar: RegExp,
  more: readonly string[] = [],
): Promise<string> => {
  const jars = await fetched(`${folder}/pom.xml`, `${folder}-libs`, jar)
  const classes = join(releaseCache(), `${folder}-classes`)
  using _lock = await lockCached(classes)
  const sources = [main, ...more].map((name) => join(programsDir, 'java', folder, `${name}.java`))
  if (sources.some((source) => olderThan(join(classes, `${main}.class`), source)))
    await mustRun('javac', ['-proc:none', '-cp', `${jars}/*`, '-d', classes, ...sources], {
      timeoutMs: 300_000,
    })
  return `${classes}:${jars}/*`
}

/** The folder with Apache Kafka's file connectors. */
export const fileConnectorJars = async (): Promise<string> => {
  const dir = await fetched('connect-file/pom.xml', 'connect-file-libs', /^connect-file-/)
  if (existsSync(join(dir, 'version.jar'))) return dir
  await mustRun('javac', ['-d', dir, join(programsDir, 'java/connect-file/AppInfoParser.java')], {
    timeoutMs: 120_000,
  })
  await mustRun('jar', ['cf', 'version.jar', 'org'], { cwd: dir, timeoutMs: 120_000 })
  return dir
}

/** Kafka Streams, its tests and our program with them. */
export const streamsClassPath = (main = 'StreamsExam'): Promise<string> =>
  programClassPath('streams', main, /-test\.jar$/)

/** Java's TopologyTestDriver and our program that runs scenarios on it. */
export const streamsDriverClassPath = (): Promise<string> =>
  programClassPath('streams-driver', 'Scenarios', /^kafka-streams-test-utils-/, [
    'Interpreter',
    'Functions',
  ])

/** Kafka Streams and the application that it shares with ours. */
export const sharedCountClassPath = (): Promise<string> =>
  programClassPath('streams', 'SharedCount', /-test\.jar$/)

/** The folder of the jars of Apache Kafka's MirrorMaker: `KAFKA_LIBS` if that has them. */
export const mirrorMakerJars = async (): Promise<string> => {
  const [given, jar] = [givenJars()?.dir, /^connect-mirror-/]
  if (given !== undefined && readdirSync(given).some((name) => jar.test(name))) return given
  return await fetched('mirror/pom.xml', 'mirror-libs', jar)
}

/** The folder of the jar with LocalTieredStorage, Apache Kafka's plug-in for a folder. */
export const tieredStorageJars = (): Promise<string> =>
  fetched('tiered-storage/pom.xml', 'tiered-storage-libs', /^kafka-storage-/)

/** Java's Avro and our program that asks it for verdicts. */
export const avroVerdictsClassPath = (): Promise<string> =>
  programClassPath('avro-compatibility', 'Verdicts', /^avro-/)

/** Debezium's JDBC sink with its drivers. */
export const jdbcSinkJars = (): Promise<string> =>
  fetched('debezium-jdbc/pom.xml', 'debezium-jdbc-libs', /^debezium-connector-jdbc-/)

/** Flink, Spark, Spring or Iceberg, and our job for it. */
export const frameworkClassPath = (name: string): Promise<string> =>
  programClassPath(name, 'Job', /^kafka-clients-/)

/**
 * Spring Cloud Stream and our application. Its registry client 4.3.0 is fetched without its pom,
 * whose parent Maven did not find, and goes before the one that the rest comes with.
 */
export const springCloudClassPath = async (): Promise<string> => {
  const rest = await frameworkClassPath('spring-cloud')
  const client = 'spring-cloud-stream-schema-registry-client'
  const jar = join(cacheDir, `${client}-4.3.0.jar`)
  const args = [
    `-Dartifact=org.springframework.cloud:${client}:4.3.0`,
    `-DoutputDirectory=${cacheDir}`,
  ]
  if (!existsSync(jar))
    await mustRun('mvn', ['-q', '-B', 'dependency:copy', ...args], { timeoutMs: 600_000 })
  return `${jar}:${rest}`
}

/** An older broker, its ZooKeeper, and our policy for new topics. */
export const oldBrokerClassPath = async (version: string): Promise<string> => {
  const jars = await fetched('old-broker/pom.xml', `old-broker-${version}-libs`, /^kafka_/, version)
  const source = join(programsDir, 'java/old-broker/HostedPolicy.java')
  if (olderThan(join(jars, 'HostedPolicy.class'), source))
    await mustRun('javac', ['--release', '11', '-cp', `${jars}/*`, '-d', jars, source], {
      timeoutMs: 120_000,
    })
  return `${jars}:${jars}/*`
}

/** Kafka Streams and the clients of release 2.1, and our programs for them. */
export const oldClientClassPath = (): Promise<string> =>
  programClassPath('old-client', 'Counter', /^kafka-streams-/, ['Calls'])

/**
 * Apache Kafka's tests and what they need, by Maven, and our classes that go before them on the
 * class path.
 */
export const apacheTestClassPath = async (): Promise<{
  readonly glue: string
  readonly jars: string
}> => {
  const sources = join(programsDir, 'java/apache')
  const jars = await fetched('apache/pom.xml', 'apache-libs', /^mock-oauth2-server/)
  const glue = join(releaseCache(), 'apache-classes')
  using _lock = await lockCached(glue)
  const files = readdirSync(sources, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.java'),
  )
  const classOf = (source: string): string => join(glue, source.replace(/java$/, 'class'))
  if (files.some((file) => olderThan(classOf(file), join(sources, file)))) {
    rmSync(glue, { recursive: true, force: true })
    await mustRun(
      'javac',
      ['-nowarn', '-cp', `${jars}/*`, '-d', glue, ...files.map((file) => join(sources, file))],
      { timeoutMs: 120_000 },
    )
    cpSync(join(sources, 'META-INF'), join(glue, 'META-INF'), { recursive: true })
  }
  return { glue, jars }
}

const onPath = async (program: string): Promise<boolean> =>
  (await run('sh', ['-c', `command -v ${program}`])).code === 0

/** For a user other than root, it needs sudo without a password. */
export const runAsRoot = (command: readonly string[], stdin = ''): Promise<Outcome> => {
  const sudo = process.getuid?.() === 0 ? [] : ['sudo', '--non-interactive']
  const [program = '', ...args] = [...sudo, 'env', 'DEBIAN_FRONTEND=noninteractive', ...command]
  return mustRun(program, args, { stdin, timeoutMs: 600_000 })
}

let packageLists: Promise<unknown> | undefined

/** Also on Ubuntu. Rejects if the packages cannot be installed. */
export const installFromDebian = async (...packages: string[]): Promise<void> => {
  // A new machine has no package lists. An unrelated repository may fail to update.
  await (packageLists ??= runAsRoot(['apt-get', 'update', '-qq']).catch(() => {}))
  await runAsRoot(['apt-get', 'install', '-y', '-qq', '-o', 'DPkg::Lock::Timeout=300', ...packages])
}

/** A program, installed from a package of Debian if it is missing. */
export const debianProgram = async (program: string, debianPackage: string): Promise<string> => {
  if (!(await onPath(program))) await installFromDebian(debianPackage)
  return program
}

export const kcat = (): Promise<string> => debianProgram('kcat', 'kcat')

/** A Python with confluent-kafka and kafka-python. */
export const python = (): Promise<string> =>
  pythonWith(
    'clients',
    readFileSync(join(programsDir, 'python/requirements.txt'), 'utf8').trim().split('\n'),
  )

/**
 * A Python in its own virtual environment with these packages. An installation that was interrupted
 * begins again. `.python-version` names 3.14, because PyIceberg and Tink have no build for 3.15.
 */
export const pythonWith = async (
  name: string,
  packages: readonly string[],
  interpreter = 'python3',
): Promise<string> => {
  const venv = join(cacheDir, `${name}-venv`)
  using _lock = await lockCached(venv)
  const list = join(venv, 'installed.txt')
  if (!existsSync(list) || readFileSync(list, 'utf8') !== packages.join()) {
    const hasVenv = (await run('sh', ['-c', `${interpreter} -m ensurepip --version`])).code === 0
    if (!hasVenv) await installFromDebian('python3-venv')
    await mustRun(interpreter, ['-m', 'venv', '--clear', venv], {
      cwd: repositoryDir,
      timeoutMs: 600_000,
    })
    await mustRun(join(venv, 'bin/pip'), ['install', '-q', '--no-compile', ...packages], {
      timeoutMs: 600_000,
    })
    writeFileSync(list, packages.join())
  }
  return join(venv, 'bin/python')
}

/** A Python with the messages of OpenTelemetry's protocol. */
export const otlpPython = (): Promise<string> => pythonWith('otlp', ['opentelemetry-proto==1.46.2'])

/** A Python with protoc and Google's common .proto files. */
export const protocPython = (): Promise<string> =>
  pythonWith('protoc', ['grpcio-tools==1.86.1', 'googleapis-common-protos==1.76.1'])

/** A Python that reads Parquet and Avro files. */
export const lakePython = (): Promise<string> =>
  pythonWith('lake', ['pyarrow==27.0.0', 'fastavro==1.16.0', 'cramjam==2.16.0'])

/** A Python with Confluent's serializers and protoc. */
export const serializersPython = (): Promise<string> =>
  pythonWith('serializers', [
    'confluent-kafka[avro,json,protobuf,schemaregistry]==2.16.2',
    'grpcio-tools==1.86.1',
  ])

/** A Python with Confluent's serializers, and what they need for CEL and JSONata. */
export const contractsPython = (): Promise<string> =>
  pythonWith('contracts', [
    'confluent-kafka[avro,json,protobuf,schemaregistry]==2.16.2',
    'cel-python==0.5.0',
    'jsonata-python==0.7.2',
  ])

/** A Python with Confluent's serializers, Tink and the client of Vault. */
export const encryptionPython = (): Promise<string> =>
  pythonWith('encryption', [
    'confluent-kafka[avro,json,protobuf,schemaregistry]==2.16.2',
    'tink==1.16.1',
    'hkdf==0.0.3',
    'hvac==2.4.0',
  ])

/** A Python with pydantic and Confluent's serializer for JSON Schema. */
export const pydanticPython = (): Promise<string> =>
  pythonWith('pydantic', [
    'confluent-kafka[json,schemaregistry]==2.16.2',
    'pydantic==2.14.4',
    'email-validator==2.4.0',
  ])

/** A folder in which packages such as `name@1.2.3` are installed. The first one gives its name. */
export const npmProject = async (specifier: string, ...more: string[]): Promise<string> => {
  const prefix = join(cacheDir, `npm-${specifier.replace(/^@/, '').replaceAll(/[@/]/g, '-')}`)
  using _lock = await lockCached(prefix)
  if (!existsSync(join(prefix, 'package-lock.json')))
    await mustRun('npm', ['install', '--ignore-scripts', '--prefix', prefix, specifier, ...more], {
      timeoutMs: 600_000,
    })
  return prefix
}

/** Loads a package such as `name@1.2.3`, and those that it uses. It is installed at first use. */
export const npmRequire = async (specifier: string): Promise<NodeJS.Require> =>
  createRequire(join(await npmProject(specifier), 'package.json'))

/** Loads Confluent's JavaScript serializers and the packages that they use. */
export const confluentRequire = (): Promise<NodeJS.Require> =>
  npmRequire('@confluentinc/schemaregistry@1.10.1')

/** Java's Avro and our programs that write and read values with it. */
export const avroValuesClassPath = (main: 'Values' | 'Speed'): Promise<string> =>
  programClassPath('avro-values', main, /^avro-/)

const goProgram = async (name: string, folder: string): Promise<string> => {
  const program = join(cacheDir, name)
  using _lock = await lockCached(program)
  const cwd = join(programsDir, folder)
  if (olderThan(program, join(cwd, 'main.go')))
    await mustRun('go', ['build', '-mod=mod', '-o', program, '.'], { cwd, timeoutMs: 600_000 })
  return program
}

/** The franz-go program, built through the Go module proxy. */
export const franzProgram = (): Promise<string> => goProgram('franz', 'go')

/** The same for transactions. */
export const franzTransactions = (): Promise<string> =>
  goProgram('franz-transactions', 'go/transactions')

/** The same for logins. */
export const franzLogin = (): Promise<string> => goProgram('franz-login', 'go/login')

/** The same as the load of many small services. */
export const franzServices = (): Promise<string> => goProgram('franz-services', 'go/services')

/** Members of groups by franz-go and sarama, built through the Go module proxy. */
export const goMember = (): Promise<string> => goProgram('member', 'members/go')

/** Writes keys with sarama's default partitioner. */
export const saramaKeys = (): Promise<string> => goProgram('sarama-keys', 'members/go/keys')

/** The OpenTelemetry Collector's receiver for Splunk's HTTP Event Collector. */
export const hecReceiver = (): Promise<string> => goProgram('hec-receiver', 'emulators/hec')

/** Google's fake of Pub/Sub. */
export const pubSubFake = (): Promise<string> => goProgram('pubsub-fake', 'emulators/pubsub')

/** A Python with an emulator of Google Cloud Storage. */
export const cloudStoragePython = (): Promise<string> =>
  pythonWith('cloud-storage', ['gcp-storage-emulator==2026.7.19'])

/** The folder of the jars of Apache Cassandra's server. */
export const cassandraJars = (): Promise<string> =>
  fetched('cassandra/pom.xml', 'cassandra-libs', /^cassandra-all-/)

/** The folder with Debezium's connectors for PostgreSQL, MariaDB and MySQL. */
export const debeziumJars = (): Promise<string> =>
  fetched('debezium/pom.xml', 'debezium-libs', /^debezium-connector-mariadb-/)

/** The folder with Debezium's connector for MongoDB, its scripted transforms, and Groovy. */
export const debeziumMongoJars = (): Promise<string> =>
  fetched('debezium-mongodb/pom.xml', 'debezium-mongodb-libs', /^groovy-jsr223-/)

/** The folder with GraalVM's JavaScript, which needs Java 21. */
export const graalJsJars = (): Promise<string> =>
  fetched('debezium-conditions/pom.xml', 'graal-js-libs', /^js-scriptengine-/)

/**
 * Flink's SQL, Kafka Streams with Debezium's serdes, and our program that reads change events with
 * both.
 */
export const changeReadersClassPath = (): Promise<string> =>
  programClassPath('change-readers', 'ChangeReaders', /^flink-json-/)

/** Spark or Flink with Iceberg's runtime, and our program that runs SQL in it. */
export const icebergEngineClassPath = (engine: 'spark' | 'flink'): Promise<string> =>
  programClassPath(`iceberg-${engine}`, 'Query', /^iceberg-.*-runtime-/)

/** Iceberg's sink with its transforms, and our program that runs it and reads tables. */
export const icebergSinkClassPath = (): Promise<string> =>
  programClassPath('iceberg', 'Original', /^iceberg-kafka-connect-transforms-/)

/** Iceberg's REST server and our program that starts it. */
export const icebergCatalogClassPath = (): Promise<string> =>
  programClassPath('iceberg-catalog', 'CatalogServer', /^jetty-server-/)

/** A Python with PyIceberg, and with DuckDB and its extensions for Iceberg. */
export const icebergPython = (): Promise<string> => {
  const extensions = ['iceberg', 'avro', 'httpfs'].map((name) => `duckdb-extension-${name}==1.5.5`)
  return pythonWith('iceberg', [
    'pyiceberg==0.12.0',
    'pyarrow==27.0.0',
    'pytz',
    'duckdb==1.5.5',
    ...extensions,
  ])
}

/** The folder of the jars of Druid's services and its Kafka extension. */
export const druidJars = (): Promise<string> =>
  fetched('druid/pom.xml', 'druid-libs', /^druid-kafka-indexing-service-/)

/** The folder of the jars of Pinot's services and its Kafka plugin. */
export const pinotJars = (): Promise<string> =>
  fetched('pinot/pom.xml', 'pinot-libs', /^pinot-confluent-avro-/)

/** The folders of the jars of NiFi's stateless engine, and of its released extensions. */
export const nifiJars = async (): Promise<{ engine: string; extensions: string }> => ({
  engine: await fetched('nifi/pom.xml', 'nifi-libs', /^nifi-stateless-engine-/),
  extensions: await fetched('nifi/extensions/pom.xml', 'nifi-extension-libs', /^kafka-clients-/),
})
