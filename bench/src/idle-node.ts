// `node bench/src/idle-node.ts [CHECKOUT] [--pairs N]`: the start and the idle memory of a node of
// this build, beside one of another checkout in which `npm ci` has run. Both may use all cores.
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { sleep } from '../../tests/harness/children.ts'
import { BrokerNode } from '../../tests/harness/nodes.ts'
import { compareInPairs } from './pairs.ts'
import { readUsage } from './process-tree.ts'

/** A node goes on loading for a moment after its first response. */
const SETTLE_MS = 2000

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { pairs: { type: 'string', default: '12' } },
})
const [checkout = '.'] = positionals
const pairs = Number(values.pairs)
if (!(pairs >= 1)) {
  console.error('usage: node bench/src/idle-node.ts [CHECKOUT] [--pairs 12]')
  process.exit(2)
}

const sides = [{ checkout: resolve(checkout) }, {}] as const
const ratios = await compareInPairs(sides, pairs, async (options) => {
  const node = await BrokerNode.start('samsa', options)
  try {
    await sleep(SETTLE_MS)
    const { cpuSeconds, residentMib } = readUsage(node.pid)
    return {
      'time to the first response': node.startMs,
      'CPU of the start': cpuSeconds,
      'idle memory': residentMib,
    }
  } finally {
    await node.stop()
    node.remove()
  }
})
console.log('| measure | this build to the other | 95 % interval |\n|---|---|---|')
for (const [measure, { median, low, high }] of ratios)
  console.log(`| ${measure} | ${median.toFixed(2)} | ${low.toFixed(2)}-${high.toFixed(2)} |`)
