import { join } from 'node:path'
import { converters, parseSettings, toJsonText } from '@samsa/connect'
import { startKafka } from '@samsa/testing'
import { allTypes } from '../../../packages/connect/connect/test/all-types.ts'
import { surroundings } from '../../../packages/connect/connect/test/context.ts'
import { programsDir, serializersPython } from '../../harness/artifacts.ts'
import { mustRun } from '../../harness/children.ts'
import type { Suite } from '../../harness/suite.ts'

/** Excerpts of what Python must see. */
const views = {
  AvroConverter: [
    '"id": 9007199254740993',
    '"price": "12345678901234567890.10", "day": "2024-02-29", "time": "12:34:56.789000", "at": "1969-12-31 23:59:58.500000+00:00"',
  ],
  JsonSchemaConverter: [
    '"id": 9007199254740993, "ratio": 0.1',
    '"note": null, "blob": "AQL/"',
    '"day": 19782, "time": 45296789, "at": -1500',
  ],
  ProtobufConverter: [
    '"id": "9007199254740993"',
    '"precision": 22, "scale": 2',
    '"day": {"year": 2024, "month": 2, "day": 29}',
    '"at": "1969-12-31T23:59:58.500Z"',
  ],
}

export const connectRegistry: Suite = {
  name: 'connect-registry',
  title:
    "Confluent's Python serializers read each of Connect's types from our Avro, JSON Schema and Protobuf converters, and write them back",
  ownNode: true,
  async run({ log }) {
    await using kafka = await startKafka({ registry: true })
    const properties = {
      'schema.registry.url': kafka.registryUrl,
      'optional.for.nullables': 'true',
    }
    const written = []
    for (const [index, [name, excerpts]] of Object.entries(views).entries()) {
      const plugin = converters.find(({ className }) => className.endsWith(name))!
      const converter = await plugin.create(parseSettings(plugin.settings, properties), {
        ...surroundings,
        properties,
      })
      written.push({
        name,
        excerpts,
        converter,
        hex: Buffer.from((await converter.write(allTypes.schema, allTypes, `t${index}`))!).toString(
          'hex',
        ),
      })
    }
    const script = [
      join(programsDir, 'python/connect_converters.py'),
      kafka.registryUrl,
      ...written.map(({ hex }) => hex),
    ]
    const lines = (
      await mustRun(await serializersPython(), script, { timeoutMs: 120_000 })
    ).stdout.split('\n')
    for (const [index, { name, excerpts, converter }] of written.entries()) {
      const { view, payload }: Record<'view' | 'payload', string> = JSON.parse(lines[index] ?? '')
      for (const excerpt of excerpts)
        log.check(`${name}: Python reads ${excerpt}`, view.includes(excerpt), view)
      const { schema, value } = await converter.read(Buffer.from(payload, 'hex'), `t${index}`, {
        headers: [],
      })
      log.equal(
        `${name}: the value that comes back`,
        toJsonText(schema, value),
        toJsonText(allTypes.schema, allTypes),
      )
    }
  },
}
