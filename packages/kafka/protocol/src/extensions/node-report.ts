// DescribeLogDirs and DescribeQuorum with tagged fields of Samsa's own, in which the broker or the
// active controller reports its version and what is wrong with it. Other brokers skip unknown tags
// (KIP-482), and a request without the tag gets no report.
import { DescribeLogDirsRequest } from '../messages/035-describe-log-dirs.ts'
import { DescribeQuorumRequest, DescribeQuorumResponse } from '../messages/055-describe-quorum.ts'
import type { MessageSchema } from '../schema/message.ts'
import { DESCRIBE_LOG_DIRS_WITH_DAMAGE } from './damaged-ranges.ts'

/** A problem that a node has noticed itself. */
export interface NodeCondition {
  /**
   * `quorum`, `fenced`, `heap`, `object-store`, `log-directory`, `name-lookup`, `connection` or
   * `pause`. Later versions may add others.
   */
  readonly cause: string
  /** `critical`, `warning` or `note`. */
  readonly severity: string
  readonly problem: string
  readonly advice: string
  /** The `host:port` of the other node that is involved, or else empty. */
  readonly peer: string
}

/** How another node has named its software in ApiVersions (KIP-511). */
export interface PeerSoftware {
  readonly nodeId: number
  readonly name: string
  readonly version: string
}

/** What a node reports about itself. */
export interface NodeReport {
  readonly nodeId: number
  /** Its wall clock, in milliseconds since the epoch. */
  readonly clockMs: number
  readonly conditions: readonly NodeCondition[]
  /** Such as `0.1.0` or `0.1.0-g82d5fe4be`. Empty from an older Samsa. */
  readonly version: string
  /** Only from the active controller: the other voters, which clients cannot ask. */
  readonly voters: readonly PeerSoftware[]
}

const wantsReport = <const Versions extends string>(versions: Versions) =>
  ({ type: 'bool', versions, tag: 10_000, taggedVersions: versions, ignorable: true }) as const

/** The list has at most one report. */
const reports = <const Versions extends string>(versions: Versions) =>
  ({
    type: '[]NodeReport',
    versions,
    tag: 10_001,
    taggedVersions: versions,
    ignorable: true,
    fields: {
      nodeId: { type: 'int32', versions },
      clockMs: { type: 'int64', versions },
      conditions: {
        type: '[]NodeCondition',
        versions,
        fields: {
          cause: { type: 'string', versions },
          severity: { type: 'string', versions },
          problem: { type: 'string', versions },
          advice: { type: 'string', versions },
          peer: { type: 'string', versions },
        },
      },
      version: { type: 'string', versions, tag: 0, taggedVersions: versions },
      voters: {
        type: '[]PeerSoftware',
        versions,
        tag: 1,
        taggedVersions: versions,
        fields: {
          nodeId: { type: 'int32', versions },
          name: { type: 'string', versions },
          version: { type: 'string', versions },
        },
      },
    },
  }) as const

const { response: LogDirsResponse } = DESCRIBE_LOG_DIRS_WITH_DAMAGE

export const DESCRIBE_LOG_DIRS_WITH_REPORT = {
  request: {
    ...DescribeLogDirsRequest,
    fields: { ...DescribeLogDirsRequest.fields, wantsReport: wantsReport('2+') },
  },
  response: { ...LogDirsResponse, fields: { ...LogDirsResponse.fields, reports: reports('2+') } },
} as const satisfies Record<string, MessageSchema>

export const DESCRIBE_QUORUM_WITH_REPORT = {
  request: {
    ...DescribeQuorumRequest,
    fields: { ...DescribeQuorumRequest.fields, wantsReport: wantsReport('0+') },
  },
  response: {
    ...DescribeQuorumResponse,
    fields: { ...DescribeQuorumResponse.fields, reports: reports('0+') },
  },
} as const satisfies Record<string, MessageSchema>
