export { createLibraryAgents } from './agents.ts'
export { toAddress } from './proxies.ts'
export { sendRequest } from './requests.ts'
export type { Transport } from './requests.ts'
