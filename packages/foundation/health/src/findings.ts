/**
 * Something that a command has found, and what to do about it. A note does not change the exit
 * code.
 */
export interface Finding {
  readonly severity: 'critical' | 'warning' | 'note'
  readonly problem: string
  readonly advice: string
}

const ORDER = ['critical', 'warning', 'note']

export const critical = (problem: string, advice: string): Finding => ({
  severity: 'critical',
  problem,
  advice,
})
export const warning = (problem: string, advice: string): Finding => ({
  severity: 'warning',
  problem,
  advice,
})
export const note = (problem: string, advice: string): Finding => ({
  severity: 'note',
  problem,
  advice,
})

export function isProblem({ severity }: Finding): boolean {
  return severity !== 'note'
}

export function worstFirst<T extends Finding>(findings: Iterable<T>): T[] {
  return [...findings].sort((a, b) => ORDER.indexOf(a.severity) - ORDER.indexOf(b.severity))
}

export function findingsText(findings: readonly Finding[]): string {
  const indent = ' '.repeat(10)
  return findings
    .map(
      ({ severity, problem, advice }) =>
        `\n${severity.toUpperCase().padEnd(indent.length)}${`${problem}\n${advice}`.replaceAll('\n', `\n${indent}`)}\n`,
    )
    .join('')
}
