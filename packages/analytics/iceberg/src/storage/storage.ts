export interface ByteRange {
  readonly start: number
  /** Exclusive. */
  readonly end: number
}

/**
 * Files by their location, such as `s3://lake/a` or `file:/lake/a`. The methods throw an
 * IcebergError or an UnavailableError.
 */
export interface Storage {
  /** The whole file, or a part that is not empty. Undefined if the file does not exist. */
  read(location: string, range?: ByteRange): Promise<Buffer | undefined>
  /** Creates or replaces a file. It is complete and durable when it appears. */
  write(location: string, bytes: Uint8Array): Promise<void>
  /**
   * The same if the file does not exist; otherwise it returns false. Of concurrent calls, one
   * succeeds.
   */
  create(location: string, bytes: Uint8Array): Promise<boolean>
  /** The names of the files in a folder that begin with `prefix`. */
  list(folder: string, prefix: string): Promise<string[]>
  /** A missing file is no error. */
  delete(location: string): Promise<void>
  /**
   * The path of a file with this content on this machine. A remote file is downloaded to `spare`.
   */
  localPath(location: string, spare: string): Promise<string>
  close(): void
}

export const isHdfs = (location: string): boolean => /^hdfs:\/\/[^/]*\//.test(location)

export const isLocal = (location: string): boolean => /^(\/|file:)/.test(location)
