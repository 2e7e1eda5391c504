// Debezium's Filter, with Groovy and with GraalVM's JavaScript, and ours get the same conditions.
import { join } from 'node:path'
import { Decimal, parseSettings, Schema, schemaToJson, Struct, toJsonText } from '@samsa/connect'
import type { StepContext } from '@samsa/connect'
import { conditionFilter } from '@samsa/connect-cdc'
import { debeziumMongoJars, graalJsJars, kafkaJars } from '../../harness/artifacts.ts'
import { mustRun } from '../../harness/children.ts'
import { condaPackage } from '../../harness/servers/server.ts'
import type { Suite } from '../../harness/suite.ts'
import { CONDITIONS } from './workloads/conditions.ts'

const string = Schema.string({ optional: true })
const rowSchema = Schema.struct({
  id: Schema.int32(),
  views: Schema.int64(),
  long: Schema.int64(),
  amount: Schema.decimal(2),
  huge: Schema.decimal(0),
  zero: Schema.decimal(2),
  ratio: Schema.float64(),
  active: Schema.boolean(),
  nothing: string,
  name: string,
  digit: string,
  empty: string,
  tags: Schema.array(string),
  none: Schema.array(string),
  attrs: Schema.map(string, string),
  at: Schema.timestamp(),
})
const schema = Schema.struct(
  { before: rowSchema, after: rowSchema, op: string },
  { name: 'x.Envelope' },
)

function row(version: number): Struct {
  const decimals = ['100.10', `1234567890123456789${version}`, '0.00'].map((text) =>
    Decimal.parse(text),
  )
  const numbers = [2, BigInt(5 + version), 9_007_199_254_740_993n, ...decimals, 0.1]
  const others = [true, null, 'Ann', '1', '', ['a', 'b'], [], new Map([['k', 'v']]), new Date(1000)]
  return new Struct(rowSchema, [...numbers, ...others])
}

const value = new Struct(schema, [row(0), row(1), 'u'])

async function ourResult(language: string, condition: string): Promise<string> {
  const data = { keySchema: schema, key: value, valueSchema: schema, value }
  const headers = [{ key: 'h', schema: string, value: 'x' }]
  try {
    const config = parseSettings(conditionFilter.settings, { language, condition })
    const filter = conditionFilter.create(config, {} as StepContext)
    return String((await filter({ topic: 't.a', ...data, headers })) !== null)
  } catch {
    return 'error'
  }
}

async function debeziumResults(language: string, conditions: readonly string[]): Promise<string[]> {
  const java = join(await condaPackage('openjdk', '21.0.10'), 'lib/jvm/bin/java')
  const folders = [await debeziumMongoJars(), await graalJsJars(), await kafkaJars()]
  const program = '../../harness/programs/java/debezium-conditions/Conditions.java'
  const json = `{"schema":${schemaToJson(schema)},"payload":${toJsonText(schema, value)}}`
  const args = [
    '-XX:TieredStopAtLevel=1',
    '-cp',
    folders.map((folder) => `${folder}/*`).join(':'),
    join(import.meta.dirname, program),
  ]
  const { stdout } = await mustRun(java, [...args, language, json, ...conditions], {
    timeoutMs: 600_000,
  })
  return stdout.split('\n').filter((line) => /^(true|false|error)$/.test(line))
}

export const conditionsSuite: Suite = {
  name: 'cdc-conditions',
  title: "The conditions of Filter in Groovy and JavaScript, beside Debezium's",
  ownNode: true,
  async run({ log }) {
    for (const [language, conditions] of Object.entries(CONDITIONS)) {
      const expected = await debeziumResults(language, conditions)
      for (const [index, condition] of conditions.entries())
        log.equal(
          `${language}: ${condition}`,
          await ourResult(language, condition),
          expected[index],
        )
      log.note(`${language}: ${conditions.length} conditions`)
    }
  },
}
