export * from './connector-topics.ts'
export * from './masking.ts'
export * from './rules.ts'
export * from './topic-masks.ts'
