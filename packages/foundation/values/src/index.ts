export { isDay } from './time/day.ts'
export * from './decode-limits.ts'
export {
  exceedsDouble,
  findLongNumbers,
  hasInexactNumbers,
  isRoundedByDouble,
  isInvalidDate,
  KEPT,
  MAX_JSON_DIGITS,
  parseExactJson,
  parseJson,
  parseJsonDigits,
  printJson,
  rawJson,
  reviveNumbers,
  stringifyExactJson,
  withJsonSource,
  withKeptOf,
  withSpellingOf,
} from './json/lossless-json.ts'
export {
  copyData,
  isLiteral,
  mapProperties,
  orderProperties,
  printPath,
  toJsonForm,
} from './validated/plain-data.ts'
export {
  findEnclosedRecord,
  isEnvelope,
  readEnvelope,
  StoredValues,
  writeEnvelope,
} from './validated/stored-values.ts'
export { findDifference, isPlainJson, sortDeeply } from './validated/typed-json.ts'
export { KeyOrderCheck } from './validated/key-order.ts'
export { findOrigin, printDefaults, restoreDefaults, Validator } from './validated/validator.ts'
export type { Carrier, StandardSchema } from './validated/validator.ts'
