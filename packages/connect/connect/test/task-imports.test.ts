import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'

test('the thread of a task loads only small packages', () => {
  const entries = ['index', 'task/connect-task', 'task/source-runner', 'task/sink-runner']
  const files = new Set(entries.map((name) => new URL(`../src/${name}.ts`, import.meta.url).href))
  for (const file of files) {
    for (const [, from = ''] of readFileSync(new URL(file), 'utf8').matchAll(
      /^(?:import|export) (?:\{[^}]*\}|\*.*|\w+) from '(.*)'/gm,
    )) {
      if (from.startsWith('.')) files.add(new URL(from, file).href)
      else
        assert.match(
          from,
          /^node:|^@samsa\/(stdx|values(\/[a-z-]+)?|schema\/types\/(to-avro|writing)|ports|config\/value|node-runtime)$/,
          `${file} imports ${from}`,
        )
    }
  }
  assert.ok(files.size > entries.length)
})
