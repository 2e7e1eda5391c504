const LISTED = 5

/** `1 broker`, `3 brokers`. */
export function counted(count: number, noun: string): string {
  return `${count.toLocaleString('en-US')} ${noun}${count === 1 ? '' : 's'}`
}

/** The first few items, and the number of the others. */
export function listed(items: readonly (string | number)[]): string {
  return `${items.slice(0, LISTED).join(', ')}${items.length > LISTED ? ` and ${items.length - LISTED} more` : ''}`
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
