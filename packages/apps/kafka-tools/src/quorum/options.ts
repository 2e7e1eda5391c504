import { helpArgument } from '../options/argparse-spec.ts'
import type { ParserSpec } from '../options/argparse-spec.ts'

export const quorumParser: ParserSpec = {
  prog: 'kafka-metadata-quorum',
  description: 'This tool describes kraft metadata quorum status.',
  defaultHelp: true,
  arguments: [
    helpArgument,
    {
      flags: ['--bootstrap-server'],
      help: 'A comma-separated list of host:port pairs to use for establishing the connection to the Kafka cluster.',
      group: 0,
    },
    {
      flags: ['--bootstrap-controller'],
      help: 'A comma-separated list of host:port pairs to use for establishing the connection to the Kafka controllers.',
      group: 0,
    },
    {
      flags: ['--command-config'],
      help: 'Property file containing configs to be passed to Admin Client. For add-controller, the file is used to specify the controller properties as well.',
    },
  ],
  groups: [{ mutex: true, required: true }],
  commands: {
    parsers: [
      {
        command: 'describe',
        help: 'Describe the metadata quorum info',
        arguments: [
          helpArgument,
          {
            flags: ['--status'],
            help: 'A short summary of the quorum status and the other provides detailed information about the status of replication.',
            action: 'storeTrue',
            group: 0,
          },
          {
            flags: ['--replication'],
            help: 'Detailed information about the status of replication',
            action: 'storeTrue',
            group: 1,
          },
          {
            flags: ['--human-readable'],
            help: 'Human-readable output',
            action: 'storeTrue',
            group: 1,
          },
        ],
        groups: [{ title: 'Status' }, { title: 'Replication' }],
      },
      {
        command: 'add-controller',
        help: 'Add a controller to the KRaft controller cluster',
        arguments: [
          helpArgument,
          {
            flags: ['--dry-run'],
            help: 'True if we should print what would be done, but not do it.',
            action: 'storeTrue',
          },
        ],
      },
      {
        command: 'remove-controller',
        help: 'Remove a controller from the KRaft controller cluster',
        arguments: [
          helpArgument,
          {
            flags: ['--controller-id', '-i'],
            help: 'The id of the controller to remove.',
            required: true,
            type: 'Integer',
          },
          {
            flags: ['--controller-directory-id', '-d'],
            help: 'The directory ID of the controller to remove.',
            required: true,
          },
          {
            flags: ['--dry-run'],
            help: 'True if we should print what would be done, but not do it.',
            action: 'storeTrue',
          },
          {
            flags: ['--unregister'],
            help: 'If set, also unregister the controller after successfully removing it from the voter set.',
            action: 'storeTrue',
          },
        ],
      },
    ],
  },
}
