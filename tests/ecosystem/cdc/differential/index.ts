import type { Suite } from '../../../harness/suite.ts'
import { eachTypeSuite } from './each-type.ts'
import { mariadb, mysql } from './mysql.ts'
import { postgresql } from './postgresql.ts'
import { randomSuite } from './random.ts'
import { repairSuites } from './repair-command.ts'
import { samples } from './samples.ts'
import { verifyCatalogs, verifyCommand } from './verify-command.ts'

export const differentialSuites: readonly Suite[] = [
  ...[postgresql, mysql, mariadb].flatMap((dialect) => [
    eachTypeSuite(dialect),
    randomSuite(dialect),
  ]),
  samples,
  verifyCommand,
  verifyCatalogs,
  ...repairSuites,
]
