import { s3 } from './s3.ts'

export const connectorSuites = [s3]
