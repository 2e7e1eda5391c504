// Principals
export { ANONYMOUS, parsePrincipal, principalText } from './principal.ts'
export type { Principal } from './principal.ts'

// ACLs

// SASL
export { delegationTokenHmac } from './sasl/delegation-token.ts'
export { isSameDigest } from './sasl/digests.ts'
export type { Digests } from './sasl/digests.ts'
export { SaslConfigError } from './sasl/jaas.ts'
export { plainMessage, plainServer } from './sasl/plain.ts'
export { LoginRefusal, NO_BYTES } from './sasl/sasl-server.ts'
export type { Login, SaslServer, SaslStep } from './sasl/sasl-server.ts'
export { SaslSettings } from './sasl/sasl-settings.ts'
export { ScramClient } from './sasl/scram-client.ts'
export { ScramServer } from './sasl/scram-server.ts'
export type { ScramAccount } from './sasl/scram-server.ts'
export { MAX_SCRAM_ITERATIONS, MIN_SCRAM_ITERATIONS, scramKeys, scramMechanisms } from './sasl/scram.ts'
export type { ScramMechanism, ScramVerifier } from './sasl/scram.ts'

// TLS
export { parsePrincipalMapping } from './tls/principal-mapping.ts'
export type { PrincipalMapping } from './tls/principal-mapping.ts'
export { renewalProblem } from './tls/renewal.ts'
export { storeFilesStamp, tlsSettingsOf } from './tls/ssl-config.ts'
export type { SslConfig } from './tls/ssl-config.ts'
