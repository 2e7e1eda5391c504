// The lists and statements of continuous SQL.
import { rejectWith } from '@samsa/http'
import { resultSections } from '@samsa/sql-client/results'
import * as v from 'valibot'
import { isSecret } from '@samsa/stdx'
import type { Input, KsqlCompletion, KsqlResponse, KsqlSource } from '../api/api.ts'
import { mayUseCluster, visibleTopics } from '../operations/lookups.ts'
import type { Call } from '../operations/operation.ts'
import { HIDDEN } from '../messages/masking.ts'
import { actsAsPerson, checkChange, masksItself, requireUnlessChecked } from './access.ts'
import {
  allSources,
  connect,
  execute,
  expected,
  passOn,
  samsaInfo,
  startProperties,
} from './rest.ts'
import { inPlace, parseScript } from './statements.ts'
import type { Statement } from './statements.ts'

const READS = ['LIST', 'SHOW', 'DESCRIBE', 'EXPLAIN']
const CHANGES = [
  'CREATE',
  'ALTER',
  'DROP',
  'INSERT',
  'TERMINATE',
  'PAUSE',
  'RESUME',
  'SET',
  'UNSET',
  'ASSERT',
]
const ADVICE = new Map([
  ['SELECT', 'A query runs alone, without other statements'],
  ['PRINT', 'PRINT is not offered. The view of the topic shows its messages'],
  [
    'DEFINE',
    'Variables are not offered, because they could hide a name from the checks of the console',
  ],
])

const ERROR_FIELDS = ['lastError', 'errorMessage', 'message']

const COMPLETION = v.object({
  from: v.number(),
  items: v.array(v.object({ label: v.string(), kind: v.string(), detail: v.optional(v.string()) })),
})
const WITH_MESSAGE = v.object({ message: v.string() })
const RESULT = v.looseObject({
  statementText: v.nullish(v.string(), ''),
  warnings: v.nullish(v.array(WITH_MESSAGE), []),
  commandStatus: v.nullish(v.object({ status: v.string(), message: v.string() })),
})

export async function listSources(call: Call): Promise<KsqlSource[]> {
  const [sources, seesAll] = await Promise.all([allSources(call), mayUseCluster(call, 'DESCRIBE')])
  if (seesAll) return sources
  const visible = new Set((await visibleTopics(call)).map(({ name }) => name))
  return sources.filter(({ topic }) => visible.has(topic))
}

/** The suggestions have the names and columns of all sources that the server shows to its caller. */
export async function complete(
  call: Call,
  { script, offset }: Input<'ksqlComplete'>,
): Promise<KsqlCompletion> {
  const isOffered =
    (await actsAsPerson(call)) ||
    ((await samsaInfo(call)) !== undefined && (await mayUseCluster(call, 'DESCRIBE')))
  if (!isOffered) return { from: offset, items: [] }
  const response = await connect(call).request('/complete', { sql: script, offset }).catch(passOn)
  const { from, items } = expected(COMPLETION, response)
  return {
    from,
    items: items.map(({ label, kind, detail }) => ({
      label,
      detail: kind === 'function' ? kind : (detail ?? kind),
    })),
  }
}

export async function inspect(call: Call, script: string): Promise<KsqlResponse[]> {
  const statements = allowed(script, READS)
  await requireUnlessChecked(call, 'DESCRIBE')
  return await run(call, inPlace(script, statements))
}

/**
 * A server that makes the change with its own permissions is for those who could grant these to
 * themselves.
 */
export async function alter(
  call: Call,
  { statements: script, fromStart }: Input<'alterKsql'>,
): Promise<KsqlResponse[]> {
  const statements = allowed(script, [...READS, ...CHANGES])
  await requireUnlessChecked(call, 'ALTER')
  const sources = await allSources(call)
  for (const statement of statements)
    if (CHANGES.includes(statement.verb)) await checkChange(call, statement, sources)
  return await run(call, inPlace(script, statements), fromStart)
}

function allowed(script: string, verbs: readonly string[]): Statement[] {
  const statements = parseScript(script)
  const other = statements.find(({ verb }) => !verbs.includes(verb))?.verb
  if (other !== undefined)
    rejectWith(
      400,
      ADVICE.get(other) ??
        `A statement here begins with one of ${verbs.join(', ')}, not with ${other}`,
    )
  return statements
}

async function run(call: Call, script: string, fromStart?: boolean): Promise<KsqlResponse[]> {
  const results = await execute(call, script, v.array(RESULT), startProperties(fromStart))
  return results.map(({ statementText: statement, warnings, commandStatus, ...rest }) => {
    const messages = warnings.map(({ message }) => message)
    if (!commandStatus) {
      const shown = JSON.parse(JSON.stringify(rest, hiding(masksItself(call))))
      return { statement, messages, sections: resultSections(shown) }
    }
    const { status, message } = commandStatus
    if (status === 'ERROR') rejectWith(400, message)
    return {
      statement,
      messages: [status === 'SUCCESS' ? message : `${status}: ${message}`, ...messages],
      sections: [],
    }
  })
}

/**
 * Hides secret settings, which come as fields and as objects with `name` and `value`, and the errors
 * of queries, which can quote a masked record.
 */
function hiding(hidesErrors: boolean) {
  return function (this: Record<string, unknown>, key: string, value: unknown): unknown {
    if (typeof value !== 'string') return value
    if (hidesErrors && ERROR_FIELDS.includes(key)) return HIDDEN
    const name = key === 'value' && typeof this['name'] === 'string' ? this['name'] : key
    return isSecret(name, value) ? HIDDEN : value
  }
}
