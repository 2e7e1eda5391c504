export type { Clock, Timer } from './clock.ts'
export type { Compute, Job, JobContext, JobFunction } from './compute.ts'
export type {
  PoolJob,
  PoolJobFactory,
  PoolJobFunction,
  PoolOutput,
  SystemCodec,
  SystemLibraries,
  ThreadPool,
  ThreadPoolOptions,
} from './thread-pool.ts'
export { incomplete, isPassing, orIncomplete } from './disk-fault.ts'
export { syncFileNow } from './disk-sync.ts'
export { makeCall, makeCalls, startInPool } from './disk-threads.ts'
export type { CallsOutcome, DiskCall, DiskThreads, Together } from './disk-threads.ts'
export { DiskError } from './disk.ts'
export type { Completion, Disk, File, FileStat, Lock, OpenOptions } from './disk.ts'
export type { Heap, MemoryUsage } from './heap.ts'
export type { LogFields, Logger, LoggerLevels, LogLevel } from './logger.ts'
export type { Memory } from './memory.ts'
export { NameCache } from './name-cache.ts'
export type { Dialer, Resolved, Resolver } from './name-cache.ts'
export { NetworkError, withTls } from './network.ts'
export type { Repeater, RepeatPlan } from './repeater.ts'
export type {
  Connection,
  ConnectionHandler,
  FileRange,
  ListenAddress,
  Listener,
  ListenHandlers,
  Network,
  OutgoingBytes,
  Released,
  RemoteAddress,
  ThreadPolicy,
} from './network.ts'
export { withOnlyFiles } from './only-files.ts'
export { ObjectStoreError } from './object-store.ts'
export type { ByteRange, ListedObject, ObjectStore } from './object-store.ts'
export type { Random } from './random.ts'
export { backoffMs, retry, RETRY_BACKOFF } from './retry.ts'
export type { RetryPolicy } from './retry.ts'
export { staggeredRace } from './staggered-race.ts'
export type { RaceOptions } from './staggered-race.ts'
export { throttledLogger } from './throttled-logger.ts'
export { certificateLapse, findInvalidCertificate, TLS_FAILED, TlsSettingsError } from './tls.ts'
export type {
  Certificate,
  CertificateStore,
  PeerValidity,
  TlsContext,
  TlsSession,
  TlsSettings,
  TlsVersion,
} from './tls.ts'
export { watchSilence } from './silence.ts'
export { Conditions, endsWithin, sleep, unlessAborted } from './waiting.ts'
export type { World } from './world.ts'
export { KerberosError } from './kerberos.ts'
export type { Kerberos, KerberosContext, KerberosIdentity } from './kerberos.ts'
export type { Web, WebRequest, WebResponse } from './web.ts'
export { windowsDisk } from './windows-disk.ts'
export { Wakeup } from './wakeup.ts'
