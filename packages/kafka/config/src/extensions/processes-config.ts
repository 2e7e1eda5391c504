import type { Properties } from '../config-entry.ts'

/** How many brokers one configuration describes, and how they differ (docs/operate/machines.md). */
export interface ProcessesConfig {
  readonly count: number
  /** Each further broker adds this to the node id of the one before it. */
  readonly idStep: number
  /** The same for each of its ports. */
  readonly portStep: number
  /** A message for the user about each invalid setting. That then has its default. */
  readonly problems: readonly string[]
}

/** The folder in each log directory that has the directories of the further brokers, by node id. */
export const BROKERS_FOLDER = 'brokers'

export function processesConfig(properties: Properties): ProcessesConfig {
  const problems: string[] = []
  const read = (key: string, initial: number, most: number): number => {
    const text = properties.get(key)?.trim() ?? String(initial)
    if (/^[1-9]\d*$/.test(text) && Number(text) <= most) return Number(text)
    problems.push(`${key} is '${text}', but must be a whole number from 1 to ${most}.`)
    return initial
  }
  return {
    count: read('broker.processes', 1, 128),
    idStep: read('broker.processes.id.step', 1000, 1_000_000),
    portStep: read('broker.processes.port.step', 10, 10_000),
    problems,
  }
}
