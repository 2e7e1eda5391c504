import type { JoptSpec } from '../options/jopt-option.ts'
import { adminConfig, helpAndVersion } from '../options/usual-options.ts'

export const reassignOptions: readonly JoptSpec[] = [
  ...helpAndVersion,
  {
    names: ['verify'],
    description:
      'Verify if the reassignment completed as specified by the --reassignment-json-file option. If there is a throttle engaged for the replicas specified, and the rebalance has completed, the throttle will be removed',
  },
  {
    names: ['generate'],
    description:
      'Generate a candidate partition reassignment configuration. Note that this only generates a candidate assignment, it does not execute it.',
  },
  {
    names: ['execute'],
    description: 'Kick off the reassignment as specified by the --reassignment-json-file option.',
  },
  { names: ['cancel'], description: 'Cancel an active reassignment.' },
  { names: ['list'], description: 'List all active partition reassignments.' },
  {
    names: ['bootstrap-server'],
    description: 'the server(s) to use for bootstrapping.',
    argument: 'optional',
    placeholder: 'Server(s) to use for bootstrapping',
  },
  adminConfig('Admin client property file'),
  {
    names: ['reassignment-json-file'],
    description:
      'The JSON file with the partition reassignment configurationThe format to use is - \n{"partitions":\n\t[{"topic": "foo",\n\t  "partition": 1,\n\t  "replicas": [1,2,3],\n\t  "log_dirs": ["dir1","dir2","dir3"] }],\n"version":1\n}\nNote that "log_dirs" is optional. When it is specified, its length must equal the length of the replicas list. The value in this list can be either "any" or the absolution path of the log directory on the broker. If absolute log directory path is specified, the replica will be moved to the specified log directory on the broker.',
    placeholder: 'manual assignment json file path',
  },
  {
    names: ['topics-to-move-json-file'],
    description:
      'Generate a reassignment configuration to move the partitions of the specified topics to the list of brokers specified by the --broker-list option. The format to use is - \n{"topics":\n\t[{"topic": "foo"},{"topic": "foo1"}],\n"version":1\n}',
    placeholder: 'topics to reassign json file path',
  },
  {
    names: ['broker-list'],
    description:
      'The list of brokers to which the partitions need to be reassigned in the form "0,1,2". This is required if --topics-to-move-json-file is used to generate reassignment configuration',
    placeholder: 'brokerlist',
  },
  {
    names: ['bootstrap-controller'],
    description:
      'The controller to use for reassignment. By default, the tool will get the quorum controller. This option supports the actions --cancel and --list.',
    argument: 'optional',
    placeholder: 'bootstrap controller to connect to',
  },
  { names: ['disable-rack-aware'], description: 'Disable rack aware replica assignment' },
  {
    names: ['throttle'],
    description:
      'The movement of partitions between brokers will be throttled to this value (bytes/sec). This option can be included with --execute when a reassignment is started, and it can be altered by resubmitting the current reassignment along with the --additional flag. The throttle rate should be at least 1 KB/s.',
    type: 'Long',
    placeholder: 'throttle',
    defaults: ['-1'],
  },
  {
    names: ['replica-alter-log-dirs-throttle'],
    description:
      'The movement of replicas between log directories on the same broker will be throttled to this value (bytes/sec). This option can be included with --execute when a reassignment is started, and it can be altered by resubmitting the current reassignment along with the --additional flag. The throttle rate should be at least 1 KB/s.',
    type: 'Long',
    placeholder: 'replicaAlterLogDirsThrottle',
    defaults: ['-1'],
  },
  {
    names: ['timeout'],
    description: 'The maximum time in ms to wait for log directory replica assignment to begin.',
    type: 'Long',
    placeholder: 'timeout',
    defaults: ['10000'],
  },
  {
    names: ['additional'],
    description:
      'Execute this reassignment in addition to any other ongoing ones. This option can also be used to change the throttle of an ongoing reassignment.',
  },
  { names: ['preserve-throttles'], description: 'Do not modify broker or topic throttles.' },
  {
    names: ['disallow-replication-factor-change'],
    description:
      "Denies the ability to change a partition's replication factor as part of this reassignment through adding validation against it.",
  },
]
