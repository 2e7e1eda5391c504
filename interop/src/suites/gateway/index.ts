import { gatewayClients } from './clients.ts'
import { delaySuites } from './delays.ts'
import { gatewayGuide } from './guide.ts'
import { gatewayTls } from './tls.ts'

export const gatewaySuites = [gatewayClients, gatewayTls, ...delaySuites, gatewayGuide]
