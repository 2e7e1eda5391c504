import assert from 'node:assert/strict'
import { test } from 'node:test'
import { simLogging, Simulation } from '@samsa/sim'
import { PartitionLines } from './partition-lines.ts'

test('thousands of changes take few lines, warnings first, and all are counted', async () => {
  const simulation = new Simulation({ seed: 1 })
  const written: string[] = []
  const logger = simLogging((line) => written.push(line)).logger('test')
  const node = simulation.node('node', () => {})
  node.start()
  const lines = new PartitionLines({ ...logger, enabled: () => false }, node.world.clock)
  for (let index = 0; index < 6000; index++)
    lines.add('info', 'moved', { to: index % 60 }, `t-${index}`)
  lines.add('warn', 'lost', {}, 'u-0')
  await simulation.run(10)
  assert.equal(written.length, 51)
  assert.equal(written[0], 'WARN test: lost count=1 partitions="u-0"')
  assert.match(written[1] ?? '', /moved to=0 count=100 partitions="t-0,(t-\d+,){18}t-1140"$/)
  assert.match(written[50] ?? '', /only at DEBUG count=1100$/)

  lines.add('info', 'moved', { to: 1 }, 't-0')
  await simulation.run(400)
  assert.equal(written.length, 51)
  lines.stop()
  assert.equal(written.length, 52)
})
