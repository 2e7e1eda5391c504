import * as v from 'valibot'
import type { KsqlApi } from '../api/api.ts'
import { auditedText } from '../ksql/statements.ts'
import { fields, int32, name, nothing, optional } from './operation.ts'
import type { Operations } from './operation.ts'

const text = v.pipe(v.string(), v.nonEmpty(), v.maxLength(65_536))
const audited = <Rest>({ statements, ...rest }: { statements: string } & Rest) => ({
  statements: auditedText(statements),
  ...rest,
})
const fromStart = optional(v.boolean())
const client = () => import('../ksql/client.ts')

export const ksqlOperations: Operations<keyof KsqlApi> = {
  ksqlSources: {
    summary: 'Lists the streams and tables of continuous SQL',
    kind: 'read',
    input: nothing,
    run: async (call) => await (await client()).listSources(call),
  },
  ksqlQueries: {
    summary: 'Describes continuous queries, with their topologies and lags',
    kind: 'read',
    input: fields({ id: optional(name) }),
    run: async (call, input) => (await import('../ksql/queries.ts')).describeQueries(call, input),
  },
  ksqlComplete: {
    summary: 'Suggests what can be typed at a place in a script',
    kind: 'read',
    input: fields({ script: text, offset: int32 }),
    run: async (call, input) => await (await client()).complete(call, input),
  },
  ksqlInspect: {
    summary: 'Runs statements of continuous SQL that only read',
    kind: 'read',
    input: fields({ statements: text }),
    audited,
    run: async (call, { statements }) => await (await client()).inspect(call, statements),
  },
  alterKsql: {
    summary: 'Runs statements of continuous SQL',
    kind: 'change',
    input: fields({ statements: text, fromStart }),
    audited,
    run: async (call, input) => await (await client()).alter(call, input),
  },
  ksqlQuery: {
    summary: 'Streams the rows of a pull or push query',
    kind: 'records',
    input: fields({ query: text, fromStart }),
    audited: ({ query }) => ({ query: auditedText(query) }),
    run: async (call, input) => (await import('../ksql/query.ts')).runQuery(call, input),
  },
}
