import { Option } from 'commander'
import type { Command } from 'commander'
import { CommandError } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import type { ConsumeOptions } from './consume.ts'
import { bootstrap, collect, integer, outputOption, payloadFormats } from '../options.ts'
import type { GroupsOptions } from './groups.ts'
import type { ProduceOptions } from './produce.ts'
import type { TopicsOptions } from './topics.ts'
import type { TransactionsOptions } from './transactions.ts'

export const TOPIC_VERBS = ['list', 'create', 'describe', 'alter', 'delete'] as const
export const GROUP_VERBS = ['list', 'describe', 'reset', 'delete'] as const
export const TRANSACTION_VERBS = ['list', 'describe', 'producers', 'hanging', 'abort'] as const

export function storage(root: Command, terminal: Terminal, exit: (code: number) => void): void {
  root
    .command('storage')
    .description("format and inspect log directories, as Kafka's kafka-storage does")
    .helpOption(false)
    .passThroughOptions()
    .allowUnknownOption()
    .argument('[arguments...]')
    .action(async (args: string[]) => {
      const { storage: run } = await import('./storage.ts')
      exit(await run(terminal, args))
    })
}

export function topics(root: Command, terminal: Terminal, exit: (code: number) => void): void {
  const command = root
    .command('topics')
    .description('list, create, describe, alter and delete topics')
    .argument('[verb]', TOPIC_VERBS.join(', '))
    .argument('[names...]', 'the topics')
    .option('--topic <name...>', 'the topics, instead of arguments', collect, [])
    .option('--partitions <count>', 'the number of partitions', integer)
    .option('--replication-factor <count>', 'the number of replicas', integer)
    .option(
      '--config <name=value...>',
      'a configuration of the topic; with alter, name= restores the default',
      collect,
      [],
    )
    .option('--if-not-exists', 'create: ignore existing topics', false)
    .option('--if-exists', 'delete: ignore missing topics', false)
    .option('--internal', "list, describe: include the cluster's internal topics", false)
    .addOption(outputOption())
  for (const verb of TOPIC_VERBS)
    command.addOption(new Option(`--${verb}`, `the same as the verb ${verb}`).default(false))
  bootstrap(command)
    .addHelpText(
      'after',
      '\nExamples:\n  samsa topics create orders --partitions 6 --config retention.ms=86400000\n  samsa topics describe orders --output json',
    )
    .action(async (first: string | undefined, rest: string[], options: TopicsFlags) => {
      const { topics: run } = await import('./topics.ts')
      const flagged = TOPIC_VERBS.find((verb) => options[verb])
      const verb = flagged ?? first
      if (verb === undefined)
        throw new CommandError(`No verb given: use one of ${TOPIC_VERBS.join(', ')}`)
      const positional = flagged !== undefined && first !== undefined ? [first, ...rest] : rest
      exit(await run(terminal, verb, [...positional, ...options.topic], options))
    })
}

interface TopicsFlags
  extends TopicsOptions, Readonly<Record<(typeof TOPIC_VERBS)[number], boolean>> {
  readonly topic: string[]
}

interface ProduceFlags extends ProduceOptions {
  readonly topic?: string
}

export function produce(root: Command, terminal: Terminal, exit: (code: number) => void): void {
  const command = root
    .command('produce')
    .description(
      'write lines of standard input (or a file) to a topic, one record a line, byte for byte',
    )
    .argument('[topic]')
    .option('--topic <name>', 'the topic, instead of the argument')
    .option('-f, --file <path>', 'read this file instead of standard input')
    .option('-p, --partition <number>', 'write only to this partition', integer)
    .option(
      '-k, --key-separator <text>',
      'the text between key and value; without it the whole line is the value',
    )
    .option('--value-message <name>', 'the Protobuf message of values; by default the first')
    .option('--key-message <name>', 'the same for keys')
    .option('-H, --header <name=value...>', 'a header for every record', collect, [])
    .option('--acks <acks>', 'all, 1 or 0; with all, the producer is idempotent', 'all')
    .option('-z, --compression <codec>', 'none, gzip, snappy, lz4 or zstd', 'none')
    .option('--batch-size <bytes>', 'the maximum size of a batch', integer, 128 * 1024)
    .option('--linger <ms>', 'how long a batch waits for more records', integer, 5)
    .option('-q, --quiet', 'print no progress and no summary', false)
    .addOption(outputOption())
  bootstrap(payloadFormats(command, 'schema (from JSON) if the topic has one, or else bytes'))
    .addHelpText(
      'after',
      `\nExamples:\n  samsa produce logs < /var/log/syslog\n  echo '{"id": 7}' | samsa produce orders`,
    )
    .action(async (argument: string | undefined, options: ProduceFlags) => {
      const { produce: run } = await import('./produce.ts')
      exit(await run(terminal, resolveTopic(argument, options), options))
    })
}

