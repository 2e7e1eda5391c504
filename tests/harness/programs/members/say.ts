/** Prints a line for group-ledger.ts. */
export function say(...parts: unknown[]): void {
  process.stdout.write(`${parts.join(' ')}\n`)
}

/**
 * Waits until all lines have left this process. Node queues them while the reader is busy, and a
 * kill would then lose the lines of records whose offsets are already committed.
 */
export function flush(): Promise<unknown> {
  return new Promise((resolve) => process.stdout.write('', resolve))
}
