import { Argument, Command, Option } from 'commander'
import { VERSION } from '@samsa/stdx'
import { access } from './access/command-line.ts'
import { asCode } from './as-code/command-line.ts'
import { balance } from './balance/command-line.ts'
import { backup } from './backup/command-line.ts'
import { canary } from './canary/command-line.ts'
import { cluster } from './cluster/command-line.ts'
import type { ConsumeOptions } from './commands/consume.ts'
import type { ConnectionOptions } from './connection.ts'
import { webConsole } from './console/command-line.ts'
import { deadLetters } from './dead-letters/command-line.ts'
import { delays } from './delays/command-line.ts'
import { gateway } from './gateway/command-line.ts'
import { mirror } from './mirror/command-line.ts'
import { monitor } from './monitor/command-line.ts'
import { sql } from './sql/command-line.ts'
import { bootstrap, collect, integer, outputOption, payloadFormats } from './options.ts'
import { connect } from './connect/command-line.ts'
import { registry } from './registry/command-line.ts'
import { schemas } from './schemas/command-line.ts'
import { doctor } from './doctor/command-line.ts'
import { secure } from './security/command-line.ts'
import { streams } from './streams/command-line.ts'
import { CommandError } from './terminal.ts'
import type { Terminal } from './terminal.ts'

const TOPIC_VERBS = ['list', 'create', 'describe', 'alter', 'delete'] as const
const GROUP_VERBS = ['list', 'describe', 'reset', 'delete'] as const
const TRANSACTION_VERBS = ['list', 'describe', 'producers', 'hanging', 'abort'] as const

/** The whole command line. Each command's code is loaded when it runs, so that help and start stay fast. `exit` gets the exit code. */
export function program(terminal: Terminal, exit: (code: number) => void): Command {
  const root = new Command('samsa')
    .description("Samsa: Apache Kafka's platform in TypeScript")
    .version(VERSION, '-V, --version')
    .showHelpAfterError('(samsa help <command> shows its options)')
    .enablePositionalOptions()
    .exitOverride()
  start(root, terminal, exit)
  stop(root, terminal)
  cluster(root, terminal, exit)
  balance(root, terminal, exit)
  secure(root, terminal)
  doctor(root, terminal, exit)
  canary(root, terminal, exit)
  storage(root, terminal, exit)
  topics(root, terminal, exit)
  produce(root, terminal, exit)
  consume(root, terminal, exit)
  groups(root, terminal, exit)
  deadLetters(root, terminal, exit)
  transactions(root, terminal, exit)
  access(root, terminal)
  asCode(root, terminal, exit)
  backup(root, terminal, exit)
  mirror(root, terminal, exit)
  registry(root, terminal)
  schemas(root, terminal, exit)
  connect(root, terminal, exit)
  streams(root, terminal)
  sql(root, terminal, exit)
  webConsole(root, terminal)
  monitor(root, terminal)
  gateway(root, terminal)
  delays(root, terminal)
  tool(root, terminal)
  completion(root, terminal)
  return root
}

/** Lists the tools. `run` in index.ts runs them without this program. */
function tool(root: Command, terminal: Terminal): void {
  root
    .command('tool')
    .description("run one of Kafka's tools, for example samsa tool kafka-topics --list …; without a name, list them")
    .argument('[name]')
    .argument('[arguments...]')
    .addOption(outputOption())
    .allowUnknownOption()
    .helpOption(false)
    .action(async (_name: string | undefined, _args: string[], options: { readonly output: string }) => {
      const { toolList, toolSummaries } = await import('./tools/run-tool.ts')
      if (options.output === 'json') {
        await terminal.out(`${JSON.stringify(toolSummaries())}\n`)
        return
      }
      await terminal.out(`Kafka's tools. Each is also a command (kafka-topics, kafka-topics.sh):\n${toolList()}`)
    })
}

