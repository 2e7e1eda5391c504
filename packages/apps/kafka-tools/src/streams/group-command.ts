import { ToolExit } from '@samsa/terminal'
import { asJavaError } from '../cluster/kafka-error.ts'
import {
  checkDescribe,
  checkResetMode,
  needsOneOf,
  onlyAction,
  optionList,
} from '../groups/group-checks.ts'
import { printFailure, runVerb } from '../groups/group-tool.ts'
import { JoptChecks, parseJopt } from '../options/jopt.ts'
import type { JoptOptions } from '../options/jopt.ts'
import type { Tool } from '../tool-io.ts'
import { streamsGroupOptions } from './group-options.ts'

const ACTIONS = ['list', 'describe', 'reset-offsets', 'delete', 'delete-offsets'] as const
const SCOPES = ['all-groups', 'group']
const SCENARIOS = [
  'to-offset',
  'to-datetime',
  'by-duration',
  'to-earliest',
  'to-latest',
  'to-current',
  'shift-by',
  'from-file',
]

/** `kafka-streams-groups`. */
export const streamsGroupCommand: Tool = async (io, args) => {
  let checks: JoptChecks | undefined
  try {
    const options = parseJopt(streamsGroupOptions, args)
    checks = new JoptChecks(io, streamsGroupOptions, options)
    check(options, checks)
    const action = onlyAction(
      checks,
      ACTIONS,
      'Command must include exactly one action: --list, --describe, --delete, --reset-offsets, or --delete-offsets.',
    )
    const { streamsGroupVerbs } = await import('./group-verbs.ts')
    await runVerb(checks, streamsGroupVerbs[action])
    return 0
  } catch (error) {
    if (error instanceof ToolExit) throw error
    const failure = asJavaError(error)
    if (checks === undefined) io.err(`${failure.message}\n`)
    else printFailure(checks, 'streams', failure)
    return 1
  }
}

function check(options: JoptOptions, checks: JoptChecks): void {
  checks.helpOrVersion(
    'This tool helps to list, describe, delete and manage the offsets of streams groups.',
  )
  checks.required('bootstrap-server')
  checkDescribe(checks, SCOPES, ['members', 'offsets', 'state', 'topology'])
  const namesInput = options.has('input-topic') || options.has('all-input-topics')
  if (options.has('delete')) {
    needsOneOf(checks, 'delete', SCOPES)
    if (namesInput)
      checks.usage(
        'Kafka Streams does not support topic-specific offset deletion from a streams group.',
      )
  }
  if (options.has('delete-offsets')) {
    if (!namesInput || !options.has('group')) {
      const topics = optionList(checks, ['all-input-topics', 'input-topic'])
      checks.usage(
        `Option ${checks.text('delete-offsets')} takes the ${checks.text('group')} and one of these options: ${topics}`,
      )
    }
    const groups = options.values('group')
    if (groups.length > 1)
      checks.usage(
        `Option ${checks.text('delete-offsets')} supports only one ${checks.text('group')} at a time, but found: [${groups.join(', ')}]`,
      )
  }
  if (options.has('reset-offsets')) {
    checkResetMode(checks)
    needsOneOf(checks, 'reset-offsets', SCOPES)
    checks.exclusive(SCENARIOS)
  }
  checkInternalTopics(options, checks)
  const isResetOptionAlone =
    (options.has('dry-run') || options.has('execute')) && !options.has('reset-offsets')
  if (isResetOptionAlone)
    checks.usage(
      `Only Option ${checks.text('reset-offsets')} accepts ${checks.text('execute')} or ${checks.text('dry-run')}`,
    )
  checks.invalid('list', ['members', 'offsets'])
  checks.invalid('group', ['all-groups', 'list'])
  checks.invalid('input-topic', ['list', 'describe', 'delete'])
}

function checkInternalTopics(options: JoptOptions, checks: JoptChecks): void {
  const [resets, executes] = [options.has('reset-offsets'), options.has('execute')]
  if (options.has('delete-all-internal-topics')) {
    const all = checks.text('delete-all-internal-topics')
    if (!resets && !options.has('delete'))
      checks.usage(
        `Option ${all} takes one of these options: ${checks.text('delete')}, ${checks.text('reset-offsets')}`,
      )
    if (resets && !executes)
      checks.usage(
        `Option ${all} takes ${checks.text('execute')} when ${checks.text('reset-offsets')} is used.`,
      )
  } else if (options.has('delete-internal-topic') && !(resets && executes))
    checks.usage(
      `Option ${checks.text('delete-internal-topic')} takes ${checks.text('reset-offsets')} when ${checks.text('execute')} is used.`,
    )
}
