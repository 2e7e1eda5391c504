import { Rejection } from '@samsa/protocol'
import type {
  BrokerHeartbeatRequest,
  BrokerHeartbeatResponse,
  BrokerRegistrationRequest,
  BrokerRegistrationResponse,
  ControllerRegistrationRequest,
  ControllerRegistrationResponse,
  Input,
  UnregisterBrokerRequest,
  UnregisterBrokerResponse,
  UnregisterControllerRequest,
  UnregisterControllerResponse,
} from '@samsa/protocol'
import { pushAll } from '@samsa/stdx'
import { KRAFT_VERSION_FEATURE, METADATA_VERSION_FEATURE } from '../features/feature.ts'
import { metadataVersionSupports, recordVersions } from '../features/metadata-version.ts'
import { isReservedDirectory } from '../image/directory-id.ts'
import { because, makeRecord } from '../records/make-record.ts'
import type { MetadataRecord } from '../records/metadata-record.ts'
import { ErrorCode, errorFields } from './api-error.ts'
import { avoidAilingDisks } from './ailing-disks.ts'
import type { ControllerState } from './controller-state.ts'
import type { DiskReport } from './disk-reports.ts'
import {
  cleanUpIncarnation,
  cordonDirectories,
  fenceBroker,
  hasLeaderships,
  startControlledShutdown,
  takeDirectoriesOffline,
  unfenceBroker,
  unregisterBroker,
} from './leader-changes.ts'
import type { ControllerContext, ControllerResult } from './types.ts'

/** The error if the broker epoch of a request is not the registered one; undefined if it is. */
export function staleEpoch(
  state: ControllerState,
  brokerId: number,
  brokerEpoch: number,
): Rejection | undefined {
  const broker = state.broker(brokerId)
  if (broker === undefined)
    return new Rejection(
      'STALE_BROKER_EPOCH',
      `No broker registration found for broker id ${brokerId}`,
    )
  if (broker.epoch === brokerEpoch) return undefined
  return new Rejection(
    'STALE_BROKER_EPOCH',
    `Expected broker epoch ${broker.epoch}, but got broker epoch ${brokerEpoch}`,
  )
}

/**
 * BrokerRegistration (62). `nextOffset` is the offset of the first record that is written now. A
 * new incarnation gets it as its broker epoch.
 */
export function registerBroker(
  state: ControllerState,
  context: ControllerContext,
  request: BrokerRegistrationRequest,
  nextOffset: number,
): ControllerResult<Input<typeof BrokerRegistrationResponse>> {
  const rejection =
    rejectRegistration(state, context, request) ?? unsupportedFeature(state, request)
  if (rejection !== undefined)
    return { records: [], atomic: false, response: { errorCode: rejection.errorCode } }
  const { brokerId, incarnationId } = request
  const existing = state.broker(brokerId)
  const amends = existing?.incarnationId === incarnationId
  const records: MetadataRecord[] = []
  if (!amends) {
    const isCleanShutdown =
      context.apiVersion >= 3 && (existing?.epoch ?? -2) === request.previousBrokerEpoch
    const shutdown = isCleanShutdown ? 'a clean' : 'an unclean'
    const cause = `broker ${brokerId} has restarted after ${shutdown} shutdown`
    pushAll(records, because(cause, cleanUpIncarnation(state, brokerId, isCleanShutdown)))
  }
  const brokerEpoch = amends ? existing.epoch : nextOffset
  const { metadataVersion } = state
  records.push(
    makeRecord('RegisterBrokerRecord', recordVersions.registerBroker(metadataVersion), {
      brokerId,
      isMigratingZkBroker: false,
      incarnationId,
      brokerEpoch,
      endPoints: request.listeners,
      features: request.features,
      rack: request.rack,
      fenced: amends ? existing.fenced : true,
      inControlledShutdown: amends ? existing.inControlledShutdown : false,
      logDirs: metadataVersionSupports.directoryAssignment(metadataVersion) ? request.logDirs : [],
      cordonedLogDirs: null,
    }),
  )
  if (!amends) state.heartbeats.remove(brokerId)
  return { records, atomic: false, response: { errorCode: ErrorCode.NONE, brokerEpoch } }
}

