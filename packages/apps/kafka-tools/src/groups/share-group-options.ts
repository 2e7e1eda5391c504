import type { JoptSpec } from '../options/jopt-option.ts'
import {
  adminConfig,
  groupTimeout,
  helpAndVersion,
  requiredServer,
  usualResetOptions,
} from '../options/usual-options.ts'

export const shareGroupOptions: readonly JoptSpec[] = [
  ...helpAndVersion,
  requiredServer(),
  {
    names: ['group'],
    description: 'The share group id.',
    placeholder: 'group id',
  },
  {
    names: ['topic'],
    description:
      'The topic whose offset information should be deleted or reset. When resetting offsets, partitions can be specified using this format: `topic:0,1,2`, where 0,1,2 are the partitions to be included.',
    placeholder: 'topic',
  },
  {
    names: ['all-topics'],
    description: 'Apply to all topics. Supported operation: reset-offsets.',
  },
  { names: ['list'], description: 'List all share groups.' },
  { names: ['describe'], description: 'Describe share group, members and offset information.' },
  { names: ['all-groups'], description: 'Apply to all share groups.' },
  { names: ['delete'], description: 'Delete share group.' },
  groupTimeout(),
  adminConfig(),
  {
    names: ['reset-offsets'],
    description:
      'Reset offsets of share group. Supports one share group at a time, and instances must be inactive.\nHas 2 execution options: --dry-run to plan which offsets to reset, and --execute to reset the offsets. \nAdditionally, the --export option can be used to generate the offsets in CSV format for export to a file.\nYou must choose one of the following reset specifications: --to-datetime, --to-earliest, --to-latest, --from-file, --to-current, --to-offset.\nTo define the scope, use --all-topics or --topic. The scope must be specified unless you use --from-file.\nFails if neither --dry-run nor --execute is specified.',
  },
  {
    names: ['delete-offsets'],
    description:
      'Delete offsets of share group. Supports one share group at a time, and multiple topics.',
  },
  {
    names: ['dry-run'],
    description:
      'Output offset reset information without executing the operation. Supported operation: reset-offsets.',
  },
  ...usualResetOptions,
  {
    names: ['members'],
    availableIf: ['describe'],
    description:
      'Describe members of the group. This option may be used with the --describe option only.',
  },
  {
    names: ['offsets'],
    availableIf: ['describe'],
    description:
      'Describe the group and list all topic partitions in the group along with their offset information. This is the default sub-action and may be used with the --describe option only.',
  },
  {
    names: ['state'],
    availableIf: ['describe', 'list'],
    description:
      'When specified with --describe, it displays the state of the group.\nWhen specified with --list, it displays the state of all groups. It can also be used to list groups with specific states. Valid values are Empty, Stable and Dead.',
    argument: 'optional',
  },
  {
    names: ['verbose'],
    availableIf: ['describe'],
    description:
      'Provide additional information, if any, when describing the group. This option may be used with the --describe option only.',
  },
]
