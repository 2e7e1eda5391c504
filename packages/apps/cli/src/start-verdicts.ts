// The output of `samsa cluster check-upgrade`, and of `--check` of the standalone services.
import { critical, findingsText, warning } from '@samsa/health'
import type { Finding } from '@samsa/health'
import { buildVersion } from '@samsa/platform/setup'
import type { StartVerdict } from '@samsa/service-kit'
import type { Terminal } from '@samsa/terminal'

/** The worst first. */
const VERDICTS = {
  stops: { finding: critical, text: 'would stop' },
  unknown: { finding: warning, text: 'could not be checked' },
  ignores: { finding: warning, text: 'would run without some of its settings' },
  starts: undefined,
} as const
const NOT_CHECKED = [
  'stored passwords and the credentials of links',
  'what plugins do with their offsets and records',
  'the records in the stores of queries',
]
const EXIT_FINDING = 3

/** Prints them, and returns the exit code. Of several for one subject, the worst counts. */
export async function reportVerdicts(
  terminal: Pick<Terminal, 'out'>,
  all: readonly StartVerdict[],
  output = 'table',
): Promise<number> {
  const version = buildVersion()
  const results = merge(all)
  const findings = results.flatMap(toFinding)
  const kinds = Map.groupBy(results, ({ kind }) => kind)
  const counts = Array.from(kinds, ([kind, { length }]) => `${kind}: ${length}`)
  const outcome =
    findings.length === 0
      ? 'would start all that was checked'
      : `has findings for ${findings.length} of ${results.length} items`
  await terminal.out(
    output === 'json'
      ? `${JSON.stringify({ version, ok: findings.length === 0, results, notChecked: NOT_CHECKED })}\n`
      : `Samsa ${version} ${outcome} (${counts.join(', ')}).\n${findingsText(findings)}\nNot checked: ${NOT_CHECKED.join('; ')}.\n`,
  )
  return findings.length === 0 ? 0 : EXIT_FINDING
}

function merge(all: readonly StartVerdict[]): StartVerdict[] {
  const order = Object.keys(VERDICTS)
  const sorted = all.toSorted((a, b) => order.indexOf(a.verdict) - order.indexOf(b.verdict))
  const subjects = Map.groupBy(sorted, ({ kind, name }) => `${kind} ${name}`)
  return [...subjects.values()].flatMap((same) => {
    const reasons = [...new Set(same.flatMap((verdict) => verdict.reasons))]
    return same[0] === undefined ? [] : { ...same[0], reasons }
  })
}

function toFinding({ kind, name, verdict, reasons }: StartVerdict): Finding[] {
  const form = VERDICTS[verdict]
  return form === undefined
    ? []
    : [form.finding(`The ${kind} ${name} ${form.text}.`, reasons.join('\n'))]
}
