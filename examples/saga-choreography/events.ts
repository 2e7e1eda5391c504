export interface Order {
  readonly customer: string
  readonly item: string
  readonly cents: number
  readonly country: string
}

/** Each type has one service that publishes it, to its own topic, at most once for an order. */
export const topics = {
  OrderPlaced: 'store.orders',
  OrderCompleted: 'store.orders',
  OrderCancelled: 'store.orders',
  StockReserved: 'store.stock',
  StockMissing: 'store.stock',
  StockReleased: 'store.stock',
  PaymentTaken: 'store.payments',
  PaymentDeclined: 'store.payments',
  PaymentRefunded: 'store.payments',
  ParcelSent: 'store.parcels',
  ParcelRefused: 'store.parcels',
} as const

export type EventType = keyof typeof topics

/** The key of its record is the id of the order. */
export interface SagaEvent {
  readonly type: EventType
  readonly order: Order
}
