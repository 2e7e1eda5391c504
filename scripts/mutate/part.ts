/** Parses a string such as `2/8`. Returns a predicate for the zero-based indexes in that part. */
export function parsePart(text: string): (index: number) => boolean {
  const [part = 0, parts = 0] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? []
  if (part < 1 || part > parts)
    throw new Error(`--part must be N/PARTS with N from 1 to PARTS, not "${text}"`)
  return (index) => index % parts === part - 1
}
