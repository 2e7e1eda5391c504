import { adminRows } from './admin-rows.ts'
import { connectionRows } from './connection-rows.ts'
import { consumerRows } from './consumer-rows.ts'
import { producerRows } from './producer-rows.ts'
import { retryRows } from './retry-rows.ts'

export const rows = [
  ...adminRows,
  ...connectionRows,
  ...consumerRows,
  ...producerRows,
  ...retryRows,
]
