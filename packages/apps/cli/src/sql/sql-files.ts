// `samsa sql plan` and `apply`: the server compares a file with its catalog.
import { readFileSync } from 'node:fs'
import type { StatementResult } from '@samsa/sql-client/connection'
import { counted } from '@samsa/stdx'
import type { Terminal } from '@samsa/terminal'
import type { FileOptions } from './command-line.ts'
import { connectToServer } from './server-connection.ts'
import { givenSession } from './sql-session.ts'
import { indented, withCaret } from './streaming-output.ts'

interface Step {
  readonly action: keyof typeof SIGNS
  readonly line: number
  readonly kind?: string
  readonly name?: string
  readonly message: string
  readonly effect?: string
  readonly warnings: readonly string[]
}

interface Plan {
  readonly steps: readonly Step[]
  /** What the server has, and the file has not. */
  readonly missing: readonly { readonly kind: string; readonly name: string }[]
  readonly isValid: boolean
  readonly entities?: readonly StatementResult[]
}

const SIGNS = { create: '+', replace: '~', unchanged: '=', error: '!' }

/** Returns the exit code. */
export async function planOrApply(
  terminal: Terminal,
  verb: 'plan' | 'apply',
  file: string,
  options: FileOptions,
): Promise<number> {
  const sql = readFileSync(file, 'utf8')
  const { properties, variables } = givenSession(options)
  const server = await connectToServer(options)
  const plan = await server
    .request<Plan>(`/${verb}`, { sql, properties, sessionVariables: variables })
    .catch((error: unknown) => Promise.reject(withCaret(error, sql)))
  if (options.output === 'json') await terminal.out(`${JSON.stringify(plan)}\n`)
  else await terminal.out(planText(plan, file) + summary(plan, verb))
  return plan.isValid ? 0 : 1
}

function planText({ steps, missing }: Plan, file: string): string {
  const described = steps.map(({ action, line, kind, name, message, effect, warnings }) => {
    const subject = name === undefined ? `${file}:${line}` : `${kind?.toLowerCase()} ${name}`
    const details = [
      ...(action === 'error' ? [message] : []),
      ...(effect === undefined ? [] : [effect]),
      ...warnings.map((warning) => `Warning: ${warning}`),
    ]
    const heading = indented(`${SIGNS[action]} ${subject}`, '')
    return heading + details.map((text) => indented(text, '    ')).join('')
  })
  const others = missing.map(({ kind, name }) =>
    indented(`? ${kind.toLowerCase()} ${name} is not in the file, and stays`, ''),
  )
  return [...described, ...others.sort()].join('')
}

function summary({ steps, isValid }: Plan, verb: 'plan' | 'apply'): string {
  const count = (wanted: Step['action']): number =>
    steps.filter(({ action }) => action === wanted).length
  if (!isValid) return `${counted(count('error'), 'error')}. Nothing was changed.\n`
  const [created, replaced] = [count('create'), count('replace')]
  if (created + replaced === 0) return 'No changes.\n'
  return verb === 'plan'
    ? `${created} to create, ${replaced} to replace.\n`
    : `${created} created, ${replaced} replaced.\n`
}
