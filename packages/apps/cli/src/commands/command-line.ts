import { Option } from 'commander'
import type { Command } from 'commander'
import type { Terminal } from '@samsa/terminal'
import {
  bootstrap,
  collect,
  durationOption,
  integer,
  integerFrom,
  integers,
  jsonOption,
  payloadFormats,
} from '../options.ts'
import type { ConsumeOptions } from './consume.ts'
import type { ProduceOptions } from './produce.ts'

const STORAGE_VERBS = {
  info: 'show the log directories of a node',
  format: 'format the log directories of a node',
  'random-uuid': 'print a random id for a new cluster',
  'version-mapping': 'show the feature levels of a release',
  'feature-dependencies': 'show what a level of a feature requires',
}

/** `samsa storage`. Kafka's storage tool reads the arguments, and has the help of each verb. */
export function storage(parent: Command, terminal: Terminal, exit: (code: number) => void): void {
  const passOn = (command: Command, words: readonly string[]): Command =>
    command
      .passThroughOptions()
      .allowUnknownOption()
      .allowExcessArguments()
      .action(async () =>
        exit(await (await import('./storage.ts')).storage(terminal, [...words, ...command.args])),
      )
  for (const [verb, description] of Object.entries(STORAGE_VERBS))
    passOn(parent.command(verb), [verb]).description(description).helpOption(false)
  // The tool also reports a missing or unknown verb.
  passOn(parent, []).addHelpText(
    'after',
    '\nThe options, messages and exit codes are those of kafka-storage.',
  )
}

type Verbs<Verb> = (
  terminal: Terminal,
  verb: Verb,
  names: string[],
  options: never,
) => Promise<void>

/** Returns a function that adds a verb of a `verbCommand`. */
function verbsOf<Verb extends string>(
  parent: Command,
  terminal: Terminal,
  load: () => Promise<Verbs<Verb>>,
): (verb: Verb, description: string) => Command {
  return (verb, description) => {
    const command = bootstrap(parent.command(verb)).description(description).addOption(jsonOption())
    return command.action(
      async () => await (await load())(terminal, verb, command.args, command.opts<never>()),
    )
  }
}

/** The verbs of `samsa topics` that manage topics. */
export function topics(parent: Command, terminal: Terminal): void {
  const verb = verbsOf(parent, terminal, async () => (await import('./topics.ts')).topics)
  const internal = ['--internal', "include the cluster's internal topics"] as const
  verb('list', 'list the names of the topics').option(...internal)
  verb('describe', 'show the partitions, replicas and configs of topics')
    .argument('[topics...]', 'by default all')
    .option(...internal)
  verb('create', 'create topics')
    .argument('<topics...>')
    .option('--partitions <count>', "the number of partitions; by default the cluster's", integer)
    .option(
      '--replication-factor <count>',
      "the number of replicas; by default the cluster's",
      integer,
    )
    .option('--topic-config <name=value...>', 'a config of the topic', collect)
    .option('--if-not-exists', 'ignore existing topics')
  verb('alter', 'add partitions to topics, or change their configs')
    .argument('<topics...>')
    .option('--partitions <count>', 'the new number of partitions', integer)
    .option(
      '--topic-config <name=value...>',
      'a config of the topic; name= restores the default',
      collect,
    )
  verb('delete', 'delete topics with their records')
    .argument('<topics...>')
    .option('--if-exists', 'ignore missing topics')
}

/** `samsa topics produce`. */
export function produce(command: Command, terminal: Terminal, exit: (code: number) => void): void {
  command
    .description(
      'write lines of standard input (or a file) to a topic, one record a line, byte for byte',
    )
    .argument('<topic>')
    .option('--file <file>', 'read this file instead of standard input')
    .option('--partition <number>', 'write only to this partition', integer)
    .option(
      '-k, --key-separator <text>',
      'the text between key and value; without it the whole line is the value',
    )
    .addOption(
      new Option(
        '--tombstones',
        'each line is a key, which gets the value null: a compacted topic deletes it',
      ).conflicts(['keySeparator', 'nullMarker', 'valueFormat', 'valueMessage']),
    )
    .option('--null-marker <text>', 'write a key or a value with this text as null')
    .option('--value-message <name>', 'the Protobuf message of values; by default the first')
    .option('--key-message <name>', 'the same for keys')
    .option('-H, --header <name=value...>', 'a header for every record', collect, [])
    .option(
      '--acks <acks>',
      'all, 1 or 0; with all, the producer is idempotent; with 0, rejected records go unnoticed',
      'all',
    )
    .addOption(
      new Option('-z, --compression <codec>', 'compress the batches')
        .choices(['none', 'gzip', 'snappy', 'lz4', 'zstd'])
        .default('none'),
    )
    .option('--batch-size <bytes>', 'the maximum size of a batch', integer, 128 * 1024)
    .addOption(
      durationOption('--linger', 'how long a batch waits for more records', {
        byDefault: '5ms',
        unit: 'ms',
      }),
    )
    .option('-q, --quiet', 'print no progress and no summary', false)
    .addOption(jsonOption('print the summary as JSON'))
  bootstrap(
    payloadFormats(command, 'schema (from JSON) if the topic has one, or else bytes'),
  ).action(async (topic: string, options: ProduceOptions) =>
    exit(await (await import('./produce.ts')).produce(terminal, topic, options)),
  )
}

