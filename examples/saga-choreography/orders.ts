// Closes an order when the saga has reached one of its ends.
import { DatabaseSync } from 'node:sqlite'

import { participate } from './participant.ts'

await participate('orders', new DatabaseSync('orders.db'), {
  ParcelSent: () => 'OrderCompleted',
  StockMissing: () => 'OrderCancelled',
  StockReleased: () => 'OrderCancelled',
})
