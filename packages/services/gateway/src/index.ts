export { Gateway } from './gateway.ts'
export type { GatewayOptions } from './options.ts'
export { readGatewaySettings, startGatewayService } from './service.ts'
export type { GatewayConfig } from './settings.ts'
