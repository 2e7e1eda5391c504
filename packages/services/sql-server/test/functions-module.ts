import { defineFunction } from '@samsa/sql-client'

export const shout = defineFunction({
  name: 'SHOUT',
  description: 'Adds an exclamation mark.',
  signature: '(text STRING) -> STRING',
  run: (text) => `${text}!`,
})
