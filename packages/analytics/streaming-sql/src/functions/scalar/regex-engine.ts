// Queries share their thread with other users, so no regular expression may run for long. RE2 takes
// linear time. Only what it lacks, such as lookahead, goes to V8, and there has a time limit.
import { runWithin } from '@samsa/node-runtime'
import { cached, messageOf, unlessThrown } from '@samsa/stdx'
import { javaGroups, translatedPattern } from '@samsa/values'
import { RE2JS } from 're2js'

import { spend, spendOn } from '../../time-limit.ts'
import { checkItemCount } from './scalar.ts'

export interface Match {
  readonly start: number
  readonly end: number
  /** The whole match, and then its groups. */
  readonly groups: readonly (string | undefined)[]
  readonly named: Readonly<Record<string, string | undefined>>
}

export interface Regex {
  readonly groupCount: number
  /** Returns the first matches, or all. Throws a RangeError if that takes too long. */
  find(text: string, limit?: number): Match[]
}

const TIME_LIMIT_MS = 250
/** RE2 writes `x{1000}` out. */
const MAX_REPEATS = 1000
/** RE2 would take Java's intersections and nested classes for lists of characters. */
const CLASS_IN_CLASS = /(?<!\\)\[(?:\\.|[^\]\\[])*(?:&&|\[)/

/** Compiles a regular expression in Java's syntax. Throws a SyntaxError. */
export const regex = cached((pattern): Regex => {
  const linear = spendOn(pattern.length * MAX_REPEATS, () =>
    CLASS_IN_CLASS.test(pattern) ? undefined : unlessThrown(() => RE2JS.compile(pattern)),
  )
  if (linear !== undefined) return linearRegex(linear)
  try {
    return backtrackingRegex(translatedPattern(pattern))
  } catch (error) {
    const reason = messageOf(error).replace(/^.*: /s, '')
    throw new SyntaxError(`'${pattern}' is not a valid regular expression: ${reason}.`)
  }
})

function linearRegex(compiled: RE2JS): Regex {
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
  return {
    groupCount,
    find(text, limit = Infinity) {
      return spendOn(text.length * programSize, () => search(text, limit))
    },
  }
}

function backtrackingRegex(translated: RegExp): Regex {
  const numbers = javaGroups(translated)
  const global = new RegExp(translated, `${translated.flags}g`)
  const toMatch = (found: RegExpExecArray): Match => ({
    start: found.index,
    end: found.index + found[0].length,
    groups: numbers.map((number) => found[number]),
    named: found.groups ?? {},
  })
  return {
    groupCount: numbers.length - 1,
    find(text, limit = Infinity) {
      const search = (): Match[] => text.matchAll(global).take(limit).map(toMatch).toArray()
      spend(Infinity)
      const finished = runWithin(TIME_LIMIT_MS, search)
      if (finished !== undefined) return finished.result
      throw new RangeError(`The regular expression took more than ${TIME_LIMIT_MS} ms.`)
    },
  }
}
