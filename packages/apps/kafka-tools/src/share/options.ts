import { consoleConsumerOptions } from '../console/consumer-options.ts'
import type { ParserSpec } from '../options/argparse-spec.ts'
import { valueKey } from '../options/argparse-spec.ts'
import type { JoptSpec } from '../options/jopt-option.ts'
import { consumerPerformanceOptions } from '../perf/consumer-options.ts'
import { verifiableConsumerParser } from '../verifiable/consumer-options.ts'

const without = (specs: readonly JoptSpec[], names: string): JoptSpec[] =>
  specs.filter((spec) => !names.split(' ').includes(spec.names[0] ?? ''))

export const consoleShareOptions: readonly JoptSpec[] = [
  ...without(
    consoleConsumerOptions,
    'include partition offset from-beginning isolation-level skip-message-on-error consumer.config group',
  ),
  {
    names: ['consumer-config'],
    description: '(DEPRECATED) The old name of --command-config.',
    placeholder: 'config file',
  },
  {
    names: ['group'],
    description: 'The share group. By default console-share-consumer.',
    placeholder: 'share group id',
  },
  { names: ['reject'], description: 'Rejects each record after printing it.' },
  {
    names: ['release'],
    description: 'Releases each record after printing it, so that it is delivered again.',
  },
  {
    names: ['reject-message-on-error'],
    description: 'Rejects a record that the formatter cannot print, and goes on.',
  },
]

export const sharePerformanceOptions: readonly JoptSpec[] = [
  ...without(consumerPerformanceOptions, 'include from-latest group threads'),
  {
    names: ['group'],
    description: 'The share group.',
    placeholder: 'gid',
    defaults: ['perf-share-consumer'],
  },
  {
    names: ['threads'],
    description: 'The number of share consumers.',
    type: 'Integer',
    placeholder: 'count',
    defaults: ['1'],
  },
  {
    names: ['show-consumer-stats'],
    description: 'Also prints the figures of each share consumer.',
  },
]

const COMMON = new Set([
  'help',
  'bootstrapServer',
  'topic',
  'groupId',
  'maxMessages',
  'verbose',
  'commandConfigFile',
])

export const verifiableShareParser: ParserSpec = {
  ...verifiableConsumerParser,
  prog: 'verifiable-share-consumer',
  description:
    'Reads a topic in a share group, and prints what it receives and acknowledges as lines of JSON.',
  arguments: [
    ...verifiableConsumerParser.arguments.filter((spec) => COMMON.has(valueKey(spec))),
    {
      flags: ['--acknowledgement-mode'],
      dest: 'mode',
      help: "When acknowledgements are sent: 'auto' with the next poll, 'async' at once, 'sync' at once and waiting for the result",
      metavar: 'ACKNOWLEDGEMENT-MODE',
      defaultText: 'auto',
    },
    {
      flags: ['--ack-pattern'],
      dest: 'pattern',
      help: "A list of accept, release, reject and renew. A record gets the entry at its offset modulo the length. Locks are renewed automatically, so 'renew' stands for the entry after it.",
      metavar: 'ACK-PATTERN',
    },
    {
      flags: ['--offset-reset-strategy'],
      dest: 'reset',
      help: "Sets share.auto.offset.reset of the group to 'earliest' or 'latest'",
      metavar: 'OFFSET-RESET-STRATEGY',
    },
  ],
}
