// The jobs of ../e2e/random-jobs, with simulated machines for the broker and the servers.
import assert from 'node:assert/strict'
import { startNode } from '@samsa/broker'
import { Kafka } from '@samsa/client'
import { BrokerConfig } from '@samsa/config'
import type { Logger } from '@samsa/ports'
import { serve, ServiceSettings } from '@samsa/service-kit'
import { simLogging, Simulation, SINGLE_NODE } from '@samsa/sim'
import type { Scenario } from '@samsa/sim'
import { startSqlService } from '@samsa/sql-server'
import { describeJob, planJob } from '../e2e/random-jobs/job.ts'
import type { Job } from '../e2e/random-jobs/job.ts'
import { expectedRows, Play } from '../e2e/random-jobs/play.ts'
import type { Server } from '../e2e/random-jobs/stage.ts'
import { serveTopology } from '../e2e/random-jobs/topology-service.ts'

const BROKER = { ...SINGLE_NODE, 'log.index.size.max.bytes': '4096' }
const BOOTSTRAP = 'broker:9092'

export const scenario = jobScenario('random-jobs', planJob)

export function jobScenario(name: string, plan: (seed: number, nowMs: number) => Job): Scenario {
  return {
    name,
    async run(seed, print) {
      using simulation = new Simulation({ seed })
      const logging = simLogging(
        print && ((line) => print(`${simulation.nowMs.toFixed(0)} ${line}`)),
      )
      const config = new BrokerConfig(new Map(Object.entries(BROKER)))
      const broker = simulation.node(
        'broker',
        (world) => startNode({ world, config, logging }).ready,
      )
      broker.start()
      const job = plan(seed, broker.world.clock.nowMs())
      print?.([describeJob(job), ...job.queries.map(({ ours }) => ours)].join('\n'))
      const expected = await expectedRows(job)
      const servers = ['a', 'b', 'c']
        .slice(0, job.servers)
        .map((host) => addServer(simulation, job, host, logging.logger(host)))
      let isDone = false
      const tester = simulation.node('tester', async (world) => {
        const kafka = new Kafka({ bootstrapServers: BOOTSTRAP, world })
        await new Play(job, { world, kafka, servers, patienceMs: 60_000, print }).run(expected)
        isDone = true
      })
      tester.start()
      assert.ok(await simulation.until(() => isDone, 900_000), 'the job has not ended')
      return simulation.nowMs
    },
  }
}

function addServer(simulation: Simulation, job: Job, host: string, logger: Logger): Server {
  const bootstrapServers = BOOTSTRAP
  const port = 8088
  let stateDir = ''
  const machine = simulation.node(host, async (world) => {
    if (job.topology)
      return await serveTopology(job, { world, bootstrapServers, stateDir, logger, host, port })
    await serve(startSqlService, {
      settings: new ServiceSettings(job.settings),
      cluster: { world, bootstrapServers },
      network: world.network,
      address: { scheme: 'http', host, port },
      logger,
      stateDir,
      mustEncrypt: false,
    })
  })
  return {
    host,
    port,
    start(disk) {
      stateDir = `/state-${disk}`
      machine.start()
    },
    kill: () => machine.kill(),
  }
}
