export * from './formats.ts'
export * from './key.ts'
export * from './reading.ts'
