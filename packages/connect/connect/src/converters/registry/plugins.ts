// The converters for a schema registry. Their code is loaded when a task uses one.
import { defineConverter } from '../../api/converter.ts'
import type { ConverterPlugin } from '../../api/converter.ts'
import { setting } from '../../api/settings.ts'
import { lossSettings, parseLosses } from '../json/loss-settings.ts'
import { otherAvroKeys, otherJsonSchemaKeys, otherProtobufKeys } from './other-keys.ts'
import { registrySettings } from './settings.ts'

const scrubbing = setting.boolean({
  default: false,
  doc: 'Whether characters that the format does not allow in names become underscores.',
})

export const registryConverters: readonly ConverterPlugin[] = [
  defineConverter({
    className: 'io.confluent.connect.avro.AvroConverter',
    otherKeys: otherAvroKeys,
    settings: {
      ...registrySettings,
      'connect.meta.data': setting.boolean({
        default: true,
        doc: "Whether Connect's names, versions and parameters are kept as `connect.*` attributes.",
      }),
      'scrub.invalid.names': scrubbing,
    },
    async create(config, context) {
      const { avro, registryConverter } = await import('./converter.ts')
      return registryConverter(
        avro({ metadata: config['connect.meta.data'], scrub: config['scrub.invalid.names'] }),
        config,
        context,
      )
    },
  }),
  defineConverter({
    className: 'io.confluent.connect.json.JsonSchemaConverter',
    otherKeys: otherJsonSchemaKeys,
    settings: {
      ...registrySettings,
      'decimal.format': setting.choice(['BASE64', 'NUMERIC'], {
        default: 'BASE64',
        doc: 'How decimals are written. Both forms are read.',
      }),
      'object.additional.properties': setting.boolean({
        default: true,
        doc: 'Whether written schemas allow other properties. Only with false is a new field backward compatible.',
      }),
      'json.fail.invalid.schema': setting.boolean({
        default: false,
        doc: 'Whether each payload is validated against its JSON Schema.',
      }),
      ...lossSettings,
    },
    async create(config, context) {
      const { jsonSchema, registryConverter } = await import('./converter.ts')
      const options = {
        numericDecimals: config['decimal.format'] === 'NUMERIC',
        open: config['object.additional.properties'],
        ...parseLosses(config),
      }
      return registryConverter(
        jsonSchema(options, config['json.fail.invalid.schema']),
        config,
        context,
      )
    },
  }),
  defineConverter({
    className: 'io.confluent.connect.protobuf.ProtobufConverter',
    otherKeys: otherProtobufKeys,
    settings: {
      ...registrySettings,
      'optional.for.nullables': setting.boolean({
        default: null,
        doc: 'Whether optional fields get the label `optional`, which keeps null. They do unless this is false. With true, a field without the label is read as required.',
      }),
      'wrapper.for.nullables': setting.boolean({
        default: false,
        doc: 'Whether optional fields use wrappers such as `google.protobuf.StringValue`.',
      }),
      'uint64.handling.mode': setting.choice(['long', 'precise'], {
        default: 'long',
        doc: 'Whether `uint64` and `fixed64` are read as int64, with an error from 2^63, or as decimals.',
      }),
      'time.precision.mode': setting.choice(['connect', 'truncate', 'isostring'], {
        default: 'connect',
        doc: "Connect's times have milliseconds. A finer `Timestamp` or `TimeOfDay` is an error, or is cut. `isostring` reads them as Debezium's strings, with all digits.",
      }),
      'scrub.invalid.names': scrubbing,
    },
    async create(config, context) {
      const { protobuf, registryConverter } = await import('./converter.ts')
      const labels = config['optional.for.nullables']
      const wraps = config['wrapper.for.nullables']
      const options = {
        nullables: wraps ? 'wrapper' : labels === false ? 'zero' : 'label',
        readsRequired: wraps || labels === true,
        unsignedMode: config['uint64.handling.mode'],
        timeMode: config['time.precision.mode'],
        scrub: config['scrub.invalid.names'],
      } as const
      return registryConverter(protobuf(options), config, context)
    },
  }),
]
