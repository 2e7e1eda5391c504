import { writeFileSync } from 'node:fs'
import { join } from 'node:path'

import { druidJars } from '../../../harness/artifacts.ts'
import { eventually } from '../../../harness/eventually.ts'
import { java17 } from '../../../harness/servers/server.ts'
import type { Suite } from '../../../harness/suite.ts'
import { Jvms, opens } from './jvms.ts'
import { Recipe } from './recipe.ts'

/** Druid's defaults for the first and the third are ports of Samsa's services. */
const PORTS = { coordinator: 8090, indexer: 8091, historical: 8093, broker: 8082, router: 8888 }
const ROUTER = `http://localhost:${PORTS.router}/druid`

const SETTINGS = `
druid.host=localhost
druid.zk.service.host=localhost:2181
druid.extensions.loadList=[]
druid.metadata.storage.type=derby
druid.metadata.storage.connector.connectURI=jdbc:derby://localhost:1527/metadata;create=true
druid.storage.storageDirectory=deep-storage
druid.segmentCache.locations=[{"path":"segment-cache","maxSize":"1g"}]
druid.selectors.indexing.serviceName=druid/coordinator
druid.coordinator.asOverlord.enabled=true
druid.coordinator.asOverlord.overlordService=druid/coordinator
druid.coordinator.startDelay=PT1S
druid.coordinator.period=PT2S
druid.manager.segments.pollDuration=PT2S
druid.indexer.storage.type=metadata
druid.indexer.queue.startDelay=PT1S
druid.indexer.runner.type=httpRemote
druid.indexer.runner.taskCleanupTimeout=PT1S
druid.indexer.task.baseDir=tasks
druid.worker.capacity=2
druid.router.managementProxy.enabled=true
druid.processing.buffer.sizeBytes=16MiB
druid.processing.numThreads=1
druid.lookup.enableLookupSyncOnStartup=false
`

const OPENS = opens(
  ...['nio', 'io', 'lang'].map((name) => `java.base/java.${name}`),
  ...['jdk.internal.ref', 'jdk.internal.misc', 'sun.nio.ch'].map((name) => `java.base/${name}`),
  'jdk.management/com.sun.management.internal',
)

export const druid: Suite = {
  name: 'druid',
  title: 'Druid 33.0.0 follows examples/druid: each committed order once, through kills',
  ownNode: true,
  isolateAfter: async () => void (await Promise.all([druidJars(), java17()])),
  async run({ log }) {
    await using recipe = new Recipe('druid', log)
    await recipe.prepare()
    const { dir } = recipe.shell
    const variables = await recipe.variables('SAMSA_JAAS_CONFIG', 'SAMSA_CA_FILE')
    await using jvms = new Jvms('druid', await java17(), dir, variables)
    const classPath = ['-cp', `${dir}:${await druidJars()}/*`]
    writeFileSync(join(dir, 'common.runtime.properties'), SETTINGS)
    const startService = (name: string, port: number): void =>
      jvms.start(name, [
        ...OPENS,
        ...classPath,
        '-Duser.timezone=UTC',
        '-Dorg.apache.logging.log4j.level=INFO',
        `-Ddruid.service=druid/${name}`,
        `-Ddruid.plaintextPort=${port}`,
        'org.apache.druid.cli.Main',
        'server',
        name,
      ])
    jvms.start('zookeeper', [
      ...classPath,
      '-Dzookeeper.admin.enableServer=false',
      'org.apache.zookeeper.server.ZooKeeperServerMain',
      '2181',
      'zookeeper',
    ])
    for (const [name, port] of Object.entries(PORTS)) startService(name, port)
    await recipe.placeOrders()
    for (const port of Object.values(PORTS))
      await jvms.serve(`http://localhost:${port}/status/health`)
    await jvms.serve(`${ROUTER}/indexer/v1/supervisor`)

    await recipe.follow('Ingest')
    await recipe.expectTotals('a task ingests the topic', JSON.parse)

    await recipe.crashSamsa()
    await recipe.placeOrders()
    await recipe.expectTotals('it continues after kill -9 of Samsa', JSON.parse)

    // A supervisor that is suspended publishes its segments and offsets, and ends its tasks.
    await recipe.shell.run(`curl -fsS -X POST ${ROUTER}/indexer/v1/supervisor/orders/suspend`)
    await eventually('the task has ended', async () => {
      const tasks = await (await fetch(`${ROUTER}/indexer/v1/completeTasks`)).text()
      return tasks.includes('"SUCCESS"') ? undefined : tasks
    })
    await jvms.kill('indexer')
    await recipe.expectTotals('the Historical serves the segments', JSON.parse)
  },
}
