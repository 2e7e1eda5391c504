// What values need without a schema. It loads none of the parsers and validators.
export { formatDecimal, toUnscaled } from './codec/decimal.ts'
export { InvalidValueError } from './codec/value-error.ts'
