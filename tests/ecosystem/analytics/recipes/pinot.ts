import { globSync } from 'node:fs'

import { pinotJars } from '../../../harness/artifacts.ts'
import { java17 } from '../../../harness/servers/server.ts'
import type { Suite } from '../../../harness/suite.ts'
import { Jvms, opens } from './jvms.ts'
import { Recipe } from './recipe.ts'

const ZOOKEEPER = ['-zkAddress', 'localhost:2181']
const COMMANDS = {
  zookeeper: ['StartZookeeper', '-zkPort', '2181', '-dataDir', 'zookeeper'],
  controller: ['StartController', ...ZOOKEEPER, '-controllerHost', 'localhost'],
  broker: ['StartBroker', ...ZOOKEEPER, '-brokerHost', 'localhost'],
  server: ['StartServer', ...ZOOKEEPER, '-serverHost', 'localhost'],
}

const OPENS = opens(
  ...['nio', 'lang', 'lang.reflect', 'util'].map((name) => `java.base/java.${name}`),
  ...['jdk.internal.ref', 'sun.nio.ch'].map((name) => `java.base/${name}`),
)

const isShaded = (jar: string): boolean => jar.endsWith('-shaded.jar')

const parseRows = (response: string): unknown => JSON.parse(response).resultTable?.rows ?? response

export const pinot: Suite = {
  name: 'pinot',
  title: 'Pinot 0.11.0 follows examples/pinot: each committed order once, through kills',
  ownNode: true,
  isolateAfter: async () => void (await Promise.all([pinotJars(), java17()])),
  async run({ log }) {
    await using recipe = new Recipe('pinot', log, [
      '--override',
      'registry.legacy.responses.enable=true',
    ])
    await recipe.prepare()
    // Pinot's server finds its own address by the default route, which the namespace lacks.
    await recipe.shell.run('ip route add default dev lo src 127.0.0.1')
    const variables = await recipe.variables(
      'SAMSA_JAAS_CONFIG',
      'SAMSA_CA_FILE',
      'SAMSA_REGISTRY_USER',
      'SAMSA_TRUSTSTORE',
    )
    await using jvms = new Jvms('pinot', await java17(), recipe.shell.dir, variables)
    // The shaded plugin has its own copies of libraries, so it comes last.
    const all = globSync(`${await pinotJars()}/*.jar`).sort()
    const jars = [...all.filter((jar) => !isShaded(jar)), ...all.filter(isShaded)]
    // Pinot's data directories are in `java.io.tmpdir`.
    const startService = (name: keyof typeof COMMANDS): void =>
      jvms.start(name, [
        ...OPENS,
        '-cp',
        jars.join(':'),
        `-Djava.io.tmpdir=${recipe.shell.dir}`,
        '-Dorg.apache.logging.log4j.level=INFO',
        'org.apache.pinot.tools.admin.PinotAdministrator',
        ...COMMANDS[name],
      ])
    startService('zookeeper')
    startService('controller')
    await jvms.serve('http://localhost:9000/health')
    startService('broker')
    startService('server')
    await recipe.placeOrders()
    await jvms.serve('http://localhost:8099/health')
    await jvms.serve('http://localhost:8097/health')

    await recipe.follow('Ingest')
    await recipe.expectTotals('the server ingests the topic', parseRows)

    await recipe.crashSamsa()
    await recipe.placeOrders()
    await recipe.expectTotals('it continues after kill -9 of Samsa', parseRows)

    // The sequence number of a segment is the third part of its name.
    const segments = await (await fetch('http://localhost:9000/segments/orders')).text()
    log.check('segments have been committed', /orders__\d__1__/.test(segments), segments)
    await jvms.kill('server')
    await recipe.placeOrders()
    startService('server')
    await recipe.expectTotals('after its own kill, it continues at its last segments', parseRows)

    await recipe.follow('Avro with the registry')
    await recipe.placeOrders(recipe.avro(), 'orders_avro')
    await recipe.expectTotals('it decodes Avro with the registry', parseRows, 'orders_avro')
  },
}
