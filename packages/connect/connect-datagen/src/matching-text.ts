import { ConfigException } from '@samsa/connect'
import type { Prng } from '@samsa/stdx'

type Draw = (random: Prng) => string

/** How far `*`, `+` and `{n,}` go beyond their minimum. */
const OPEN_REPEATS = 8
const TOKEN = /\\.|\[(?:\\.|[^\]\\])*\]|\{\d+,?\d*\}|\(\?:|./gsu
const printable = Array.from({ length: 95 }, (_, index) => String.fromCharCode(32 + index))
const shorthands: Readonly<Record<string, string>> = { '?': '{0,1}', '*': '{0,}', '+': '{1,}' }

/**
 * Draws strings that match a pattern of characters, classes, groups, alternatives and quantifiers.
 * Throws ConfigException.
 */
export function matchingText(pattern: string): Draw {
  const tokens: string[] = pattern.match(TOKEN) ?? []
  const unexpected = (token = 'the end'): never => {
    throw new ConfigException(`Cannot generate text for the regex ${pattern} at ${token}`)
  }

  function alternatives(): Draw {
    const branches: Draw[][] = [[]]
    while (tokens.length > 0 && tokens[0] !== ')') {
      const token = tokens.shift()!
      if (token === '|') branches.push([])
      else if (token !== '^' && token !== '$') branches.at(-1)?.push(repeated(atom(token)))
    }
    return (random) => random.pick(branches)!.reduce((text, part) => text + part(random), '')
  }

  function atom(token: string): Draw {
    if (token.startsWith('(')) {
      const group = alternatives()
      return tokens.shift() === ')' ? group : unexpected()
    }
    if (/^([?*+[\\]$|\{.|\\(?![dwsDWS])\w)/.test(token)) unexpected(token)
    const matcher = new RegExp(`^${token}$`)
    const characters = [...new Set([...printable, ...Array.from(token)])].filter((character) =>
      matcher.test(character),
    )
    return characters.length === 0 ? unexpected(token) : (random) => random.pick(characters)!
  }

  function repeated(draw: Draw): Draw {
    const [token = ''] = tokens
    const [, low, high = low] =
      /^\{(\d{1,6})(?:,(\d{0,6}))?\}$/.exec(shorthands[token] ?? token) ?? []
    if (low === undefined) return draw
    tokens.shift()
    const [min, max] = [Number(low), high === '' ? Number(low) + OPEN_REPEATS : Number(high)]
    return max < min
      ? unexpected(token)
      : (random) => Array.from({ length: random.between(min, max) }, () => draw(random)).join('')
  }

  const whole = alternatives()
  return tokens.length === 0 ? whole : unexpected(tokens[0])
}
