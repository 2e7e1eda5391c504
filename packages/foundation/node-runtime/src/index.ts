export { loadIsalCrc32c } from './native/isal.ts'
export type { Crc32c } from './native/isal.ts'
export { textLine } from './logging/log-line.ts'
export type { LogLine } from './logging/log-line.ts'
export { createLogging } from './logging/logging.ts'
export type { LoggingOptions } from './logging/logging.ts'
export type { ReadMode } from './network.ts'
export { onStopSignal } from './process-signals.ts'
export type { StopSignal } from './process-signals.ts'
export { displayedDate } from './real-timers.ts'
export { loadSystemCodec } from './native/system-codecs.ts'
export { NoTimerError, runWithin, threadCpuMs } from './time-limit.ts'
export { createNodeWorld, nodeRandom, nodeWeb } from './world.ts'
export type { NodeWorld, NodeWorldOptions } from './world.ts'
export { systemKerberos } from './kerberos/kerberos.ts'
export { NodeTlsContext } from './tls/tls-context.ts'
export {
  collectLessOften,
  honorThreadHeapLimits,
  limitYoungGeneration,
  optimizeEarly,
  tuneForConnectorTasks,
} from './v8-flags.ts'
export { startLimitedWorker, WORKER_MEMORY_CODES } from './limited-worker.ts'
export { createNodeHeap } from './heap.ts'
export { whenNotInUse } from './disk/windows.ts'
export { acceptStopRequests, requestStop } from './stop-requests.ts'
