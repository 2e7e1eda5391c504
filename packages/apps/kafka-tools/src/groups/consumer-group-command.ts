import { JoptChecks, parseJopt } from '../options/jopt.ts'
import type { JoptOptions } from '../options/jopt.ts'
import type { Tool, ToolIo } from '../tool-io.ts'
import { consumerGroupOptions } from './consumer-group-options.ts'
import { deleteGroups, deleteOffsets } from './deletion.ts'
import { describeGroups } from './describe.ts'
import {
  checkDeleteOffsets,
  checkDescribe,
  checkResetMode,
  needsOneOf,
  onlyAction,
} from './group-checks.ts'
import { listConsumerGroups } from './listing.ts'
import { printFailure, runVerb } from './group-tool.ts'
import { resetOffsets, SCENARIOS } from './reset.ts'

const ACTIONS = [
  'list',
  'describe',
  'delete',
  'reset-offsets',
  'delete-offsets',
  'validate-regex',
] as const
const verbs = {
  list: listConsumerGroups,
  describe: describeGroups,
  delete: deleteGroups,
  'reset-offsets': resetOffsets,
  'delete-offsets': deleteOffsets,
} as const

/** `kafka-consumer-groups`. As in Kafka, a command that fails prints the error and ends with 0. */
export const consumerGroupCommand: Tool = async (io, args) => {
  const options = parseJopt(consumerGroupOptions, args)
  const checks = new JoptChecks(io, consumerGroupOptions, options)
  check(io, options, checks)
  const action = onlyAction(
    checks,
    ACTIONS,
    `Command must include exactly one action: ${ACTIONS.map((name) => `--${name}`).join(', ')}`,
  )
  if (action === 'validate-regex') {
    await validateRegex(io, options.text('validate-regex'))
    return 0
  }
  try {
    await runVerb(checks, verbs[action])
  } catch (error) {
    printFailure(checks, 'consumer', error)
  }
  return 0
}

/** Asks the engine that the broker uses (KIP-848). The other actions do not wait for it to load. */
async function validateRegex(io: ToolIo, regex: string): Promise<void> {
  const { syntaxProblem } = await import('@samsa/group/regex')
  const problem = syntaxProblem(regex)
  const verdict = problem === undefined ? 'valid' : `invalid: ${problem}`
  io.out(`The regular expression \`${regex}\` is ${verdict}.\n`)
}

const SCOPES = ['group', 'all-groups']

function check(io: ToolIo, options: JoptOptions, checks: JoptChecks): void {
  checks.helpOrVersion(
    'This tool helps to list, describe, delete and manage the offsets of consumer groups.',
  )
  if (!options.has('validate-regex')) checks.required('bootstrap-server')
  checkDescribe(checks, SCOPES, ['members', 'offsets', 'state'])
  if (options.has('delete')) {
    needsOneOf(checks, 'delete', SCOPES)
    if (options.has('topic'))
      checks.usage(
        'The consumer does not support topic-specific offset deletion from a consumer group.',
      )
  }
  checkDeleteOffsets(checks)
  if (options.has('reset-offsets')) {
    checkResetMode(checks, () =>
      io.err(
        'WARN: No action will be performed as the --execute option is missing. In version 5.0, this command will require either --dry-run or --execute to be specified. ' +
          'You should add the --dry-run option explicitly if you are scripting this command and want to keep the current default behavior without prompting.\n',
      ),
    )
    needsOneOf(checks, 'reset-offsets', SCOPES)
    checks.exclusive(SCENARIOS)
  }
  checks.invalid('group', ['all-groups'])
  checks.invalid('group', ['list'])
  checks.invalid('topic', ['list', 'describe'])
}
