import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { expandReplacement } from '@samsa/values/regex'
import { regex } from './regex-engine.ts'

const RECORDED = new URL(
  'testdata/java-results.jsonl',
  import.meta.resolve('@samsa/values/package.json'),
)

test('whichever engine runs a pattern, it gives the recorded results of Java', () => {
  for (const line of readFileSync(RECORDED, 'utf8').trim().split('\n')) {
    const [operation, pattern = '', replacement = '', ...texts]: string[] = JSON.parse(line)
    const expected = texts.pop()
    if (operation !== 'replace' || expected === 'error') continue
    const results = texts.map((text) =>
      regex(pattern)
        .find(text)
        .reduceRight(
          (rest, match) =>
            rest.slice(0, match.start) +
            expandReplacement(replacement, match) +
            rest.slice(match.end),
          text,
        ),
    )
    assert.equal(`[${results.join(', ')}]`, expected, pattern)
  }
})

test("Java's classes, flags and anchors run in linear time", () => {
  for (const pattern of ['^(\\p{Alpha}+)+$', '(?imx) ^ (\\p{IsLatin}+ \\h?)+ $', '([\\s\\S]+)+x'])
    assert.deepEqual(regex(pattern).find(`${'a'.repeat(60)}!\n!`), [])
})