function completion(root: Command, terminal: Terminal): void {
  root
    .command('completion')
    .description('print the completion script of a shell for samsa and the tools')
    .addArgument(new Argument('<shell>').choices(['bash', 'zsh', 'fish']))
    .action(async (shell: string) => {
      const { completionScript } = await import('./completion.ts')
      const commands = root.commands.map((command) => ({
        name: command.name(),
        summary: command.description(),
        words: [...new Set(wordsOf(command))],
      }))
      await terminal.out(completionScript(shell, commands) ?? '')
    })
}

function wordsOf(command: Command): string[] {
  const options = command.options.flatMap(({ long, hidden }) => (long === undefined || hidden ? [] : [long]))
  return [...(WORDS[command.name()] ?? []), ...options, ...command.commands.flatMap((each) => [each.name(), ...wordsOf(each)])]
}

/** Words that can follow a command, besides its options. */
const WORDS: { readonly [command: string]: readonly string[] } = {
  topics: TOPIC_VERBS,
  groups: GROUP_VERBS,
  transactions: TRANSACTION_VERBS,
  storage: ['info', 'format', 'version-mapping', 'feature-dependencies', 'random-uuid'],
  completion: ['bash', 'zsh', 'fish'],
}

function start(root: Command, terminal: Terminal, exit: (code: number) => void): void {
  root
    .command('start')
    .description(
      'run the platform: broker, console, schema registry, Connect, lag monitor and gateway. Without a configuration, its data is in ./samsa-data and it listens on 127.0.0.1:9092',
    )
    .option('-p, --port <port>', 'the port for clients; 0 selects a free one. The other parts then take free ports too', collect, [])
    .option('-c, --config <file>', "Kafka's own server.properties")
    .option('--override <key=value...>', 'set a configuration key; this overrides the file and the environment', collect, [])
    .option('--without <parts>', 'leave out console, registry, connect, monitor, gateway or all, separated by commas', collect)
    .option('--with <parts>', 'add such parts to a node with -c, which has at most the registry by default', collect)
    .option('--demo', 'also run a small shop with orders, payments and a Streams application')
    .addOption(new Option('--supervised').hideHelp())
    .addHelpText(
      'after',
      "\nThe environment can also set every key: SAMSA_LOG_DIRS or, as in Kafka's container image, KAFKA_LOG_DIRS sets log.dirs. CLUSTER_ID is the id of a new cluster.",
    )
    .action(async (options: { config?: string; override: string[]; port: string[]; without?: string[] }) => {
      if ((options.config ?? options.without) === undefined) (await import('./services/spare-worker.ts')).prepareWorker()
      const { startNodeCommand } = await import('./commands/start.ts')
      exit(await startNodeCommand(terminal, options))
    })
}

function stop(root: Command, terminal: Terminal): void {
  root
    .command('stop')
    .description('stop the node or the local cluster that was started in this folder; its data stays')
    .option('-c, --config <file>', 'the server.properties of the node, if it was started with one')
    .option('--override <key=value...>', 'log.dirs=…, if the node was started with that', collect, [])
    .action(async (options) => await (await import('./commands/stop.ts')).stop(terminal, options))
}

function storage(root: Command, terminal: Terminal, exit: (code: number) => void): void {
  root
    .command('storage')
    .description("format and inspect log directories, as Kafka's kafka-storage does")
    .helpOption(false)
    .passThroughOptions()
    .allowUnknownOption()
    .argument('[arguments...]')
    .action(async (args: string[]) => {
      const { storage: run } = await import('./commands/storage.ts')
      exit(await run(terminal, args))
    })
}

