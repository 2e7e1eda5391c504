import { createLibraryAgents } from '@samsa/node-runtime/web'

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
  /** How long a connection may be silent. 30 s by default. */
  readonly timeoutMs?: number | undefined
}

/**
 * What all our clients of S3 pass to Amazon's SDK. Of the environment it reads only the proxies,
 * because each caller has its own rules for the rest.
 */
export function s3ClientOptions(
  options: S3Options & {
    readonly region: string
    readonly timeoutMs: number
    readonly sessionToken?: string | undefined
  },
) {
  const { endpoint, region, pathStyle, accessKeyId, secretAccessKey, sessionToken, timeoutMs } =
    options
  return {
    region,
    forcePathStyle: pathStyle ?? endpoint !== undefined,
    requestHandler: {
      connectionTimeout: Math.min(timeoutMs, 10_000),
      socketTimeout: timeoutMs,
      ...createLibraryAgents(endpoint),
    },
    // Many compatible stores reject Amazon's newer checksums. The signature covers the body anyway.
    ...(endpoint === undefined
      ? {}
      : ({ endpoint, requestChecksumCalculation: 'WHEN_REQUIRED' } as const)),
    ...(accessKeyId && secretAccessKey
      ? { credentials: { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) } }
      : {}),
  }
}

/** Whether a later attempt may succeed. `status` is that of the HTTP response, if there was one. */
export function isTransientS3Failure(error: unknown, status: number | undefined): boolean {
  if (status === undefined)
    return !(error instanceof Error && error.name === 'CredentialsProviderError')
  return status >= 500 || [408, 409, 429].includes(status)
}
