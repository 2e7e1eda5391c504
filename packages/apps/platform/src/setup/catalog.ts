/**
 * The HTTP services that can run in the process of a broker, in the order of the start page. Their
 * keys start with their names.
 */
export const SERVICE_NAMES = [
  'console',
  'registry',
  'connect',
  'monitor',
  'gateway',
  'sql',
] as const

export type ServiceName = (typeof SERVICE_NAMES)[number]

export const SERVICES = {
  console: { label: 'Console', title: 'The console', port: 8080 },
  registry: { label: 'Schemas', title: 'The schema registry', port: 8081 },
  connect: { label: 'Connect', title: 'Connect', port: 8083 },
  monitor: { label: 'Lag', title: 'The lag monitor', port: 8000 },
  gateway: { label: 'Gateway', title: 'The gateway', port: 8084 },
  sql: { label: 'SQL', title: 'Streaming SQL', port: 8088, offersHttp2: true },
} as const satisfies Record<ServiceName, object>
