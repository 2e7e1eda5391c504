import { apiKeys, apis } from '@samsa/protocol'
import type { ApiVersionsRequest, ApiVersionsResponse, Input } from '@samsa/protocol'
import type { FeaturesImage, VersionRange } from '@samsa/metadata'
import type { ApiHandler, HandlerContext } from '../requests/api-handler.ts'
import { apiHandler } from '../requests/api-handler.ts'
import type { Call } from '../requests/call.ts'
import { code } from '../base/error-codes.ts'

const SOFTWARE = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/

/** The feature fields of an ApiVersions response. */
export interface FeatureInfo {
  readonly supported: ReadonlyMap<string, VersionRange>
  readonly finalized: FeaturesImage
  /** The metadata offset of the finalized features. */
  readonly epoch: number
  /** Whether unstable versions are advertised. */
  readonly unstableVersions: boolean
  /**
   * Whether the metrics of clients are exported. Otherwise their APIs are not advertised, so that
   * clients send none (KIP-714).
   */
  readonly takesTelemetry?: boolean
}

/** The cluster and node id of a broker. Controllers do not check them. */
export interface NodeIdentity {
  readonly clusterId: string
  readonly nodeId: number
}

/**
 * 1 throttle time · 2 throttled after responding · 3 flexible, the client's software (KIP-511),
 * features (KIP-584) · 4 includes features with minimum level 0 (KIP-1080) · 5 the cluster and node
 * to which the client wants to connect (KIP-1242). The dispatcher responds to unknown versions.
 *
 * `handlers` is a function, because the list also contains this handler.
 */
export function apiVersions<Context extends HandlerContext>(
  handlers: () => readonly ApiHandler<Context>[],
  featuresOf: (context: Context) => FeatureInfo,
  identityOf?: (context: Context) => NodeIdentity,
): ApiHandler<Context> {
  return apiHandler(apis.ApiVersions, {
    needs: [],
    handle(context, request, call) {
      if (call.apiVersion >= 5 && (request.clusterId === null) !== (request.nodeId === -1))
        return { errorCode: code.INVALID_REQUEST }
      if (call.apiVersion >= 3) {
        if (
          !SOFTWARE.test(request.clientSoftwareName) ||
          !SOFTWARE.test(request.clientSoftwareVersion)
        ) {
          return { errorCode: code.INVALID_REQUEST }
        }
        call.session.clientSoftwareName = request.clientSoftwareName
        call.session.clientSoftwareVersion = request.clientSoftwareVersion
      }
      const identity = identityOf?.(context)
      if (identity !== undefined && isMeantForAnother(request, identity))
        return { errorCode: code.REBOOTSTRAP_REQUIRED }
      return describe(handlers(), featuresOf(context), call, identity !== undefined)
    },
  })
}

/**
 * Whether the client wants to connect to another cluster or node, which may have had this address
 * before.
 */
function isMeantForAnother(
  { clusterId, nodeId }: ApiVersionsRequest,
  identity: NodeIdentity,
): boolean {
  return clusterId !== null && (clusterId !== identity.clusterId || nodeId !== identity.nodeId)
}

function describe<Context>(
  handlers: readonly ApiHandler<Context>[],
  info: FeatureInfo,
  call: Call<typeof ApiVersionsResponse>,
  isBroker: boolean,
): Input<typeof ApiVersionsResponse> {
  const finalized = finalizedLevels(info.finalized)
  const advertised =
    info.takesTelemetry === true ? handlers : handlers.filter((handler) => !isTelemetry(handler))
  return {
    apiKeys: advertised.map((handler) => ({
      apiKey: handler.apiKey,
      // librdkafka requires Produce from version 0 on (KAFKA-18659), although 3 is the lowest
      // supported one.
      minVersion: isBroker && handler.apiKey === apiKeys.Produce ? 0 : handler.lowestVersion,
      maxVersion: info.unstableVersions ? handler.highestUnstableVersion : handler.highestVersion,
    })),
    supportedFeatures: [...info.supported]
      .filter(([, range]) => call.apiVersion >= 4 || range.min > 0)
      .map(([name, range]) => ({ name, minVersion: range.min, maxVersion: range.max })),
    finalizedFeaturesEpoch: finalized.size === 0 ? -1 : info.epoch,
    finalizedFeatures: [...finalized].map(([name, level]) => ({
      name,
      maxVersionLevel: level,
      minVersionLevel: level,
    })),
    zkMigrationReady: false,
  }
}

/** The finalized feature levels. Empty while the metadata is not loaded yet. */
function finalizedLevels({
  metadataVersion,
  finalizedVersions,
  kraftVersion,
}: FeaturesImage): ReadonlyMap<string, number> {
  if (metadataVersion === undefined) return new Map()
  const levels = new Map(finalizedVersions).set('metadata.version', metadataVersion)
  return kraftVersion > 0 ? levels.set('kraft.version', kraftVersion) : levels
}

function isTelemetry({ apiKey }: { readonly apiKey: number }): boolean {
  return apiKey === apiKeys.GetTelemetrySubscriptions || apiKey === apiKeys.PushTelemetry
}
