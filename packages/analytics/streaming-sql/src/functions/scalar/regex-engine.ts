// Queries share their thread with other users, so no regular expression may run for long. RE2 takes
// linear time. Only what it lacks, such as lookahead, goes to V8, and there has a time limit.
import { cached, messageOf, unlessThrown } from '@samsa/stdx'
import { finder, toRe2 } from '@samsa/values/regex'
import type { Finder, Match } from '@samsa/values/regex'
import { RE2JS } from 're2js'

import { spend, spendOn, withTimeLimit } from '../../time-limit.ts'
import { checkItemCount } from './scalar.ts'

export interface Regex {
  readonly groupCount: number
  /** Returns the first matches, or all. Throws a LimitError if that takes too long. */
  find(text: string, limit?: number): Match[]
}

/** RE2 writes `x{1000}` out. */
const MAX_REPEATS = 1000

/** Compiles a regular expression in Java's syntax. Throws a SyntaxError. */
export const regex = cached((pattern) =>
  spendOn(pattern.length * MAX_REPEATS, () => compile(pattern)),
)

function compile(pattern: string): Regex {
  const { source, groupCount, suits } = translate(pattern)
  const backtracking = stoppable(finder(pattern))
  const compiled = unlessThrown(() => RE2JS.compile(source))
  const linear = compiled && linearFinder(compiled)
  return {
    groupCount,
    find: (text, limit) => (linear && suits(text) ? linear : backtracking)(text, limit),
  }
}

function translate(pattern: string): ReturnType<typeof toRe2> {
  try {
    return toRe2(pattern)
  } catch (error) {
    const [reason] = messageOf(error).split('\n')
    throw new SyntaxError(`'${pattern}' is not a valid regular expression: ${reason}.`, {
      cause: error,
    })
  }
}

function linearFinder(compiled: RE2JS): Finder {
  const groupCount = compiled.groupCount()
  const names = Object.entries(compiled.namedGroups())
  const programSize = compiled.programSize()
  let idle: RE2JS | undefined = compiled
  const search = (text: string, limit: number): Match[] => {
    // A search that was stopped may have left the caches of its engine half changed.
    const engine = idle ?? RE2JS.compile(compiled.pattern())
    idle = undefined
    const matcher = engine.matcher(text)
    const matches: Match[] = []
    while (matches.length < limit && matcher.find()) {
      // Each match may have looked at all the rest.
      spend(text.length)
      const groups: (string | undefined)[] = []
      for (let group = 0; group <= groupCount; group++)
        groups.push(matcher.group(group) ?? undefined)
      const named = Object.fromEntries(names.map(([name, group]) => [name, groups[group]]))
      checkItemCount(matches.push({ start: matcher.start(), end: matcher.end(), groups, named }))
    }
    idle = engine
    return matches
  }
  return (text, limit = Infinity) => spendOn(text.length * programSize, () => search(text, limit))
}

function stoppable(find: Finder): Finder {
  return (text, limit) =>
    withTimeLimit(
      (search) => spendOn(Infinity, search),
      () => find(text, limit),
    )
}