/** `samsa topics consume`. */
export function consume(command: Command, terminal: Terminal, exit: (code: number) => void): void {
  command
    .description('print the records of a topic, one a line')
    .argument('<topic>')
    .option('--partition <number...>', 'read only these partitions', integers, [])
    .option('--from-beginning', 'start at the first record instead of the end', false)
    .addOption(
      new Option(
        '--from <place>',
        'start at an offset, earliest, latest, a time such as 2026-01-31T12:00:00Z, or @ and milliseconds since 1970',
      ).conflicts('fromBeginning'),
    )
    .addOption(
      new Option(
        '--last <count>',
        'print the newest records of all these partitions together, the oldest first, and stop. Timestamps decide between partitions',
      )
        .argParser(integerFrom(1))
        .conflicts(['from', 'fromBeginning', 'group']),
    )
    .addOption(
      new Option('-f, --follow', 'after --last, keep printing new records').conflicts('untilEnd'),
    )
    .option('-n, --limit <count>', 'stop after this number of records', integer)
    .option('--until-end', 'stop at the end that the topic has when the command starts', false)
    .addOption(
      durationOption('--timeout', 'stop when no record arrives for this time', { unit: 'ms' }),
    )
    .addOption(
      new Option('--format <format>', 'the format of a record')
        .choices(['value', 'key-value', 'json'])
        .default('value'),
    )
    .addOption(jsonOption('the same as --format json').conflicts('format'))
    .option(
      '--null-marker <text>',
      'print this for a null key or value, as produce reads it; JSON needs none',
    )
    .option(
      '-g, --group <id>',
      "read as a member of this group: start at the group's offsets and commit the offsets of printed records. Where a group starts at the end, that offset is committed too",
    )
    .option('--read-committed', 'omit records of open and aborted transactions', false)
    .option('-q, --quiet', 'print no progress and no summary', false)
  bootstrap(
    payloadFormats(
      command,
      'schemas and counts are decoded, but --format value into a pipe or a file keeps the bytes',
    ),
  ).action(async (topic: string, options: ConsumeOptions & { readonly json?: boolean }) => {
    const format = options.json ? 'json' : options.format
    exit(await (await import('./consume.ts')).consume(terminal, topic, { ...options, format }))
  })
}

/** `samsa groups`. */
export function groups(parent: Command, terminal: Terminal): void {
  const verb = verbsOf(parent, terminal, async () => (await import('./groups.ts')).groups)
  verb('list', 'list the groups with their types and states')
  verb('describe', 'show the offsets and the lag of groups')
    .argument('<groups...>')
    .option('--members', 'show the members instead')
  verb('reset', 'move the offsets of groups without members')
    .argument('<groups...>')
    .option(
      '-t, --topic <name...>',
      'only this topic, or only some partitions as topic:0,1',
      collect,
    )
    .requiredOption(
      '--to <place>',
      'earliest, latest, an offset, a time such as 2026-01-31T12:00:00Z, or by +n or -n',
    )
    .option('--execute', 'change the offsets; without this option they are only shown')
  verb('delete', 'delete groups with their offsets').argument('<groups...>')
}

/** `samsa transactions`. */
export function transactions(parent: Command, terminal: Terminal): void {
  const load = async () => (await import('./transactions.ts')).transactions
  const verb = verbsOf(parent, terminal, load)
  const places = ['[topics...]', 'topics, or partitions such as orders-0; by default all'] as const
  verb('list', 'list the transactional ids with their states')
  verb('describe', 'show the producers and the partitions of transactional ids').argument(
    '<ids...>',
  )
  verb('describe-producers', 'show the producers that partitions know').argument(...places)
  verb('find-hanging', 'list the open transactions that no coordinator knows')
    .argument(...places)
    .addOption(
      durationOption('--older-than', 'only transactions that are open for longer than this', {
        byDefault: '15m',
        unit: 'ms',
      }),
    )
  verb('abort', 'abort a hanging transaction')
    .argument('<partition>', 'such as orders-0')
    .requiredOption('--start-offset <offset>', 'the first offset of the transaction', integer)
}