interface ConsumeFlags extends ConsumeOptions {
  readonly topic?: string
  readonly output?: string
}

export function consume(root: Command, terminal: Terminal, exit: (code: number) => void): void {
  const command = root
    .command('consume')
    .description('print the records of a topic, one a line')
    .argument('[topic]')
    .option('--topic <name>', 'the topic, instead of the argument')
    .option(
      '-p, --partition <number...>',
      'read only these partitions',
      (text: string, before: number[]) => [...before, integer(text)],
      [],
    )
    .option('--from-beginning', 'start at the first record instead of the end', false)
    .option(
      '--from <place>',
      'start at an offset, earliest, latest, a time such as 2026-01-31T12:00:00Z, or @ and milliseconds since 1970',
    )
    .option('-n, --max-messages <count>', 'stop after this number of records', integer)
    .option('--until-end', 'stop at the end that the topic has when the command starts', false)
    .option('--timeout-ms <ms>', 'stop when no record arrives for this time', integer)
    .addOption(
      new Option('--format <format>', 'the format of a record')
        .choices(['value', 'key-value', 'json'])
        .default('value'),
    )
    .option(
      '-g, --group <id>',
      "read as a member of this group: start at the group's offsets and commit the offsets of printed records",
    )
    .option('--read-committed', 'omit records of open and aborted transactions', false)
    .option('-q, --quiet', 'print no progress and no summary', false)
    .addOption(
      new Option('--output <form>', 'json: the same as --format json').choices(['table', 'json']),
    )
  bootstrap(
    payloadFormats(
      command,
      'schemas and counts are decoded, but --format value into a pipe or a file keeps the bytes',
    ),
  )
    .addHelpText(
      'after',
      '\nExample:\n  samsa consume logs --from-beginning --until-end > copy.log',
    )
    .action(async (argument: string | undefined, options: ConsumeFlags) => {
      const { consume: run } = await import('./consume.ts')
      exit(
        await run(
          terminal,
          resolveTopic(argument, options),
          options.output === 'json' ? { ...options, format: 'json' } : options,
        ),
      )
    })
}

export function groups(root: Command, terminal: Terminal, exit: (code: number) => void): void {
  const command = root
    .command('groups')
    .description('list groups, describe them with their lag, reset their offsets, delete them')
    .argument('<verb>', GROUP_VERBS.join(', '))
    .argument('[names...]', 'the groups')
    .option('--members', 'describe: show the members instead of the offsets', false)
    .option(
      '--topic <name...>',
      'reset: only this topic, or only some partitions as topic:0,1',
      collect,
      [],
    )
    .option(
      '--to <place>',
      'reset: to earliest, latest, an offset, a time such as 2026-01-31T12:00:00Z, or by +n or -n',
    )
    .option(
      '--execute',
      'reset: change the offsets; without this option they are only shown',
      false,
    )
    .addOption(outputOption())
  bootstrap(command)
    .addHelpText(
      'after',
      '\nExamples:\n  samsa groups describe billing\n  samsa groups reset billing --topic orders --to earliest --execute',
    )
    .action(async (verb: string, names: string[], options: GroupsOptions) => {
      const { groups: run } = await import('./groups.ts')
      exit(await run(terminal, verb, names, options))
    })
}

export function transactions(
  root: Command,
  terminal: Terminal,
  exit: (code: number) => void,
): void {
  const command = root
    .command('transactions')
    .description(
      'list and describe transactions and producers, find and abort hanging transactions',
    )
    .argument('<verb>', TRANSACTION_VERBS.join(', '))
    .argument(
      '[names...]',
      'transactional ids (describe), topics or partitions such as orders-0 (producers, hanging, abort)',
    )
    .option(
      '--max-minutes <minutes>',
      'hanging: only transactions that are open for longer than this',
      integer,
      15,
    )
    .option('--start-offset <offset>', 'abort: the first offset of the transaction', integer)
    .addOption(outputOption())
  bootstrap(command).action(async (verb: string, names: string[], options: TransactionsOptions) => {
    const { transactions: run } = await import('./transactions.ts')
    exit(await run(terminal, verb, names, options))
  })
}

function resolveTopic(argument: string | undefined, options: { readonly topic?: string }): string {
  const topic = argument ?? options.topic
  if (topic === undefined) throw new CommandError('No topic given: add its name, or use --topic')
  return topic
}
