// npm run sim:bugs -- [name …] [--seeds LIMIT]: plants the bugs of scripts/sim/known-bugs.ts, one
// at a time, and runs their scenario until a seed fails. A bug is caught if that seed passes
// without it. The exit code is 1 unless all are caught.
import { spawnSync } from 'node:child_process'
import { parseArgs } from 'node:util'
import type { Scenario } from '@samsa/sim'
import { root } from './command.ts'
import { knownBugs } from './sim/known-bugs.ts'

const SCENARIO_FILES = {
  cluster: 'tests/simulation/cluster.sim.ts',
  interleaved: 'tests/simulation/interleaved.sim.ts',
  ledger: 'tests/simulation/ledger.sim.ts',
  tiered: 'tests/simulation/tiered.sim.ts',
  fencing: 'packages/server/broker/scenarios/fencing.sim.ts',
  groups: 'packages/server/broker/scenarios/groups.sim.ts',
  transactions: 'packages/server/broker/scenarios/transactions.sim.ts',
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { seeds: { type: 'string', default: '2000' } },
})
const names = positionals.length > 0 ? positionals : Object.keys(knownBugs)
let caught = 0
for (const name of names) {
  const file = SCENARIO_FILES[knownBugs[name]?.scenario ?? 'cluster']
  const { scenario }: { readonly scenario: Scenario } = await import(root + file)
  const args = [
    'scripts/sim.ts',
    file,
    '--bug',
    name,
    '--seed',
    `${knownBugs[name]?.seed ?? 1}`,
    '--seeds',
    values.seeds,
    '--bail',
  ]
  const { stderr } = spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' })
  const [, seed, command, failure] = /seed (\d+) FAILED; again: (.*)\n(.*)/.exec(stderr) ?? []
  console.log(`${name}: ${knownBugs[name]?.what}`)
  if (seed === undefined) console.log(`  NOT CAUGHT in ${values.seeds} seeds ${stderr}`)
  else if (/TypeError|ReferenceError/.test(failure ?? ''))
    console.log(`  NOT SHOWN: the planted code no longer fits: ${failure}`)
  else if (
    await scenario.run(Number(seed)).then(
      () => true,
      () => false,
    )
  ) {
    caught++
    console.log(`  ${failure}\n  ${command}`)
  } else console.log(`  NOT SHOWN: seed ${seed} also fails without the bug`)
}
console.log(`${caught} of ${names.length} bugs caught`)
if (caught < names.length) process.exitCode = 1
