import { messageOf } from '@samsa/stdx'

/** What this version would do at its start with something that is stored or configured. */
export interface StartVerdict {
  /** Such as `connector` or `query`. */
  readonly kind: string
  readonly name: string
  /**
   * - `starts`: as it is.
   * - `ignores`: it starts without a part of its settings.
   * - `stops`: it does not start, or loses its state.
   * - `unknown`: it could not be read or judged.
   */
  readonly verdict: 'starts' | 'ignores' | 'stops' | 'unknown'
  /** Sentences without secrets. Empty for `starts`. */
  readonly reasons: readonly string[]
}

/** The verdict, or `starts` if there is no reason for it. */
export function verdictFor(
  kind: string,
  name: string,
  verdict: StartVerdict['verdict'],
  reasons: readonly unknown[],
): StartVerdict {
  const sentences = [...new Set(reasons.map(messageOf))]
  return { kind, name, verdict: reasons.length === 0 ? 'starts' : verdict, reasons: sentences }
}
