// Limits for decoding a record that someone else wrote. A few bytes can describe a value that fills
// the memory.

/** For a key or value that is shown. An element is a field, or an item of an array or map. */
export const DISPLAY_LIMITS = {
  bytes: 4 * 1024 * 1024,
  elements: 250_000,
  depth: 500,
  characters: 8_000_000,
} as const
/** For a key or value that a service validates, converts or queries. */
export const MAX_PROCESSED_ELEMENTS = 1_000_000

/** Shorter JSON is cheap whatever its shape. */
const UNCHECKED_JSON_LENGTH = 16_384
const [QUOTE, COMMA, BACKSLASH, OPEN_BRACKET, CLOSE_BRACKET, OPEN_BRACE, CLOSE_BRACE] = [
  0x22, 0x2c, 0x5c, 0x5b, 0x5d, 0x7b, 0x7d,
]

/** A value is too large to decode. The message quotes nothing of it. */
export class DecodeLimitError extends RangeError {
  constructor(limit: number, unit: string) {
    super(`too large to decode: the limit is ${limit} ${unit}`)
  }

  /** Returns the error or its cause, if that has this class. */
  static in(error: unknown): DecodeLimitError | undefined {
    return [error, error instanceof Error && error.cause].find(
      (candidate) => candidate instanceof DecodeLimitError,
    )
  }
}

/** Throws a DecodeLimitError if a key or value has too many bytes to be decoded. */
export function checkPayloadSize(
  { length }: Uint8Array,
  maxBytes: number = DISPLAY_LIMITS.bytes,
): void {
  if (length > maxBytes) throw new DecodeLimitError(maxBytes, 'bytes')
}

/**
 * Throws a DecodeLimitError if JSON has too many elements or levels to be parsed. It does not check
 * the syntax.
 */
export function checkJsonSize(text: string, maxElements: number = DISPLAY_LIMITS.elements): void {
  if (text.length <= Math.min(UNCHECKED_JSON_LENGTH, maxElements)) return
  for (let at = 0, depth = 0, elements = 0, isInString = false; at < text.length; at++) {
    const code = text.charCodeAt(at)
    if (code === QUOTE) isInString = !isInString
    else if (isInString) at += Number(code === BACKSLASH)
    else if (code === CLOSE_BRACKET || code === CLOSE_BRACE) depth--
    else if (code === COMMA || code === OPEN_BRACKET || code === OPEN_BRACE) {
      if (++elements > maxElements) throw new DecodeLimitError(maxElements, 'elements')
      if (code === COMMA) continue
      depth++
      if (depth > DISPLAY_LIMITS.depth) throw new DecodeLimitError(DISPLAY_LIMITS.depth, 'levels')
    }
  }
}

/**
 * Estimates the characters of a value as JSON, and throws a DecodeLimitError if it is too large to
 * print. The names and symbols of a schema are in memory once, but are printed for each use.
 */
export function checkPrintedSize(root: unknown): number {
  let characters = 0
  function visit(value: unknown, nameLength: number, depth: number): void {
    const hasLength = typeof value === 'string' || value instanceof Uint8Array
    characters += nameLength + 4 + (hasLength ? value.length : 0)
    if (characters > DISPLAY_LIMITS.characters)
      throw new DecodeLimitError(DISPLAY_LIMITS.characters, 'characters')
    if (hasLength || typeof value !== 'object' || value === null) return
    if (depth > DISPLAY_LIMITS.depth) throw new DecodeLimitError(DISPLAY_LIMITS.depth, 'levels')
    if (Array.isArray(value)) for (const item of value) visit(item, 0, depth + 1)
    else
      for (const name in value)
        visit((value as Record<string, unknown>)[name], name.length, depth + 1)
  }
  visit(root, 0, 1)
  return characters
}
