import { helpArgument } from '../options/argparse-spec.ts'
import type { ParserSpec } from '../options/argparse-spec.ts'

/** Where the cluster is: every command takes it. */
const connection: ParserSpec['arguments'] = [
  helpArgument,
  {
    flags: ['--bootstrap-server', '-b'],
    help: 'A list of host/port pairs to use for establishing the connection to the Kafka cluster.',
    group: 0,
  },
  {
    flags: ['--bootstrap-controller', '-C'],
    help: 'A list of host/port pairs to use for establishing the connection to the KRaft controllers.',
    group: 0,
  },
  {
    flags: ['--config'],
    help: '(DEPRECATED) A property file containing configurations for the Admin client. This option will be removed in a future version. Use --command-config instead.',
  },
  {
    flags: ['--command-config', '-c'],
    help: 'Config properties file for the Admin client.',
  },
]

export const clusterToolParser: ParserSpec = {
  prog: 'kafka-cluster',
  description: 'The Kafka cluster tool.',
  defaultHelp: true,
  arguments: [helpArgument],
  commands: {
    parsers: [
      {
        command: 'cluster-id',
        help: 'Get information about the ID of a cluster.',
        arguments: [...connection],
        groups: [{ mutex: true, required: true }],
      },
      {
        command: 'unregister',
        help: 'Unregister a broker.',
        arguments: [
          ...connection,
          {
            flags: ['--id', '-i'],
            help: 'The ID of the broker to unregister.',
            required: true,
            type: 'Integer',
          },
        ],
        groups: [{ mutex: true, required: true }],
      },
      {
        command: 'unregister-controller',
        help: 'Unregister a controller.',
        arguments: [
          ...connection,
          {
            flags: ['--id', '-i'],
            help: 'The ID of the controller to unregister.',
            required: true,
            type: 'Integer',
          },
        ],
        groups: [{ mutex: true, required: true }],
      },
      {
        command: 'list-endpoints',
        help: 'List endpoints',
        arguments: [
          ...connection,
          {
            flags: ['--include-fenced-brokers'],
            help: 'Whether to include fenced brokers when listing broker endpoints',
            action: 'storeTrue',
          },
        ],
        groups: [{ mutex: true, required: true }],
      },
      {
        command: 'api-versions',
        help: 'Get information about the api versions of the brokers or controllers.',
        arguments: [...connection],
        groups: [{ mutex: true, required: true }],
      },
    ],
  },
}
