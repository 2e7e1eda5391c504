import { JoptChecks, parseJopt } from '../options/jopt.ts'
import type { JoptOptions } from '../options/jopt.ts'
import type { Tool } from '../tool-io.ts'
import {
  checkDeleteOffsets,
  checkDescribe,
  checkResetMode,
  needsOneOf,
  onlyAction,
} from './group-checks.ts'
import { printFailure, runVerb } from './group-tool.ts'
import { shareGroupOptions } from './share-group-options.ts'

const ACTIONS = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets'] as const
const SCENARIOS = [
  'to-offset',
  'to-datetime',
  'to-earliest',
  'to-latest',
  'to-current',
  'from-file',
]
const SCOPES = ['topic', 'all-topics', 'from-file']

/** `kafka-share-groups`. As in Kafka, a command that fails prints the error and ends with 0. */
export const shareGroupCommand: Tool = async (io, args) => {
  const options = parseJopt(shareGroupOptions, args)
  const checks = new JoptChecks(io, shareGroupOptions, options)
  try {
    check(options, checks)
    const action = onlyAction(
      checks,
      ACTIONS,
      `Command must include exactly one action: ${ACTIONS.map((name) => `--${name}`).join(', ')}.`,
    )
    const { shareGroupVerbs } = await import('./share-group-verbs.ts')
    await runVerb(checks, shareGroupVerbs[action])
  } catch (error) {
    printFailure(checks, 'share', error)
  }
  return 0
}

function check(options: JoptOptions, checks: JoptChecks): void {
  checks.helpOrVersion(
    'This tool helps to list, describe, delete and manage the offsets of share groups.',
  )
  checks.required('bootstrap-server')
  checkDescribe(checks, ['all-groups', 'group'], ['members', 'offsets', 'state'])
  if (options.has('delete')) {
    if (!options.has('group') && !options.has('all-groups'))
      checks.usage(
        `Option ${checks.text('delete')} takes the options ${checks.text('group')} or ${checks.text('all-groups')}.`,
      )
    if (options.has('group') && options.has('all-groups'))
      checks.usage(
        `Option ${checks.text('delete')} takes either ${checks.text('group')} or ${checks.text('all-groups')}, not both.`,
      )
    if (options.has('topic') || options.has('all-topics'))
      checks.usage(
        `Option ${checks.text('delete')} does not take the options ${checks.text('topic')} or ${checks.text('all-topics')}.`,
      )
  }
  checkDeleteOffsets(checks)
  if (options.has('reset-offsets')) {
    checkResetMode(checks)
    if (!options.has('group'))
      checks.usage(
        `Option ${checks.text('reset-offsets')} takes the option: ${checks.text('group')}`,
      )
    for (const names of [SCOPES, SCENARIOS]) {
      needsOneOf(checks, 'reset-offsets', names.toSorted())
      checks.exclusive(names)
    }
  }
  checks.invalid('group', ['all-groups', 'list'])
  checks.invalid('topic', ['list', 'describe'])
}
