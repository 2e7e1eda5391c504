export { namedFiles } from '../config/file-access.ts'
export { WorkerConfig } from '../config/worker-config.ts'
export { shortNames } from '../plugins/catalog.ts'
export { loadLocation, locationsAt } from '../plugins/discovery.ts'
export { findOwnPlugin, importOwnPackage } from '../plugins/own-packages.ts'
export { isTextMap, parseJsonAsTexts } from '../storage/json.ts'
export { blameConnector } from './plugin-scope.ts'

/** The code of `samsa connect install`, which a worker does not load. */
export function loadInstaller(): Promise<typeof import('../java/install/install.ts')> {
  return import('../java/install/install.ts')
}
