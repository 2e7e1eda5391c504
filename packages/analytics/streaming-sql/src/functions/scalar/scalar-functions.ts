import type { ScalarFunction } from '../definition.ts'
import { ARRAY_FUNCTIONS } from './arrays.ts'
import { BYTES_FUNCTIONS } from './bytes.ts'
import { JSON_FUNCTIONS } from './json.ts'
import { LAMBDA_FUNCTIONS } from './lambdas.ts'
import { MAP_FUNCTIONS } from './maps.ts'
import { MASK_FUNCTIONS } from './masks.ts'
import { NULL_FUNCTIONS } from './nulls.ts'
import { NUMBER_FUNCTIONS } from './numbers.ts'
import { REGEX_FUNCTIONS } from './regexes.ts'
import { STRING_FUNCTIONS } from './strings.ts'
import { TIME_FUNCTIONS } from './times.ts'
import { URL_FUNCTIONS } from './urls.ts'
import { volatileFunctions } from './volatile.ts'
import type { FunctionPorts } from './volatile.ts'

/** The built-in scalar functions under their headings in the reference. */
export function scalarFamilies(ports: FunctionPorts): Record<string, readonly ScalarFunction[]> {
  return {
    Numbers: NUMBER_FUNCTIONS,
    Strings: [...STRING_FUNCTIONS, ...MASK_FUNCTIONS],
    'Regular expressions': REGEX_FUNCTIONS,
    Bytes: BYTES_FUNCTIONS,
    'Dates and times': TIME_FUNCTIONS,
    'The current time and random values': volatileFunctions(ports),
    'Arrays and maps': [...ARRAY_FUNCTIONS, ...MAP_FUNCTIONS, ...LAMBDA_FUNCTIONS],
    JSON: JSON_FUNCTIONS,
    URLs: URL_FUNCTIONS,
    'NULL and keys': NULL_FUNCTIONS,
  }
}

export function scalarFunctions(ports: FunctionPorts): ScalarFunction[] {
  return Object.values(scalarFamilies(ports)).flat()
}