function rejectRegistration(
  state: ControllerState,
  context: ControllerContext,
  request: BrokerRegistrationRequest,
): Rejection | undefined {
  const { brokerId, clusterId, incarnationId, logDirs } = request
  if (clusterId !== state.options.clusterId) return new Rejection('INCONSISTENT_CLUSTER_ID')
  const existing = state.broker(brokerId)
  if (
    existing !== undefined &&
    existing.incarnationId !== incarnationId &&
    state.heartbeats.hasValidSession(brokerId, existing.epoch, context.nowMs)
  )
    return new Rejection('DUPLICATE_BROKER_REGISTRATION')
  if (request.isMigratingZkBroker) return new Rejection('BROKER_ID_NOT_REGISTERED')
  if (metadataVersionSupports.directoryAssignment(state.metadataVersion)) {
    const others = [...state.image.cluster.brokers.values()].filter(
      (broker) => broker.id !== brokerId,
    )
    const taken = logDirs.some((directory) =>
      others.some((broker) => broker.directories.includes(directory)),
    )
    const repeated = new Set(logDirs).size !== logDirs.length
    const hasBadDirectories =
      logDirs.length === 0 || repeated || taken || logDirs.some(isReservedDirectory)
    if (hasBadDirectories) return new Rejection('INVALID_REGISTRATION')
  }
  return undefined
}

function unsupportedFeature(
  state: ControllerState,
  request: BrokerRegistrationRequest,
): Rejection | undefined {
  const finalized = new Map(state.image.features.finalizedVersions)
  finalized.set(METADATA_VERSION_FEATURE, state.metadataVersion)
  finalized.set(KRAFT_VERSION_FEATURE, state.options.kraftVersion())
  for (const feature of request.features) {
    const level = finalized.get(feature.name) ?? 0
    if (level < feature.minSupportedVersion || level > feature.maxSupportedVersion)
      return new Rejection('UNSUPPORTED_VERSION')
    finalized.delete(feature.name)
  }
  if (finalized.has(METADATA_VERSION_FEATURE)) return new Rejection('INVALID_REGISTRATION')
  return [...finalized.values()].some((level) => level !== 0)
    ? new Rejection('UNSUPPORTED_VERSION')
    : undefined
}

/** The records that bring a broker into each state, and what its heartbeat has stated. */
const STATE_CHANGES = {
  UNFENCED: { change: unfenceBroker, cause: 'is ready and sends heartbeats' },
  FENCED: { change: fenceBroker, cause: 'asked to be fenced' },
  CONTROLLED_SHUTDOWN: { change: startControlledShutdown, cause: 'shuts down' },
  SHUTDOWN_NOW: { change: fenceBroker, cause: 'shuts down' },
}

/**
 * BrokerHeartbeat (63). `nextOffset`: as in `registerBroker`. A broker in controlled shutdown may
 * stop when every active broker has read the records that moved its leaderships to other brokers.
 */
export function heartbeat(
  state: ControllerState,
  context: ControllerContext,
  request: BrokerHeartbeatRequest & Partial<DiskReport>,
  nextOffset: number,
): ControllerResult<Input<typeof BrokerHeartbeatResponse>> {
  const { brokerId, brokerEpoch } = request
  const registrationOffset = state.registrationOffsets.get(brokerId)
  const stale = staleEpoch(state, brokerId, brokerEpoch)
  if (stale !== undefined || registrationOffset === undefined)
    return { records: [], atomic: false, response: { errorCode: ErrorCode.STALE_BROKER_EPOCH } }
  // Only after the epoch was checked: an older incarnation that still runs must not renew the
  // session.
  state.heartbeats.contact(brokerId, brokerEpoch, context.nowMs)
  const before = state.heartbeats.stateOf(brokerId)
  const after = state.heartbeats.nextState(brokerId, request, registrationOffset, () =>
    hasLeaderships(state, brokerId),
  )
  const records: MetadataRecord[] = []
  if (before !== after) {
    const { change, cause } = STATE_CHANGES[after]
    pushAll(records, because(`broker ${brokerId} ${cause}`, change(state, brokerId, brokerEpoch)))
  }
  const isFenced = after === 'FENCED' || after === 'SHUTDOWN_NOW'
  state.heartbeats.touch(brokerId, isFenced, request.currentMetadataOffset)
  const { metadataVersion } = state
  if (metadataVersionSupports.directoryAssignment(metadataVersion))
    pushAll(records, takeDirectoriesOffline(state, brokerId, brokerEpoch, request.offlineLogDirs))
  if (metadataVersionSupports.cordonedDirectories(metadataVersion))
    pushAll(records, cordonDirectories(state, brokerId, brokerEpoch, request.cordonedLogDirs))
  // Two changes of one partition cannot be decided together.
  if (after === 'UNFENCED' && records.length === 0) {
    const { slowLogDirs = [], hungLogDirs = [] } = request
    pushAll(records, avoidAilingDisks(state, brokerId, { slowLogDirs, hungLogDirs }))
  }
  if (after === 'CONTROLLED_SHUTDOWN')
    state.heartbeats.startControlledShutdown(brokerId, nextOffset + records.length - 1)
  // The next process of the broker need not wait until this session expires.
  if (after === 'SHUTDOWN_NOW') state.heartbeats.end(brokerId, brokerEpoch)
  const isCaughtUp = request.currentMetadataOffset >= registrationOffset
  const response = {
    errorCode: ErrorCode.NONE,
    isCaughtUp,
    isFenced,
    shouldShutDown: after === 'SHUTDOWN_NOW',
  }
  return { records, atomic: false, response }
}

