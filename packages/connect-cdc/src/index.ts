export { mariadbConnector, mysqlConnector } from './binlog/connector.ts'
export { postgresConnector } from './postgres/connector.ts'
export { extractNewRecordState } from './transforms/new-record-state.ts'
export { outboxRouter } from './transforms/outbox-router.ts'
