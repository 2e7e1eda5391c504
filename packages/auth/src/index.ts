// Principals
export { ANONYMOUS, parsePrincipal, principalText } from './principal.ts'
export type { Principal } from './principal.ts'

// ACLs

// SASL

// TLS
