/**
 * A random UUID in Kafka's format. It has no dash, so a command line cannot mistake it for an
 * option (KAFKA-20072).
 */
export function randomUuid(): string {
  return Buffer.from(crypto.randomUUID().replaceAll('-', ''), 'hex')
    .toString('base64url')
    .replaceAll('-', '_')
}

/** The error of Kafka's `Uuid.fromString` for an invalid UUID; undefined for a valid one. */
export function uuidProblem(text: string): string | undefined {
  if (text.length > 24)
    return `Input string with prefix \`${text.slice(0, 24)}\` is too long to be decoded as a base64 UUID`
  const { length } = Buffer.from(text, 'base64url')
  if (length === 16) return undefined
  return `Input string \`${text}\` decoded as ${length} bytes, which is not equal to the expected 16 bytes of a base64-encoded UUID`
}

/** Java's `Uuid.ZERO_UUID`. Importing that of the protocol would slow down the help of a tool. */
export const ZERO_UUID = 'AAAAAAAAAAAAAAAAAAAAAA'
