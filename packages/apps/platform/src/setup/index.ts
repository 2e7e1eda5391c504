export { announcedNodes, announceNode, HAS_PROC } from './announced-nodes.ts'
export { SERVICES } from './catalog.ts'
export type { ServiceName } from './catalog.ts'
export { compileNodeAhead } from './compile-cache.ts'
export {
  DEFAULT_LISTENERS,
  defaultFile,
  DEFAULTS,
  listenersOn,
  providerAccess,
  QUICK_GROUPS,
  readConfiguration,
  readStartConfiguration,
  SECRETS_FOLDER,
  SECURED_NODE_FILE,
  SINGLE_NODE_DATA,
  buildStorageConfig,
  validConfiguration,
} from './configuration.ts'
export { isWildcard, listenAddress } from './listen-address.ts'
export { isRunning, listensOn, lockHolder, portHolder } from './port-holder.ts'
export {
  choosePorts,
  isFree,
  isInUse,
  listenOrExplain,
  nextFree,
  parsePort,
  takenPort,
} from './ports.ts'
export {
  editedText,
  editProperties,
  OWNER_ONLY,
  readProperties,
  replaceFile,
  SOURCE_FOLDER,
  writePrivateFile,
} from './properties-file.ts'
export type { PropertyChanges } from './properties-file.ts'
export { hostedResources, nodeInventory } from './service-resources.ts'
export { readServiceUrls } from './service-urls.ts'
export { requireOnlyBroker } from './zookeeper.ts'
export { buildVersion } from './build-version.ts'
