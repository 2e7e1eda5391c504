// Clients and stream processors, each with a small program that reads `NAME-in` in the group NAME
// and writes `NAME-out`.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import {
  cacheDir,
  debianProgram,
  programsDir,
  oldClientClassPath,
  pythonWith,
} from '../../harness/artifacts.ts'
import { mustRun } from '../../harness/children.ts'
import { CHEAP_JVM } from '../../harness/nodes.ts'
import { python312 } from '../../harness/servers/server.ts'

export interface Program {
  readonly name: string
  readonly title: string
  /**
   * What holds on Apache Kafka. With `clean stop` it can lose the records that it reads while it
   * ends, so its input pauses and it gets SIGTERM.
   */
  readonly delivery: 'exactly once' | 'at least once' | 'clean stop' | 'lossy rebalances'
  /**
   * It adds to each record the number of records with that key so far, as `count`, which must be
   * exact.
   */
  readonly counts?: true
  /** Installs the program. Its command gets the brokers, the name, and the name of the instance. */
  command(): Promise<string[]>
  /**
   * The command of an external script with further calls, which gets the broker and a name for its
   * topic and group.
   */
  readonly calls?: () => Promise<string[]>
}

const AIOKAFKA = 'aiokafka[snappy,lz4,zstd]==0.15.0'
const KAFKA_TS = 'kafka-ts@1.5.0'

const script = (file: string): string => join(programsDir, 'pipelines', file)
const python =
  (venv: string, packages: readonly string[], file: string, interpreter?: () => Promise<string>) =>
  async () => [await pythonWith(venv, packages, await interpreter?.()), script(file)]
const java = (main: string) => async () => [
  'java',
  ...CHEAP_JVM,
  '-Xmx256m',
  '-Dorg.slf4j.simpleLogger.defaultLogLevel=error',
  '-cp',
  await oldClientClassPath(),
  main,
]

async function kafkaTs(): Promise<string[]> {
  const prefix = join(cacheDir, KAFKA_TS)
  if (!existsSync(join(prefix, 'package-lock.json')))
    await mustRun('npm', ['install', '--ignore-scripts', '--prefix', prefix, KAFKA_TS], {
      timeoutMs: 600_000,
    })
  return [
    'env',
    `NODE_PATH=${join(prefix, 'node_modules')}`,
    process.execPath,
    script('kafka-ts-copier.cjs'),
  ]
}

async function rsyslog(): Promise<string[]> {
  await debianProgram('rsyslogd', 'rsyslog-kafka')
  return ['sh', script('rsyslog.sh')]
}

export const programs: readonly Program[] = [
  {
    name: 'aiokafka',
    title: 'aiokafka with its sticky assignor, transactions and admin',
    delivery: 'exactly once',
    command: python('aiokafka', [AIOKAFKA], 'aiokafka_copier.py'),
    calls: python('aiokafka', [AIOKAFKA], 'aiokafka_calls.py'),
  },
  {
    name: 'faust',
    title: 'Faust with its own assignor and a table',
    delivery: 'lossy rebalances',
    command: python('faust', ['faust-streaming==0.15.6', AIOKAFKA], 'faust_counter.py'),
  },
  {
    name: 'quix-streams',
    title: 'Quix Streams with state and transactions',
    delivery: 'exactly once',
    counts: true,
    // The transactions of librdkafka 2.12.2 hang in `pipelines-cluster` on both brokers (its issue
    // 5511).
    command: python(
      'quix',
      ['quixstreams==3.28.2', 'confluent-kafka==2.9.0'],
      'quix_counter.py',
      python312,
    ),
  },
  {
    name: 'kafka-ts-classic',
    title: 'kafka-ts in a classic group',
    delivery: 'at least once',
    command: kafkaTs,
  },
  {
    name: 'kafka-ts-consumer',
    title: 'kafka-ts in a group of KIP-848',
    delivery: 'at least once',
    command: kafkaTs,
  },
  {
    name: 'java-2.1',
    title: 'Kafka Streams and the clients of release 2.1',
    delivery: 'exactly once',
    // Its counts can be too low: a task that returns to an instance is not restored again. Release
    // 2.2 clears the set of completed restorers.
    command: java('Counter'),
    calls: java('Calls'),
  },
  {
    name: 'rsyslog',
    title: 'imkafka and omkafka of rsyslog',
    delivery: 'clean stop',
    command: rsyslog,
  },
]
