import type { ScalarFunction } from '../definition.ts'
import { checked, scalar } from './scalar.ts'

/** What replaces upper case letters, lower case letters, digits and the rest. NULL keeps them. */
type Masks = readonly (string | null)[]

const DEFAULT_MASKS: Masks = ['X', 'x', 'n', '-']
const MASK_PARAMETERS = 'upper STRING?, lower STRING?, digit STRING?, other STRING?'

function checkMask(character: string | null): void {
  if (character !== null && character.length !== 1)
    throw new RangeError('A mask must be one character, or NULL to keep the characters.')
}

function mask(text: string, given: Masks): string {
  given.forEach(checkMask)
  const [upper, lower, digit, other] = given.length > 0 ? given : DEFAULT_MASKS
  return text.replace(
    /(\p{Lu})|(\p{Ll})|(\p{Nd})|[^]/gu,
    (character, isUpper?: string, isLower?: string, isDigit?: string) => {
      if (isUpper ?? isLower) return (isUpper ? upper : lower) ?? character
      return (isDigit ? digit : other) ?? character
    },
  )
}

const checksFrom = (first: number) =>
  Object.fromEntries(DEFAULT_MASKS.map((_mask, index) => [first + index, checkMask]))

/** Counts characters from one end, and masks those on one side of that place. */
function partialMask(
  name: string,
  description: string,
  countedFrom: 'left' | 'right',
  masked: 'left' | 'right',
): ScalarFunction {
  function apply(text: string, count: number, ...masks: Masks): string {
    if (count < 0) throw new RangeError('The number of characters must not be negative.')
    const place = countedFrom === 'left' ? count : Math.max(text.length - count, 0)
    const [left, right] = [text.slice(0, place), text.slice(place)]
    return masked === 'left' ? mask(left, masks) + right : left + mask(right, masks)
  }
  return scalar(name, description, {
    '(text STRING, count INT) -> STRING': apply,
    [`(text STRING, count INT, ${MASK_PARAMETERS}) -> STRING`]: checked(checksFrom(2), apply),
  })
}

const maskAll = (text: string, ...masks: Masks): string => mask(text, masks)

export const MASK_FUNCTIONS: readonly ScalarFunction[] = [
  scalar(
    'MASK',
    'Replaces capital letters with X, small ones with x, digits with n and the rest with -, or with the given characters. NULL keeps that kind.',
    {
      '(text STRING) -> STRING': maskAll,
      [`(text STRING, ${MASK_PARAMETERS}) -> STRING`]: checked(checksFrom(1), maskAll),
    },
  ),
  partialMask('MASK_LEFT', 'MASK for the first characters only.', 'left', 'left'),
  partialMask('MASK_RIGHT', 'MASK for the last characters only.', 'right', 'right'),
  partialMask('MASK_KEEP_LEFT', 'MASK for all but the first characters.', 'left', 'right'),
  partialMask('MASK_KEEP_RIGHT', 'MASK for all but the last characters.', 'right', 'left'),
]
