// A table and a stream of SQL are replaced at random while records arrive, their sources get more
// partitions, and servers are killed, frozen or cut off. In the end the table's stores, its topic
// and a reader of that must have the rows of the last query, made afresh from a copy of the input.
import assert from 'node:assert/strict'
import { startNode } from '@samsa/broker'
import { BrokerConfig } from '@samsa/config'
import { serve, ServiceSettings } from '@samsa/service-kit'
import { simLogging, Simulation, SINGLE_NODE } from '@samsa/sim'
import type { Scenario } from '@samsa/sim'
import { startSqlService } from '@samsa/sql-server'
import { BOOTSTRAP, PORT, Workload } from './query-changes/workload.ts'

const BROKER = { ...SINGLE_NODE, 'log.index.size.max.bytes': '4096' }
/** A swap then takes several passes. */
const SETTINGS = { 'max.scan.bytes': '4096', 'restart.backoff.max.ms': '4000' }

export const scenario: Scenario = {
  name: 'query-changes',
  async run(seed, print) {
    using simulation = new Simulation({ seed })
    const note = print && ((line: string) => print(`${simulation.nowMs.toFixed(0)} ${line}`))
    const swaps: string[] = []
    const logging = simLogging((line) => {
      note?.(line)
      swaps.push(...(/(\w+): A rebuilt query takes over/.exec(line)?.slice(1) ?? []))
    })
    const config = new BrokerConfig(new Map(Object.entries(BROKER)))
    simulation.node('broker', (world) => startNode({ world, config, logging }).ready).start()
    const servers = ['a', 'b', 'c'].slice(0, 1 + (seed % 3)).map((host) =>
      simulation.node(host, async (world) => {
        await serve(startSqlService, {
          settings: new ServiceSettings(Object.entries(SETTINGS)),
          cluster: { world, bootstrapServers: BOOTSTRAP },
          network: world.network,
          address: { scheme: 'http', host, port: PORT },
          logger: logging.logger(host),
          stateDir: '/state',
          mustEncrypt: false,
        })
      }),
    )
    for (const server of servers) server.start()
    let isDone = false
    const tester = simulation.node('tester', async (world) => {
      await new Workload({ simulation, world, servers, swaps, note }).run()
      isDone = true
    })
    tester.start()
    assert.ok(await simulation.until(() => isDone, 900_000), 'the workload has not ended')
    return simulation.nowMs
  },
}
