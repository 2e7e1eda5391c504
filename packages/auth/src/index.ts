// Principals
export { ANONYMOUS, parsePrincipal, principalText } from './principal.ts'
export type { Principal } from './principal.ts'

// ACLs

// SASL

// TLS
export { parsePrincipalMapping } from './tls/principal-mapping.ts'
export type { PrincipalMapping } from './tls/principal-mapping.ts'
export { renewalProblem } from './tls/renewal.ts'
export { storeFilesStamp, tlsSettingsOf } from './tls/ssl-config.ts'
export type { SslConfig } from './tls/ssl-config.ts'
