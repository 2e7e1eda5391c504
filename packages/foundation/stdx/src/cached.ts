import { setNewest } from './collections.ts'

const MAX_ENTRIES = 1000

/** Remembers the latest results of compiling a string, which can differ from row to row. */
export function cached<Result extends object>(
  compile: (text: string) => Result,
): (text: string) => Result {
  const results = new Map<string, Result>()
  return (text) => {
    let result = results.get(text)
    if (result === undefined) {
      result = compile(text)
      setNewest(results, text, result, MAX_ENTRIES)
    }
    return result
  }
}
