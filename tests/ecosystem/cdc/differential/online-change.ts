// pt-online-schema-change fills a new table by triggers and chunks, and swaps it with the old one.
import { debianProgram } from '../../../harness/artifacts.ts'
import { mustRun, sleep } from '../../../harness/children.ts'
import type { Run } from './faults.ts'
import { MIGRATIONS } from './migrations.ts'

const PAUSE_MS = 100

/** Adds one column with a default and drops another, while a second session writes to the table. */
export async function changeOnline({ pipeline, workload }: Run): Promise<void> {
  const program = await debianProgram('pt-online-schema-change', 'percona-toolkit')
  // The tool cannot walk keys of all types.
  const subject = workload.subjectOf({ fits: ({ keyType }) => keyType === undefined })!
  const { table } = subject
  const [drop, add] = [MIGRATIONS['drop a column'], MIGRATIONS['add a column with a default']]
  for (const statement of drop.prepare?.(subject) ?? []) await pipeline.execute(statement)
  const dropped = drop.apply(subject)
  // The writer knows only the columns that both tables have.
  const [written, changes] = [{ ...table }, workload.changes.fork()]
  const added = add.apply(subject)
  await pipeline.execute({ ...added, sql: 'DO 0' })
  const clauses = [dropped, added].map(({ sql }) => sql.replace(`ALTER TABLE ${table.name} `, ''))
  const { host, port, user, database } = pipeline.primary
  const args = [
    ...['--alter', clauses.join(', '), '--execute', '--chunk-size=2', '--sleep=0.1'],
    ...['--recursion-method=none', '--no-version-check', '--charset=utf8mb4'],
    // It would give up when the server finds a small table faster without an index.
    '--no-check-plan',
    `h=${host},P=${port},u=${user},D=${database},t=${table.name}`,
  ]
  pipeline.note(`${program} ${args.join(' ')}`)
  const ended = new AbortController()
  const write = async (): Promise<void> => {
    for (; !ended.signal.aborted; await sleep(PAUSE_MS))
      await pipeline.execute({ sql: changes.one(written) }).catch((error: unknown) => {
        if (!String(error).includes('Deadlock')) throw error
      })
  }
  const tool = mustRun(program, args, { timeoutMs: 180_000 }).finally(() => ended.abort())
  await Promise.all([tool, write()])
}
