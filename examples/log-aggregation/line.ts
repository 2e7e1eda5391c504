/** A record of `logs.lines`. Its key identifies the file, so the lines of a file stay in order. */
export interface Line {
  readonly host: string
  /** The number of bytes of the file up to the end of this line. */
  readonly end: number
  readonly text: string
}
