// The settings of a session. The library defines and checks them.
import { unlessThrown } from '@samsa/stdx'
import { checkSetting, listSteps, readSetting, settingName, SETTINGS } from '@samsa/streaming-sql'
import type { QueryPlan, SettingName, Source } from '@samsa/streaming-sql'

export type Properties = Readonly<Record<string, string>>

export function isPropertyName(name: string): boolean {
  return unlessThrown(() => settingName(name)) !== undefined
}

/** Returns names and values in their usual spelling. Throws a SqlError. */
export function readProperties(given: Readonly<Record<string, unknown>>): Properties {
  const entries = Object.entries(given).filter(([, value]) => value !== null)
  return Object.fromEntries(entries.map(([name, value]) => checkSetting(name, String(value))))
}

export function flag(properties: Properties, name: SettingName): boolean {
  return readSetting(properties, name) === 'true'
}

/** Whether a new query leaves out the records that a source already has. */
export function startsAtEnd(properties: Properties, plan: QueryPlan, { topic }: Source): boolean {
  const isFromBeginning = listSteps(plan.step).some(
    (step) => step.kind === 'read' && step.source.topic === topic && step.isFromBeginning,
  )
  return !isFromBeginning && readSetting(properties, 'auto.offset.reset') === 'latest'
}

/** Those that Kafka Streams reads. */
export function streamsProperties(properties: Properties): Properties {
  return Object.fromEntries(
    Object.entries(properties).filter(([name]) => SETTINGS.get(name)?.isOfStreams),
  )
}
