import { helpArgument } from '../options/argparse-spec.ts'
import type { ParserSpec } from '../options/argparse-spec.ts'

export const transactionsParser: ParserSpec = {
  prog: 'kafka-transactions.sh',
  description:
    'This tool is used to analyze the transactional state of producers in the cluster. It can be used to detect and recover from hanging transactions.',
  arguments: [
    helpArgument,
    {
      flags: ['-v', '--version'],
      help: 'show the version of this Kafka distribution and exit',
      action: 'version',
    },
    {
      flags: ['--command-config'],
      help: 'property file containing configs to be passed to admin client',
      metavar: 'FILE',
    },
    {
      flags: ['--bootstrap-server'],
      help: 'hostname and port for the broker to connect to, in the form `host:port`  (multiple comma-separated entries can be given)',
      required: true,
      metavar: 'host:port',
    },
  ],
  commands: {
    title: 'commands',
    metavar: 'COMMAND',
    parsers: [
      {
        command: 'list',
        help: 'list transactions',
        arguments: [
          helpArgument,
          {
            flags: ['--duration-filter'],
            help: 'Duration (in millis) to filter by: if < 0, all transactions will be returned; otherwise, only transactions running longer than this duration will be returned',
            type: 'Long',
          },
          {
            flags: ['--transactional-id-pattern'],
            help: 'Transactional id regular expression pattern to filter by',
          },
        ],
      },
      {
        command: 'describe',
        help: 'describe the state of an active transactional-id',
        description: 'Describe the state of an active transactional-id.',
        arguments: [
          helpArgument,
          {
            flags: ['--transactional-id'],
            help: 'transactional id',
            required: true,
          },
        ],
      },
      {
        command: 'describe-producers',
        help: 'describe the states of active producers for a topic partition',
        arguments: [
          helpArgument,
          {
            flags: ['--broker-id'],
            help: 'optional broker id to describe the producer state on a specific replica',
            type: 'Integer',
          },
          { flags: ['--topic'], help: 'topic name', required: true },
          {
            flags: ['--partition'],
            help: 'partition number',
            required: true,
            type: 'Integer',
          },
        ],
      },
      {
        command: 'abort',
        help: 'abort a hanging transaction (requires administrative privileges)',
        arguments: [
          helpArgument,
          { flags: ['--topic'], help: 'topic name', required: true },
          {
            flags: ['--partition'],
            help: 'partition number',
            required: true,
            type: 'Integer',
          },
          {
            flags: ['--start-offset'],
            help: 'start offset of the transaction to abort',
            type: 'Long',
            group: 0,
          },
          {
            flags: ['--producer-id'],
            help: 'producer id',
            type: 'Long',
            group: 1,
          },
          {
            flags: ['--producer-epoch'],
            help: 'producer epoch',
            type: 'Short',
            group: 1,
          },
          {
            flags: ['--coordinator-epoch'],
            help: 'coordinator epoch',
            type: 'Integer',
            group: 1,
          },
        ],
        groups: [
          {
            title: 'Brokers on versions 3.0 and above',
            description:
              'For newer brokers, only the start offset of the transaction to be aborted is required',
          },
          {
            title: 'Brokers on versions older than 3.0',
            description: 'For older brokers, you must provide all of these arguments',
          },
        ],
      },
      {
        command: 'find-hanging',
        help: 'find hanging transactions',
        arguments: [
          helpArgument,
          {
            flags: ['--broker-id'],
            help: 'broker id to search for hanging transactions',
            type: 'Integer',
          },
          {
            flags: ['--max-transaction-timeout'],
            help: 'maximum transaction timeout in minutes to limit the scope of the search (15 minutes by default)',
            defaultText: '15',
            type: 'Integer',
          },
          {
            flags: ['--topic'],
            help: 'topic name to limit search to (required if --partition is specified)',
          },
          { flags: ['--partition'], help: 'partition number', type: 'Integer' },
        ],
      },
      {
        command: 'forceTerminateTransaction',
        help: 'Force abort an ongoing transaction on transactionalId (requires administrative privileges)',
        description: 'Force abort an ongoing transaction on transactionalId',
        arguments: [
          helpArgument,
          {
            flags: ['--transactionalId'],
            help: 'transactional id',
            required: true,
          },
        ],
      },
    ],
  },
}
