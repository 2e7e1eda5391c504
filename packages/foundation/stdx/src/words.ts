const LISTED = 5

/** `1 broker`, `3 brokers`. */
export function counted(count: number, noun: string): string {
  return `${count.toLocaleString('en-US')} ${noun}${count === 1 ? '' : 's'}`
}

/** The first few items, and the number of the others. */
export function listed(items: readonly (string | number)[]): string {
  return `${items.slice(0, LISTED).join(', ')}${items.length > LISTED ? ` and ${items.length - LISTED} more` : ''}`
}

/** `offset 3`, `offsets 3-7, 9`. The ranges include both ends, and may have any order. */
export function formatOffsetRanges(
  ranges: readonly { readonly firstOffset: number; readonly lastOffset: number }[],
): string {
  const joined: [first: number, last: number][] = []
  for (const { firstOffset, lastOffset } of ranges.toSorted(
    (a, b) => a.firstOffset - b.firstOffset,
  )) {
    const tail = joined.at(-1)
    if (tail?.[1] === firstOffset - 1) tail[1] = lastOffset
    else joined.push([firstOffset, lastOffset])
  }
  const text = joined
    .map(([first, last]) => (first === last ? first : `${first}-${last}`))
    .join(', ')
  return `${joined[0]?.[0] === joined.at(-1)?.[1] ? 'offset' : 'offsets'} ${text}`
}

/** 1536 → `1.5 KiB`. */
export function formatBytes(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB']
  let unit = 0
  let value = bytes
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024
    unit++
  }
  return `${unit === 0 ? Math.round(value) : value.toFixed(1)} ${units[unit] ?? ''}`
}
