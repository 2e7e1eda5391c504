import { createNodeWorld } from '@samsa/node-runtime'

import { offsetAggregates } from './aggregates/by-offset.ts'
import { COLLECTIONS } from './aggregates/collections.ts'
import { COUNT_DISTINCT } from './aggregates/count-distinct.ts'
import { STATISTICS } from './aggregates/statistics.ts'
import { TOTALS } from './aggregates/totals.ts'
import type { Functions } from './definition.ts'
import { scalarFunctions } from './scalar/scalar-functions.ts'
import type { FunctionPorts } from './scalar/volatile.ts'
import { TABLE_FUNCTIONS } from './table-functions.ts'

/** All built-in functions. Those such as UNIX_TIMESTAMP and UUID use these ports. */
export function builtInFunctions(ports: FunctionPorts): Functions {
  const all = [
    ...scalarFunctions(ports),
    ...TABLE_FUNCTIONS,
    ...TOTALS,
    ...STATISTICS,
    ...COLLECTIONS,
    ...offsetAggregates(ports.clock),
    COUNT_DISTINCT,
  ]
  return new Map(all.map((definition) => [definition.name, definition]))
}

/** All built-in functions, on the clock and the random numbers of this machine. */
export const BUILT_IN_FUNCTIONS: Functions = builtInFunctions(createNodeWorld())
