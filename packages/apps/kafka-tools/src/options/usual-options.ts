import type { JoptSpec } from './jopt-option.ts'

/** Options that several of Kafka's tools describe in the same words. */
export const helpAndVersion: readonly JoptSpec[] = [
  { names: ['help'], description: 'Print usage information.' },
  { names: ['version'], description: 'Display Kafka version.' },
]

/** `--command-config`; tools differ in what they call its value. */
export const adminConfig = (placeholder = 'command config property file'): JoptSpec => ({
  names: ['command-config'],
  description: 'Property file containing configs to be passed to Admin Client.',
  placeholder,
})

export const requiredServer = (
  description = 'REQUIRED: The server(s) to connect to.',
): JoptSpec => ({
  names: ['bootstrap-server'],
  description,
  placeholder: 'server to connect to',
})

/** The `--timeout` option of the group tools. */
export const groupTimeout = (until = 'the group stabilizes.'): JoptSpec => ({
  names: ['timeout'],
  description: `The timeout that can be set for some use cases. For example, it can be used when describing the group to specify the maximum amount of time in milliseconds to wait before ${until}`,
  type: 'Long',
  placeholder: 'timeout (ms)',
  defaults: ['30000'],
})

/** The options and targets of `--reset-offsets` for all group types. */
export const usualResetOptions: readonly JoptSpec[] = [
  {
    names: ['execute'],
    description: 'Execute the offset reset operation. Supported operation: reset-offsets.',
  },
  {
    names: ['export'],
    description:
      'Generate offset reset information in CSV format for export to a file. Supported operation: reset-offsets.',
  },
  {
    names: ['to-offset'],
    description: 'Reset offsets to a specific offset.',
    type: 'Long',
    placeholder: 'offset',
  },
  {
    names: ['from-file'],
    description: 'Reset offsets to values defined in CSV file.',
    placeholder: 'path to CSV file',
  },
  {
    names: ['to-datetime'],
    description: "Reset offsets to offset from datetime. Format: 'YYYY-MM-DDThh:mm:ss.sss'",
    placeholder: 'datetime',
  },
  { names: ['to-earliest'], description: 'Reset offsets to earliest offset.' },
  { names: ['to-latest'], description: 'Reset offsets to latest offset.' },
  { names: ['to-current'], description: 'Reset offsets to current offset.' },
]

/** The same, plus the targets that share groups do not support. */
export const allResetOptions: readonly JoptSpec[] = [
  ...usualResetOptions,
  {
    names: ['by-duration'],
    description: "Reset offsets by duration from current timestamp. Format: 'PnDTnHnMnS'",
    placeholder: 'duration',
  },
  {
    names: ['shift-by'],
    description:
      "Reset offsets shifting current offset by 'n', where 'n' can be positive or negative.",
    type: 'Long',
    placeholder: 'number-of-offsets',
  },
]
