export * from './cluster-events.ts'
export * from './findings.ts'
export * from './failure-domains.ts'
