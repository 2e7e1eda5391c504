import type { Outcomes } from '@samsa/client'

/** Puts its key before each error that does not name it, such as that of a missing topic. */
export function named<T>(outcomes: Outcomes<T>): Outcomes<T> {
  for (const [key, outcome] of outcomes)
    if (outcome instanceof Error && !outcome.message.split(/[^\w.-]+|\.$/).includes(key))
      outcome.message = `${key}: ${outcome.message}`
  return outcomes
}