function topics(root: Command, terminal: Terminal, exit: (code: number) => void): void {
  const command = root
    .command('topics')
    .description('list, create, describe, alter and delete topics')
    .argument('[verb]', TOPIC_VERBS.join(', '))
    .argument('[names...]', 'the topics')
    .option('--topic <name...>', 'the topics, instead of arguments', collect, [])
    .option('--partitions <count>', 'the number of partitions', integer)
    .option('--replication-factor <count>', 'the number of replicas', integer)
    .option('--config <name=value...>', 'a configuration of the topic; with alter, name= restores the default', collect, [])
    .option('--if-not-exists', 'create: ignore existing topics', false)
    .option('--if-exists', 'delete: ignore missing topics', false)
    .option('--internal', "list, describe: include the cluster's internal topics", false)
    .addOption(outputOption())
  for (const verb of TOPIC_VERBS) command.addOption(new Option(`--${verb}`, `the same as the verb ${verb}`).default(false))
  bootstrap(command)
    .addHelpText(
      'after',
      '\nExamples:\n  samsa topics create orders --partitions 6 --config retention.ms=86400000\n  samsa topics describe orders --output json',
    )
    .action(async (first: string | undefined, rest: string[], options: TopicsFlags) => {
      const { topics: run } = await import('./commands/topics.ts')
      const flagged = TOPIC_VERBS.find((verb) => options[verb])
      const verb = flagged ?? first
      if (verb === undefined) throw new CommandError(`No verb given: use one of ${TOPIC_VERBS.join(', ')}`)
      const positional = flagged !== undefined && first !== undefined ? [first, ...rest] : rest
      exit(await run(terminal, verb, [...positional, ...options.topic], options))
    })
}

interface TopicsFlags extends ConnectionOptions, Readonly<Record<(typeof TOPIC_VERBS)[number], boolean>> {
  readonly topic: string[]
  readonly partitions?: number
  readonly replicationFactor?: number
  readonly config: string[]
  readonly ifNotExists: boolean
  readonly ifExists: boolean
  readonly internal: boolean
  readonly output: string
}

interface ProduceFlags extends ConnectionOptions {
  readonly topic?: string
  readonly file?: string
  readonly partition?: number
  readonly keySeparator?: string
  readonly header: string[]
  readonly acks: string
  readonly compression: string
  readonly batchSize: number
  readonly linger: number
  readonly quiet: boolean
  readonly output: string
}

function produce(root: Command, terminal: Terminal, exit: (code: number) => void): void {
  const command = root
    .command('produce')
    .description('write lines of standard input (or a file) to a topic, one record a line, byte for byte')
    .argument('[topic]')
    .option('--topic <name>', 'the topic, instead of the argument')
    .option('-f, --file <path>', 'read this file instead of standard input')
    .option('-p, --partition <number>', 'write only to this partition', integer)
    .option('-k, --key-separator <text>', 'the text between key and value; without it the whole line is the value')
    .option('-H, --header <name=value...>', 'a header for every record', collect, [])
    .option('--acks <acks>', 'all, 1 or 0; with all, the producer is idempotent', 'all')
    .option('-z, --compression <codec>', 'none, gzip, snappy, lz4 or zstd', 'none')
    .option('--batch-size <bytes>', 'the maximum size of a batch', integer, 128 * 1024)
    .option('--linger <ms>', 'how long a batch waits for more records', integer, 5)
    .option('-q, --quiet', 'print no progress and no summary', false)
    .addOption(outputOption())
  bootstrap(payloadFormats(command, 'bytes; schema takes JSON'))
    .addHelpText(
      'after',
      `\nExamples:\n  samsa produce logs < /var/log/syslog\n  echo '{"id": 7}' | samsa produce orders --value-format schema`,
    )
    .action(async (argument: string | undefined, options: ProduceFlags) => {
      const { produce: run } = await import('./commands/produce.ts')
      exit(await run(terminal, topicOf(argument, options), options))
    })
}

interface ConsumeFlags extends ConsumeOptions {
  readonly topic?: string
  readonly output?: string
}

