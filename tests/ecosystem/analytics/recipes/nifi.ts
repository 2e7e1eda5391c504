import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

import { eventually } from '../../../harness/eventually.ts'
import type { Suite } from '../../../harness/suite.ts'
import { Jvms } from './jvms.ts'
import { buildNifi, NIFI_VERSION } from './nifi-build.ts'
import { FIELDS, Recipe } from './recipe.ts'

const checkout = process.env['NIFI_SOURCE']

const NAMES = FIELDS.map(({ name }) => name)

export const nifi: Suite = {
  name: 'nifi',
  title: `The stateless engine of NiFi ${NIFI_VERSION} runs examples/nifi (NIFI_SOURCE)`,
  ownNode: true,
  isolateAfter: async () => void (checkout && (await buildNifi(checkout))),
  async run({ log }) {
    if (!checkout)
      return log.skip(
        `set NIFI_SOURCE to a checkout of https://github.com/apache/nifi at rel/nifi-${NIFI_VERSION}`,
      )
    const { java, classPath, workingDir } = await buildNifi(checkout)
    await using recipe = new Recipe('nifi', log)
    await recipe.prepare()
    const { dir } = recipe.shell
    const { NIFI_PASSWORD } = await recipe.variables('NIFI_PASSWORD')
    mkdirSync(join(dir, 'lib'))
    writeFileSync(
      join(dir, 'engine.properties'),
      `nifi.stateless.nar.directory=lib\nnifi.stateless.working.directory=${workingDir}`,
    )
    writeFileSync(join(dir, 'flow.properties'), 'nifi.stateless.flow.snapshot.file=flow.json')
    await using jvms = new Jvms('nifi', java, dir, {})
    const parameters = [`password=${NIFI_PASSWORD}`, 'truststore.password=changeit']
    const command = ['-cp', classPath, 'RunFlow', 'engine.properties', 'flow.properties']
    const startFlow = (): void => jvms.start('flow', [...command, ...parameters])

    const readTopic = async (topic: string): Promise<string[]> => {
      const printed = await recipe.shell.run(
        `samsa consume ${topic} --from-beginning --until-end --read-committed -q`,
      )
      return printed.split('\n').filter(Boolean)
    }
    /** The flow delivers at least once. */
    const expectOrders = (step: string): Promise<string> =>
      log.step(step, async () => {
        const expected = new Set(recipe.committed().map((order) => JSON.stringify(order)))
        await eventually('orders-json has the committed orders', async () => {
          const lines = await readTopic('orders-json')
          const found = new Set(lines.map((line) => JSON.stringify(JSON.parse(line), NAMES)))
          const wrong = found.symmetricDifference(expected)
          return wrong.size === 0 ? undefined : `${wrong.size} differ: ${[...wrong][0]}`
        })
        return `${expected.size} orders`
      })

    startFlow()
    await recipe.placeOrders(recipe.avro())
    await expectOrders('the flow decodes each committed order with the registry')

    await recipe.crashSamsa()
    const channel = { name: 'channel', type: 'string', default: 'web' }
    await recipe.placeOrders(recipe.avro(channel))
    await expectOrders('it continues after kill -9 of Samsa, with a new version of the schema')
    const lines = await readTopic('orders-json')
    log.check(
      'the new field arrives',
      lines.some((line) => line.includes('"channel":"web"')),
    )

    await jvms.kill('flow')
    await recipe.placeOrders(recipe.avro())
    // Schema 1, the order 1, and a country with a negative length.
    await recipe.shell.run(
      String.raw`printf '\0\0\0\0\1\2\1\n' | samsa produce orders --value-format bytes`,
    )
    startFlow()
    await expectOrders("after its own kill, it continues at its group's offsets")
    await eventually('orders-rejected has the damaged record', async () => {
      const rejected = [...new Set(await readTopic('orders-rejected'))].join()
      return rejected === '\0\0\0\0\x01\x02\x01' ? undefined : rejected
    })
  },
}
