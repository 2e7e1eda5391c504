// A connector and a query that run before the upgrade, and that it really stops.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { World } from '@samsa/ports'
import { eventually } from '../../harness/eventually.ts'
import { connectOf, credentialsOf, executeSql } from '../../harness/ledger/access.ts'
import type { Transcript } from '../../harness/suite.ts'
import { FILE } from './machines.ts'
import type { Machines } from './machines.ts'

const CONNECTOR = 'doomed'
const QUERY = /^CSAS_DOOMED_\d+$/
const KEY = 'sql.functions.modules'

export class Doomed {
  readonly #machines: Machines
  readonly #world: World
  readonly #folder: string

  constructor(machines: Machines, world: World, folder: string) {
    this.#machines = machines
    this.#world = world
    this.#folder = folder
  }

  /** Writes a function for the older version, and returns the setting that loads it. */
  writeFunction(older: string): Record<string, string> {
    const file = join(this.#folder, 'functions.mjs')
    writeFileSync(
      file,
      `import { defineFunction } from '${older}/packages/analytics/sql-client/src/index.ts'
      export const twice = defineFunction({
        name: 'TWICE', description: 'Doubles.', signature: '(n INT) -> INT', run: (n) => 2 * n,
      })`,
    )
    return { [KEY]: file }
  }

  async install(): Promise<void> {
    const { access } = this.#machines
    await executeSql(
      this.#world,
      { ...access, user: access.admin },
      `CREATE STREAM numbers (n INT) WITH (kafka_topic='numbers', partitions=1, value_format='JSON');
       CREATE STREAM doomed AS SELECT TWICE(n) AS n FROM numbers;`,
    )
    await connectOf(this.#world, access).configure(CONNECTOR, {
      'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector',
      'connection.url': `jdbc:sqlite:${this.#folder}/doomed.db`,
      topics: 'numbers',
      // The older version ignores this key. The current one has it, but not with this value.
      'absent.field.mode': 'later',
    })
  }

  /** The files for the current version lack the function. */
  async editFiles(hasFunction: boolean): Promise<void> {
    await this.#machines.onEach(`sed -i 's/^#*${KEY}/${hasFunction ? '' : '#'}${KEY}/' ${FILE}`)
  }

  /** The check must name these two and nothing else. */
  async checkIsNamed(log: Transcript): Promise<void> {
    const [{ results }, code] = await this.#machines.check()
    const findings = results.filter(({ verdict }) => verdict !== 'starts')
    const [connector, query] = ['connector', 'query'].map((wanted) =>
      findings.find(({ kind, verdict }) => kind === wanted && verdict === 'stops'),
    )
    const isExact = [
      code === 3 && findings.length === 2,
      connector?.name === CONNECTOR && /absent\.field\.mode/.test(connector.reasons.join()),
      QUERY.test(query?.name ?? '') && /TWICE/.test(query?.reasons.join() ?? ''),
    ].every(Boolean)
    log.check('the check names what will stop', isExact, JSON.stringify(findings))
    const count = (wanted: string): number => results.filter(({ kind }) => kind === wanted).length
    log.equal('the checked connectors and queries', [count('connector'), count('query')], [3, 2])
    const { password = '' } = credentialsOf(this.#machines.access.admin) ?? {}
    log.check('the check prints no password', !JSON.stringify(results).includes(password))
  }

  async until(state: 'running' | 'stopped'): Promise<void> {
    const { access, shell } = this.#machines
    const [ofConnector, ofQuery] =
      state === 'running' ? ['RUNNING', 'RUNNING'] : ['FAILED', 'ERROR']
    await eventually(`the doomed connector is ${state}`, async () => {
      const { connector, tasks } = await connectOf(this.#world, access).status(CONNECTOR)
      const states = [connector, ...tasks].map((part) => part.state)
      return tasks.length > 0 && states.every((own) => own === ofConnector)
        ? undefined
        : states.join()
    })
    await eventually(`the doomed query is ${state}`, async () => {
      const printed = await shell.run(`echo 'SHOW QUERIES;' | samsa sql --url ${access.sql}`)
      const line = printed.split('\n').find((text) => text.includes('CSAS_DOOMED')) ?? ''
      const states = new Set(line.match(/RUNNING|ERROR|UNRESPONSIVE|RESTORING/g))
      return states.size === 1 && states.has(ofQuery) ? undefined : printed
    })
  }
}
