import type { LinkLoss } from '@samsa/config'
import { messageOf } from '@samsa/stdx'

/** What one step has found that a cutover would leave behind. */
export interface StepResult {
  readonly losses: LinkLoss[]
  /** Set if the step was cut short, so that `losses` may lack some. */
  failure?: string
}

/** The problems of some steps, which run one after the other. */
export class Findings {
  readonly notes = new Set<string>()
  readonly failures = new Set<string>()
  /** By the words with which a failure of the step begins. */
  readonly steps = new Map<string, StepResult>()
  #current: StepResult = { losses: [] }

  readonly note = (text: string): void => void this.notes.add(text)

  readonly fail = (text: string, topic?: string): void => {
    this.failures.add(text)
    this.#current.losses.push({ kind: 'uncopied', topic, text, isTemporary: true })
  }

  readonly lose = (loss: LinkLoss): void => {
    // The status has the leaders' own reports of a divergence.
    if (loss.isTemporary !== true && loss.kind !== 'diverged') this.notes.add(loss.text)
    this.#current.losses.push(loss)
  }

  /** A step that fails does not hold up the next. */
  async attempt(what: string, step: () => Promise<void>): Promise<void> {
    const result: StepResult = { losses: [] }
    this.steps.set(what, (this.#current = result))
    await step().catch((error: unknown) => {
      result.failure = `${what}: ${messageOf(error)}`
      this.failures.add(result.failure)
    })
  }
}

/** A report must fit into a string of the protocol. */
export const MAX_FINDINGS = 20
export const MAX_FINDING_LENGTH = 400

export function shortened(problems: readonly string[]): string[] {
  const more = problems.length - MAX_FINDINGS
  return [
    ...problems.slice(0, MAX_FINDINGS).map((text) => text.slice(0, MAX_FINDING_LENGTH)),
    ...(more > 0 ? [`There are ${more} more problems.`] : []),
  ]
}
