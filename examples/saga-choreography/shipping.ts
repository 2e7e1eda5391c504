// The last step. A parcel cannot be called back, so nothing that may fail comes after it.
import { DatabaseSync } from 'node:sqlite'

import { participate } from './participant.ts'

const COUNTRIES = ['AT', 'CZ', 'DE']

const db = new DatabaseSync('shipping.db')
db.exec('CREATE TABLE IF NOT EXISTS parcels (order_id TEXT NOT NULL, item TEXT NOT NULL)')

await participate('shipping', db, {
  PaymentTaken({ item, country }, orderId) {
    if (!COUNTRIES.includes(country)) return 'ParcelRefused'
    db.prepare('INSERT INTO parcels VALUES (?, ?)').run(orderId, item)
    return 'ParcelSent'
  },
})
