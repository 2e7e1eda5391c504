import { sinkConnector } from '@samsa/connect'
import { otherS3Keys } from './other-keys.ts'
import { findProblems, settings } from './settings.ts'

/**
 * Writes each record exactly once to S3 or a compatible store. It reads the configuration of
 * Confluent's S3 sink.
 */
export const s3Sink = sinkConnector({
  className: 'samsa.connect.s3.S3SinkConnector',
  aliases: ['io.confluent.connect.s3.S3SinkConnector'],
  settings,
  otherKeys: otherS3Keys,
  validate: findProblems,
  async task(config, context) {
    const [{ S3SinkTask }, { openBucket }] = await Promise.all([
      import('./task.ts'),
      import('./bucket.ts'),
    ])
    return new S3SinkTask(config, context, openBucket(config, context.world.clock))
  },
})
