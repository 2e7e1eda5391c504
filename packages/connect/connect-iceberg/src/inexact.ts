import { ConnectError } from '@samsa/connect'
import type { SinkTaskContext } from '@samsa/connect'
import type { IcebergConfig } from './settings.ts'

const SETTING = 'iceberg.tables.on-inexact-change'

/**
 * Stops the task at a change that a table cannot follow exactly, whatever `errors.tolerance` says.
 * If the configuration allows it, this only warns, and the caller does what `effect` describes.
 */
export type Inexact = (problem: string, effect: string) => void

export function reportInexact(
  table: string,
  config: IcebergConfig,
  { connectorName, warning }: Pick<SinkTaskContext, 'connectorName' | 'warning'>,
): Inexact {
  const repair = `When the sink has caught up, run samsa connect verify SOURCE ${connectorName} --repair, and remove that setting.`
  const reported = new Set<string>()
  return (problem, effect) => {
    if (config[SETTING] === 'fail')
      throw new ConnectError(`${problem}. To continue, set ${SETTING}=warn: ${effect}. ${repair}`)
    if (reported.has(effect)) return
    reported.add(effect)
    warning(`Rows of ${table}`, `${problem}. Because of ${SETTING}=warn, ${effect}. ${repair}`)
  }
}
