import { mirrorComparison } from './comparison.ts'
import { mirrorExactlyOnce } from './exactly-once.ts'
import { mirrorGuide } from './guide.ts'
import { linkCredentials } from './link-credentials.ts'
import { linkFailover } from './link-failover.ts'
import { linkServices } from './link-services.ts'
import { linkSuite } from './link.ts'

export const mirrorSuites = [
  mirrorGuide,
  mirrorComparison,
  mirrorExactlyOnce,
  linkSuite,
  linkCredentials,
  linkFailover,
  linkServices,
]
