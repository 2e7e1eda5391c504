export { checkNode } from './node-check.ts'
export type { CheckedNode } from './node-check.ts'
export { checkStored } from './stored-settings.ts'
