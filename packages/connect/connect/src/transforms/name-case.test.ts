import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createLogging } from '@samsa/node-runtime'
import { surroundings } from '../../test/context.ts'
import { parseSettings, Schema, Struct, transforms } from '../index.ts'
import type { Properties, Value } from '../index.ts'

/** Transforms the same record twice. */
async function collectWarnings(name: string, properties: Properties, value: Value) {
  const warnings: string[] = []
  const log = createLogging({ sink: ({ message }) => warnings.push(message) }).logger('test')
  const plugin = transforms.find(({ className }) => className.endsWith(`.${name}`))!
  const config = parseSettings(plugin.settings, properties)
  const run = plugin.create(config, { ...surroundings, log, properties })
  const valueSchema = value instanceof Struct ? value.schema : null
  const headers = [{ key: 'EMAIL', schema: null, value: 'a' }]
  for (let round = 0; round < 2; round++) await run({ topic: 't', value, valueSchema, headers })
  return warnings
}

test('a transform warns once if a record has one of its names only in another case', async () => {
  const map = { EMAIL: 1n }
  const both = [map, new Struct(Schema.struct({ EMAIL: Schema.int64() }), [1n])]
  const cases: [string, (name: string) => Properties, Value[]][] = [
    ['ReplaceField$Value', (exclude) => ({ exclude }), both],
    ['ReplaceField$Value', (include) => ({ include }), both],
    ['ReplaceField$Value', (name) => ({ renames: `${name}:to` }), both],
    ['Cast$Value', (name) => ({ spec: `${name}:string` }), both],
    ['TimestampConverter$Value', (field) => ({ field, 'target.type': 'Timestamp' }), both],
    ['DropHeaders', (headers) => ({ headers }), [map]],
    // With a schema, these reject a field that it lacks.
    ['ExtractField$Value', (field) => ({ field }), [map]],
    ['ValueToKey', (fields) => ({ fields }), [map]],
    ['HeaderFrom$Value', (fields) => ({ fields, headers: 'h', operation: 'move' }), [map]],
  ]
  for (const [name, configure, values] of cases)
    for (const value of values) {
      const warnings = await collectWarnings(name, configure('email'), value)
      assert.match(warnings.join('\n'), /^\w+ names email, but .* EMAIL\b.*$/, name)
      for (const other of ['EMAIL', 'phone'])
        assert.deepEqual(await collectWarnings(name, configure(other), value), [], name)
    }
  const exclude = { exclude: 'email,EMAIL' }
  assert.deepEqual(await collectWarnings('ReplaceField$Value', exclude, map), [])
})
