import assert from 'node:assert/strict'
import { test } from 'node:test'

import { withFigures } from './results.ts'

const page = `## One

| measure | Kafka | Samsa | ratio | better |
|---|---|---|---|---|
| MB/s | 1 | 1 | 1 | higher |
| core | 1 | 1 | 1 | |
| stall s | 1 | 1 | 1 | lower |
| failed on Samsa | 1 | 1 | 1 | lower |

## Other

| MB/s | 1 | 1 | 1 | higher |
`

test('a run replaces the figures that it has of both brokers, in its own sections', () => {
  const updated = withFigures(
    page,
    ['One'],
    [
      { target: 'kafka', measures: { 'MB/s': 100, core: 1, 'failed on Samsa': 2 } },
      { target: 'samsa', measures: { 'MB/s': 600, core: 0.5, 'cluster: stall s': 0.03 } },
      { target: 'kafka', measures: { 'MB/s': 300, 'cluster: stall s': 10 } },
    ],
  )
  const expected = page
    .replace('MB/s | 1 | 1 | 1', 'MB/s | 200 (100-300) | 600 | 3.00')
    .replace('core | 1 | 1 | 1', 'core | 1.00 | 0.50 | 0.50')
    .replace('stall s | 1 | 1 | 1', 'stall s | 10.0 | 0.03 | 0.0030')
  assert.equal(updated, expected)
})

test('figures for a section that does not exist are an error', () => {
  assert.throws(() => withFigures(page, ['Two'], []), /no section "Two"/)
})
