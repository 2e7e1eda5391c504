// Sentry 11 rewrites the source of kafkajs.
import * as Sentry from '@sentry/node'
import trace from './shared/sentry.cjs'

await trace(Sentry, () => import('kafkajs'))
