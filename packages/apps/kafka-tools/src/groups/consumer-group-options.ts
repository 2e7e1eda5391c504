import type { JoptSpec } from '../options/jopt-option.ts'
import {
  groupTimeout,
  helpAndVersion,
  requiredServer,
  allResetOptions,
} from '../options/usual-options.ts'

export const consumerGroupOptions: readonly JoptSpec[] = [
  ...helpAndVersion,
  requiredServer(
    'The server(s) to connect to. REQUIRED for all options except for --validate-regex.',
  ),
  {
    names: ['group'],
    description: 'The consumer group id.',
    placeholder: 'group id',
  },
  {
    names: ['topic'],
    description:
      'The topic whose offset information should be deleted or reset. In `reset-offsets` case, partitions can be specified using this format: `topic:0,1,2`, where 0,1,2 are the partitions to be included. Reset-offsets also supports multiple topics.',
    placeholder: 'topic',
  },
  { names: ['all-topics'], description: 'Apply to all topics.' },
  { names: ['list'], description: 'List all consumer groups.' },
  {
    names: ['describe'],
    description:
      'Describe consumer group and list offset lag (number of messages not yet processed) related to given group.',
  },
  { names: ['all-groups'], description: 'Apply to all consumer groups.' },
  {
    names: ['delete'],
    description:
      'Delete topic partition offsets and ownership information for one or more consumer groups.',
  },
  groupTimeout(
    'the group stabilizes (when the group is just created, or is going through some changes).',
  ),
  {
    names: ['command-config'],
    description: 'Property file containing configs to be passed to Admin Client and Consumer.',
    placeholder: 'command config property file',
  },
  {
    names: ['reset-offsets'],
    description:
      'Reset offsets of consumer group. Supports one consumer group at a time, and instances should be inactive\nHas 2 execution options: --dry-run (the default) to plan which offsets to reset, and --execute to update the offsets. \nAdditionally, the --export option can be used to generate the offsets in CSV format for export to a file.\nYou must choose one of the following reset specifications: --to-datetime, --by-duration, --to-earliest, --to-latest, --shift-by, --from-file, --to-current, --to-offset.\nTo define the scope, use --all-topics or --topic. The scope must be specified unless you use --from-file.',
  },
  {
    names: ['delete-offsets'],
    description:
      'Delete offsets of consumer group. Supports one consumer group at a time, and multiple topics.',
  },
  {
    names: ['dry-run'],
    description:
      'Output offset reset information without executing the operation. Supported operation: reset-offsets.',
  },
  ...allResetOptions,
  {
    names: ['members'],
    availableIf: ['describe'],
    description:
      'Describe members of the group. This option may be used with the --describe option only.\nExample: --bootstrap-server localhost:9092 --describe --group group1 --members',
  },
  {
    names: ['verbose'],
    availableIf: ['describe'],
    description:
      'Provide additional information, if any, when describing the group. This option may be used with the --describe option only.',
  },
  {
    names: ['offsets'],
    availableIf: ['describe'],
    description:
      'Describe the group and list all topic partitions in the group along with their offset lag. This is the default sub-action of and may be used with the --describe option only.\nExample: --bootstrap-server localhost:9092 --describe --group group1 --offsets',
  },
  {
    names: ['state'],
    availableIf: ['describe', 'list'],
    description:
      'When specified with --describe, it displays the state of the group.\nExample: --bootstrap-server localhost:9092 --describe --group group1 --state\nWhen specified with --list, it displays the states of the groups. It can also be used to list groups with specific states.\nExample: --bootstrap-server localhost:9092 --list --state stable,empty\nThis option may be used with --describe and --list options only.',
    argument: 'optional',
  },
  {
    names: ['type'],
    availableIf: ['list'],
    description:
      'When specified with --list, it displays the types of the groups. It can also be used to list groups with specific types.\nExample: --bootstrap-server localhost:9092 --list --type classic,consumer\nThis option may be used with the --list option only.',
    argument: 'optional',
  },
  {
    names: ['validate-regex'],
    description: 'Validate the syntax of the regular expression according to the RE2 format.',
    placeholder: 'regex',
  },
]
