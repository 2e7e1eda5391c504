// Filters in the Common Expression Language (cel.dev). An expression cannot reach anything but its
// record.
import { Environment } from '@marcbachmann/cel-js'
import type { ASTNode, ParseResult } from '@marcbachmann/cel-js'
import { rejectWith } from '@samsa/http'
import { runWithin } from '@samsa/node-runtime'
import { messageOf } from '@samsa/stdx'
import type { SearchEvent } from '../api/api.ts'
import { compareDecimalsIn, registerNumbers, withExactLiterals } from './filter-numbers.ts'
import { registerStrings, typedData } from './filter-values.ts'
import type { DecodedRecord } from './record-decoder.ts'

/** For a piece of a few hundred records. */
const LIMIT_MS = 200
/** Without these, no value gets much larger than its record. */
const GROWING = new Set(['bind', 'map', 'join', 'hex', 'base64'])

const environment = new Environment({
  enableOptionalTypes: true,
  homogeneousAggregateLiterals: false,
  limits: { maxAstNodes: 200 },
})
  .registerVariable('key', 'dyn')
  .registerVariable('value', 'dyn')
  .registerVariable('headers', 'map')
  .registerVariable('partition', 'int')
  .registerVariable('offset', 'int')
  .registerVariable('timestamp', 'int')
registerNumbers(environment)
registerStrings(environment)

export class Filter {
  errors: SearchEvent['filterErrors'] = null
  readonly #evaluate: ParseResult
  /**
   * Without loops and patterns the time is linear, and the timer would cost more than the filter.
   */
  readonly #needsTimer: boolean

  /** Throws if the expression has an error of syntax or type. */
  constructor(written: string) {
    const expression = withExactLiterals(written)
    const { error, type } = environment.check(expression)
    if (error !== undefined) rejectWith(400, `The filter is invalid: ${error.message}`)
    if (type !== 'bool' && type !== 'dyn')
      rejectWith(400, `The filter must be true or false, but its type is ${type}`)
    this.#evaluate = environment.parse(expression)
    this.#needsTimer = /\b(all|exists|exists_one|filter|matches|duration)\b/.test(expression)
    rejectGrowth(this.#evaluate.ast)
    this.#evaluate.check()
    for (const node of nodesOf(this.#evaluate.ast)) if (node.op === 'in') compareDecimalsIn(node)
  }

  select(records: readonly DecodedRecord[]): DecodedRecord[] {
    const inputs = records.map(({ raw, key, value, headers }) => ({
      key: key && typedData(key),
      value: value && typedData(value),
      headers: new Map(headers.map((header) => [header.key, header.value])),
      partition: BigInt(raw.partition),
      offset: BigInt(raw.offset),
      timestamp: BigInt(raw.timestampMs),
    }))
    const testAll = (): (boolean | string)[] => inputs.map((input) => this.#test(input))
    const results = this.#needsTimer ? withTimeLimit(testAll) : testAll()
    for (const result of results)
      if (typeof result === 'string')
        this.errors = { count: (this.errors?.count ?? 0) + 1, first: this.errors?.first ?? result }
    return records.filter((_record, index) => results[index] === true)
  }

  /** A text is the reason for a failure. */
  #test(input: object): boolean | string {
    try {
      const result: unknown = this.#evaluate(input)
      return typeof result === 'boolean' ? result : 'The filter is neither true nor false'
    } catch (error) {
      return messageOf(error).replace(/\n.*/s, '')
    }
  }
}

function rejectGrowth(part: unknown, loops = 0): void {
  if (Array.isArray(part)) return part.forEach((child) => rejectGrowth(child, loops))
  if (!isNode(part)) return
  const method = part.op === 'rcall' ? part.args[0] : ''
  if (GROWING.has(method)) rejectWith(400, `A filter cannot use ${method}()`)
  const depth = loops + Number(['all', 'exists', 'exists_one', 'filter'].includes(method))
  if (depth > 0 && part.op === '+')
    rejectWith(400, 'A filter cannot use + inside all(), exists() or filter()')
  rejectGrowth(part.args, depth)
}

function nodesOf(part: unknown): ASTNode[] {
  if (Array.isArray(part)) return part.flatMap(nodesOf)
  return isNode(part) ? [part, ...nodesOf(part.args)] : []
}

function isNode(part: unknown): part is ASTNode {
  return typeof part === 'object' && part !== null && 'op' in part
}

/** The timer can interrupt a loop or a regular expression. */
function withTimeLimit<T>(work: () => T): T {
  const before = process.threadCpuUsage()
  // Time in which the thread did not run does not count.
  while (process.threadCpuUsage(before).user / 1000 < LIMIT_MS * 0.9) {
    const finished = runWithin(LIMIT_MS, work)
    if (finished !== undefined) return finished.result
  }
  return rejectWith(400, 'The filter takes too long. Simplify its patterns or loops.')
}
