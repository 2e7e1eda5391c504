import { setting } from '../../api/settings.ts'
import type { ConfigOf } from '../../api/settings.ts'
import type { ReadOptions } from './reader.ts'

/** What JsonConverter and JsonSchemaConverter may lose when they read a payload. */
export const lossSettings = {
  'json.fail.unknown.properties': setting.boolean({
    default: true,
    doc: 'Whether a member that the schema lacks is an error. Otherwise it is dropped.',
    importance: 'LOW',
  }),
  'rounding.enabled': setting.boolean({
    default: false,
    doc: 'Whether a number with more digits than its floating-point type is rounded. Otherwise it is an error.',
    importance: 'LOW',
  }),
}

export function parseLosses(config: ConfigOf<typeof lossSettings>): ReadOptions {
  return {
    dropsUnknown: !config['json.fail.unknown.properties'],
    rounds: config['rounding.enabled'],
  }
}
