export interface S3Options {
  /**
   * The URL of a compatible server, such as `http://127.0.0.1:9000`. By default AWS_ENDPOINT_URL,
   * or else Amazon's.
   */
  readonly endpoint?: string | undefined
  /** By default AWS_REGION, or else `us-east-1`. */
  readonly region?: string | undefined
  /**
   * Puts the bucket into the path instead of the host name. By default true if there is an
   * endpoint.
   */
  readonly pathStyle?: boolean | undefined
  /**
   * Without these two, Amazon's chain of credentials is used: environment, profile, web identity,
   * instance role.
   */
  readonly accessKeyId?: string | undefined
  readonly secretAccessKey?: string | undefined
  readonly sessionToken?: string | undefined
  /** How long a connection may be silent. 30 s by default. */
  readonly timeoutMs?: number | undefined
  /** Server-side encryption of new objects. */
  readonly encryption?: 'AES256' | 'aws:kms' | undefined
  readonly kmsKeyId?: string | undefined
  /** Also accepts keys that no folder could have, for layouts that other programs dictate. */
  readonly acceptsAnyKey?: boolean
}