/** Fences one broker whose session has expired; undefined if there is none. */
export function fenceStaleBroker(
  state: ControllerState,
  nowMs: number,
): readonly MetadataRecord[] | undefined {
  const stale = state.heartbeats.takeExpired(nowMs)
  if (stale === undefined) return undefined
  const broker = state.broker(stale.id)
  if (broker === undefined || broker.epoch !== stale.epoch || broker.fenced) return []
  const records = fenceBroker(state, stale.id, stale.epoch)
  state.heartbeats.touch(stale.id, true, -1)
  const timeout = `${state.options.brokerSessionTimeoutMs} ms (broker.session.timeout.ms)`
  return because(`broker ${stale.id} sent no heartbeat for ${timeout}`, records)
}

/** Fences a broker whose process has died, before its session expires. */
export function fenceDeadBroker(
  state: ControllerState,
  brokerId: number,
  brokerEpoch: number,
  cause: string,
): ControllerResult<boolean> {
  const broker = state.broker(brokerId)
  if (broker === undefined || broker.epoch !== brokerEpoch)
    return { records: [], atomic: false, response: false }
  state.heartbeats.end(brokerId, brokerEpoch)
  const records = broker.fenced ? [] : because(cause, fenceBroker(state, brokerId, brokerEpoch))
  state.heartbeats.touch(brokerId, true, -1)
  return { records, atomic: false, response: !broker.fenced }
}

export function unregister(
  state: ControllerState,
  request: UnregisterBrokerRequest,
): ControllerResult<Input<typeof UnregisterBrokerResponse>> {
  const broker = state.broker(request.brokerId)
  if (broker === undefined) {
    const error = new Rejection(
      'BROKER_ID_NOT_REGISTERED',
      `Broker ID ${request.brokerId} is not currently registered`,
    )
    return { records: [], atomic: false, response: errorFields(error) }
  }
  return {
    records: because(
      `broker ${broker.id} was unregistered`,
      unregisterBroker(state, broker.id, broker.epoch),
    ),
    atomic: false,
    response: { errorCode: ErrorCode.NONE, errorMessage: null },
  }
}

export function registerController(
  state: ControllerState,
  request: ControllerRegistrationRequest,
): ControllerResult<Input<typeof ControllerRegistrationResponse>> {
  if (!metadataVersionSupports.controllerRegistration(state.metadataVersion)) {
    const text = 'The current MetadataVersion is too old to support controller registrations.'
    return {
      records: [],
      atomic: true,
      response: errorFields(new Rejection('UNSUPPORTED_VERSION', text)),
    }
  }
  const record = makeRecord('RegisterControllerRecord', 0, {
    controllerId: request.controllerId,
    incarnationId: request.incarnationId,
    zkMigrationReady: false,
    endPoints: request.listeners,
    features: request.features,
  })
  return {
    records: [record],
    atomic: true,
    response: { errorCode: ErrorCode.NONE, errorMessage: null },
  }
}

/** KIP-1312. The active controller stays registered. */
export function unregisterController(
  state: ControllerState,
  { controllerId }: UnregisterControllerRequest,
): ControllerResult<Input<typeof UnregisterControllerResponse>> {
  const error = rejectUnregistration(state, controllerId)
  if (error !== undefined) return { records: [], atomic: true, response: errorFields(error) }
  const record = makeRecord('UnregisterControllerRecord', 0, { controllerId })
  return {
    records: [record],
    atomic: true,
    response: { errorCode: ErrorCode.NONE, errorMessage: null },
  }
}

function rejectUnregistration(state: ControllerState, controllerId: number): Rejection | undefined {
  if (controllerId === state.options.nodeId) {
    return new Rejection(
      'INVALID_REQUEST',
      'Controller cannot unregister itself while it is active.',
    )
  }
  if (!metadataVersionSupports.controllerUnregistration(state.metadataVersion)) {
    return new Rejection(
      'UNSUPPORTED_VERSION',
      'The current MetadataVersion is too old to support controller unregistration.',
    )
  }
  if (!state.image.cluster.controllers.has(controllerId)) {
    return new Rejection(
      'CONTROLLER_ID_NOT_REGISTERED',
      `Controller ID ${controllerId} is not currently registered.`,
    )
  }
  return undefined
}
