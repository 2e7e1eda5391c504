import { development, fileGuide, security } from './guide.ts'
import { handover } from './handover.ts'
import { rest, restJudge } from './rest.ts'

export const connectWorkerSuites = [rest, restJudge, handover, fileGuide, development, security]
