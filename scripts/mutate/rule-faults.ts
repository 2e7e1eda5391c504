import { parseSync } from 'oxc-parser'

import type { Source } from '../tidy/sources.ts'
import { adapterRules } from './adapter-rules.ts'
import { connectRules } from './connect-rules.ts'
import { coordinatorRules } from './coordinator-rules.ts'
import { libraryRules } from './library-rules.ts'
import { safetyRules } from './safety-rules.ts'
import { serviceRules } from './service-rules.ts'
import type { Mutant } from './mutants.ts'
import { locate } from './plant.ts'
import { rules as coreRules } from './rules.ts'
import type { Rule } from './rules.ts'

/** All rules of the package with this name. */
export function rulesOf(name: string): Rule[] {
  return [
    coreRules,
    coordinatorRules,
    libraryRules,
    connectRules,
    serviceRules,
    adapterRules,
    safetyRules,
  ].flatMap((table) => table[name] ?? [])
}

/** The items of the lists under "Invariants" in READMEs, each on one line. */
export function parseInvariants(readme: string): string[] {
  const [, ...sections] = readme.split(/^## Invariants$/m)
  return sections
    .flatMap((section) => (section.split(/^##? /m)[0] ?? '').split(/^(?:-|\d+\.) /m).slice(1))
    .map((item) => item.replace(/\s+/g, ' ').trim())
}

/** A source that cannot be loaded fails all tests, so its fault would always count as found. */
function isValid(path: string, text: string): boolean {
  return parseSync(path, text).errors.length === 0
}

/** The faults that break a package's rules, and what is wrong with the list of rules itself. */
export function ruleFaults(
  /** The folder of the package. */
  home: string,
  readme: string,
  rules: readonly Rule[],
  sources: ReadonlyMap<string, Source>,
): { readonly faults: Mutant[]; readonly problems: string[] } {
  const faults: Mutant[] = []
  const problems: string[] = []
  const invariants = parseInvariants(readme)
  for (const invariant of invariants) {
    const held = rules.filter(({ line }) => invariant.includes(line))
    if (held.length !== 1)
      problems.push(`${home}/README.md: ${held.length} entries in rules.ts for: ${invariant}`)
  }
  for (const { line, faults: own = [], heldBy } of rules) {
    if (!invariants.some((invariant) => invariant.includes(line)))
      problems.push(`rules.ts: no invariant of ${home} has the words: ${line}`)
    if (own.length === 0 && heldBy === undefined) problems.push(`rules.ts: nothing holds: ${line}`)
    for (const { file, code, broken } of own) {
      const path = `${home}/src/${file}`
      const text = sources.get(path)?.text ?? ''
      const place = locate(text, code)
      if (place === undefined) {
        problems.push(`rules.ts: ${path} does not have this code once: ${code}`)
        continue
      }
      const before = text.slice(0, place.start)
      if (isValid(path, before + broken + text.slice(place.end))) {
        const at = before.split('\n').length
        faults.push({ path, line: at, kind: 'broken rule', before: line, after: broken, ...place })
      } else problems.push(`rules.ts: ${path} has a syntax error with the fault for: ${code}`)
    }
  }
  return { faults, problems }
}
