import * as everything from './public-api.ts'

export * from './public-api.ts'
/** @internal */
export { deepImports } from './deep-imports.ts'

/**
 * For `import kafkajs from 'kafkajs'`, which ES modules use for CommonJS packages, and TypeScript
 * with `esModuleInterop` for all packages.
 *
 * @hidden
 */
export default { ...everything }
