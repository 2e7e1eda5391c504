import { InvalidArgumentError, Option } from 'commander'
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
  parseTimeMs,
  registryOption,
} from '../options.ts'

const STORE = 'a folder, or s3://bucket/prefix'
const PARTS = ['settings', 'users', 'acls', 'quotas', 'schemas', 'connectors']
const S3_HELP =
  '\nFor S3, the environment gives the keys and the server: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION, AWS_ENDPOINT_URL.'

/** `samsa backup`. It works with any Kafka cluster. */
export function backup(parent: Command, terminal: Terminal, exit: (code: number) => void): void {
  const commands = () => import('./backup.ts')
  bootstrap(parent.command('create'))
    .description(
      'save topics with their configs and groups, or all with ACLs and quotas; each run adds what is new',
    )
    .argument('[topics...]', 'by default all that are not internal')
    .requiredOption('--to <store>', STORE)
    .addOption(keyOption('encrypt the backup with this file of samsa keys create'))
    .option('--no-groups', 'leave out the offsets of groups')
    .addOption(
      durationOption('--max-wait', 'how long to wait for a transaction that is open at the start', {
        byDefault: '70s',
      }),
    )
    .addOption(jsonOption())
    .addHelpText(
      'after',
      `${S3_HELP}\nA run saves all that is available. The exit code is 3 if it lacks something.`,
    )
    .action(async (topics: string[], flags) =>
      exit(await (await commands()).backup(terminal, topics, flags)),
    )
  bootstrap(ofStore(parent.command('restore')))
    .description(
      'create topics from a backup, as they were at its end or at a time; after a failure, repeat it',
    )
    .argument('[topics...]', 'by default all of the last run')
    .option('--at <time>', 'the point in time, such as 2026-12-24T18:00:00Z or @milliseconds', time)
    .option('--run <time>', 'ignore the runs after this one', time)
    .option('--rename <old=new>', 'restore a topic under another name; can be repeated', pair)
    .option(
      '--topic-config <name=value>',
      'replace a config of the topics, or with name= remove it; can be repeated',
      pair,
    )
    .option(
      '--replication-factor <count>',
      'by default the saved one, but at most the number of brokers',
      integerFrom(1),
    )
    .option('--renumber', 'give the records the offsets from 0 on, as on Apache Kafka')
    .option('--no-groups', 'do not commit the offsets of groups')
    .option('--without <part,…>', `leave out some of: ${PARTS.join(', ')}`, parts)
    .option('--accept-loss', 'go on although something would be lost; the exit code is then 3')
    .option(
      '--skip-damaged',
      'leave out the records of objects that are missing or damaged; the exit code is then 3',
    )
    .action(async (topics: string[], flags) =>
      exit(await (await commands()).restore(terminal, topics, flags)),
    )
  const list = bootstrap(parent.command('list'))
  // It needs no cluster, but scripts give the same connection to all verbs.
  for (const option of list.options) option.hideHelp()
  ofStore(list)
    .description('list the runs of a backup')
    .action(async (flags) => await (await commands()).list(terminal, flags))
  bootstrap(ofStore(parent.command('verify')))
    .description(
      'check all objects, and name what the runs could not save; the exit code is 1 if the backup is damaged, and 3 if it is incomplete',
    )
    .option('--compare', 'also compare the last run with the records in the cluster')
    .action(async (flags) => exit(await (await commands()).verify(terminal, flags)))
}

/** `samsa topics snapshot`. */
export function snapshot(command: Command, terminal: Terminal): void {
  bootstrap(command)
    .description(
      'write a range of a topic with its schemas and group offsets to a file, for startKafka({ snapshot }) in a test',
    )
    .argument('<topic>')
    .option('-o, --out <file>', 'by default standard output')
    .addOption(jsonOption('the same without it'))
    .option('--from <offset|time>', 'the first record; by default the earliest', bound)
    .option('--to <offset|time>', 'the first record that is left out; by default the end', bound)
    .option(
      '--last-offsets <count>',
      'at most this many offsets of each partition, from the end of the range',
      integer,
    )
    .option('--partition <number>', 'only this partition has records; can be repeated', integers)
    .option('-g, --group <id>', 'only the offsets of this group; can be repeated', collect)
    .option('--no-groups', 'leave out the offsets of groups')
    .addOption(registryOption())
    .option('--no-schemas', 'leave out the schemas')
    .option(
      '--max-bytes <bytes>',
      'reject a larger range',
      integerFrom(1, 256 * 1024 * 1024),
      64 * 1024 * 1024,
    )
    .action(
      async (topic: string, flags) =>
        await (await import('./snapshot.ts')).snapshot(terminal, topic, flags),
    )
}

function ofStore(command: Command): Command {
  return command
    .requiredOption('--from <store>', STORE)
    .addOption(keyOption('the keys of an encrypted backup'))
    .addOption(jsonOption())
    .addHelpText('after', S3_HELP)
}

function keyOption(description: string): Option {
  return new Option('--key-file <file>', description).env('SAMSA_BACKUP_KEY_FILE')
}

function time(text: string): number {
  const timeMs = parseTimeMs(text)
  if (timeMs === undefined)
    throw new InvalidArgumentError(
      'Expected a time such as 2026-12-24T18:00:00Z, or @ and milliseconds since 1970.',
    )
  return timeMs
}

function parts(text: string, before: string[] = []): string[] {
  const given = text.split(',')
  if (!given.every((part) => PARTS.includes(part)))
    throw new InvalidArgumentError(`Expected some of ${PARTS.join(', ')}.`)
  return [...before, ...given]
}

function bound(text: string): number | { atOrAfterMs: number } {
  return /^\d+$/.test(text) ? integer(text) : { atOrAfterMs: time(text) }
}

function pair(text: string, before: [string, string][] = []): [string, string][] {
  const at = text.indexOf('=')
  if (at < 1) throw new InvalidArgumentError('Expected a name, = and a value.')
  const name = text.slice(0, at)
  if (before.some(([other]) => other === name))
    throw new InvalidArgumentError(`${name} is given twice.`)
  return [...before, [name, text.slice(at + 1)]]
}