function consume(root: Command, terminal: Terminal, exit: (code: number) => void): void {
  const command = root
    .command('consume')
    .description('print the records of a topic, one a line')
    .argument('[topic]')
    .option('--topic <name>', 'the topic, instead of the argument')
    .option('-p, --partition <number...>', 'read only these partitions', (text: string, before: number[]) => [...before, integer(text)], [])
    .option('--from-beginning', 'start at the first record instead of the end', false)
    .option('--from <place>', 'start at an offset, earliest, latest, a time such as 2026-01-31T12:00:00Z, or @ and milliseconds since 1970')
    .option('-n, --max-messages <count>', 'stop after this number of records', integer)
    .option('--until-end', 'stop at the end that the topic has when the command starts', false)
    .option('--timeout-ms <ms>', 'stop when no record arrives for this time', integer)
    .addOption(new Option('--format <format>', 'the format of a record').choices(['value', 'key-value', 'json']).default('value'))
    .option('-g, --group <id>', "read as a member of this group: start at the group's offsets and commit the offsets of printed records")
    .option('--read-committed', 'omit records of open and aborted transactions', false)
    .option('-q, --quiet', 'print no progress and no summary', false)
    .addOption(new Option('--output <form>', 'json: the same as --format json').choices(['table', 'json']))
  bootstrap(payloadFormats(command, 'schemas and counts are decoded, but --format value into a pipe or a file keeps the bytes'))
    .addHelpText('after', '\nExample:\n  samsa consume logs --from-beginning --until-end > copy.log')
    .action(async (argument: string | undefined, options: ConsumeFlags) => {
      const { consume: run } = await import('./commands/consume.ts')
      exit(await run(terminal, topicOf(argument, options), options.output === 'json' ? { ...options, format: 'json' } : options))
    })
}

interface GroupsFlags extends ConnectionOptions {
  readonly topic: string[]
  readonly to?: string
  readonly execute: boolean
  readonly members: boolean
  readonly output: string
}

function groups(root: Command, terminal: Terminal, exit: (code: number) => void): void {
  const command = root
    .command('groups')
    .description('list groups, describe them with their lag, reset their offsets, delete them')
    .argument('<verb>', GROUP_VERBS.join(', '))
    .argument('[names...]', 'the groups')
    .option('--members', 'describe: show the members instead of the offsets', false)
    .option('--topic <name...>', 'reset: only this topic, or only some partitions as topic:0,1', collect, [])
    .option('--to <place>', 'reset: to earliest, latest, an offset, a time such as 2026-01-31T12:00:00Z, or by +n or -n')
    .option('--execute', 'reset: change the offsets; without this option they are only shown', false)
    .addOption(outputOption())
  bootstrap(command)
    .addHelpText(
      'after',
      '\nExamples:\n  samsa groups describe billing\n  samsa groups reset billing --topic orders --to earliest --execute',
    )
    .action(async (verb: string, names: string[], options: GroupsFlags) => {
      const { groups: run } = await import('./commands/groups.ts')
      exit(await run(terminal, verb, names, options))
    })
}

interface TransactionsFlags extends ConnectionOptions {
  readonly maxMinutes: number
  readonly startOffset?: number
  readonly output: string
}

function transactions(root: Command, terminal: Terminal, exit: (code: number) => void): void {
  const command = root
    .command('transactions')
    .description('list and describe transactions and producers, find and abort hanging transactions')
    .argument('<verb>', TRANSACTION_VERBS.join(', '))
    .argument('[names...]', 'transactional ids (describe), topics or partitions such as orders-0 (producers, hanging, abort)')
    .option('--max-minutes <minutes>', 'hanging: only transactions that are open for longer than this', integer, 15)
    .option('--start-offset <offset>', 'abort: the first offset of the transaction', integer)
    .addOption(outputOption())
  bootstrap(command).action(async (verb: string, names: string[], options: TransactionsFlags) => {
    const { transactions: run } = await import('./commands/transactions.ts')
    exit(await run(terminal, verb, names, options))
  })
}

function topicOf(argument: string | undefined, options: { readonly topic?: string }): string {
  const topic = argument ?? options.topic
  if (topic === undefined) throw new CommandError('No topic given: add its name, or use --topic')
  return topic
}
