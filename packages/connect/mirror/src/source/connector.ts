import { sourceConnector } from '@samsa/connect'
import {
  Assignment,
  checkOffsets,
  createInternalTopic,
  parseFlow,
  intervalMsOf,
  repeat,
  withoutTasks,
} from '../coordination.ts'
import { producerKeyWarnings } from '../flow.ts'
import { JAVA_PACKAGE, sourceSettings, otherMirrorKeys } from '../settings.ts'
import { RemoteTopics } from './remote-topics.ts'
import { MirrorSourceTask, topicIdProperties } from './task.ts'

const ASSIGNMENT_KEY = 'task.assigned.partitions'

/** Copies topics with their records, configurations and ACLs. */
export const mirrorSource = sourceConnector({
  className: `${JAVA_PACKAGE}.MirrorSourceConnector`,
  settings: sourceSettings,
  otherKeys: otherMirrorKeys,
  exactlyOnce: (config) =>
    (config['source.consumer.isolation.level'] ?? config['consumer.isolation.level']) ===
    'read_committed',
  alterOffsets: (_config, offsets) =>
    checkOffsets(offsets, ['cluster', 'topic', 'partition'], Number.MAX_SAFE_INTEGER),

  start(config, context) {
    if (!config.enabled) return withoutTasks
    const flow = parseFlow(context)
    for (const warning of producerKeyWarnings(
      context.properties,
      'producer.',
      'producer.override.',
    ))
      context.log.warn(warning)
    const topics = new RemoteTopics(flow, config, context.log)
    const assignment = new Assignment(context, ASSIGNMENT_KEY)
    void repeat(context, 'refresh topics', intervalMsOf(config, 'refresh.topics'), async () => {
      if (config['emit.offset-syncs.enabled']) {
        await flow.reserve(flow.offsetSyncs.side, flow.offsetSyncs.topic, context.log)
        await createInternalTopic(
          flow.admin(flow.offsetSyncs.side),
          flow.offsetSyncs.topic,
          config['offset-syncs.topic.replication.factor'],
        )
      }
      await topics.refresh((partitions, topicIds) =>
        assignment.update(partitions, (own) => topicIdProperties(own, topicIds)),
      )
    })
    const [configsMs, aclsMs] = [
      intervalMsOf(config, 'sync.topic.configs'),
      intervalMsOf(config, 'sync.topic.acls'),
    ]
    if (configsMs !== undefined)
      void repeat(context, 'copy topic configurations', configsMs, () => topics.syncConfigs())
    if (aclsMs !== undefined) void repeat(context, 'copy ACLs', aclsMs, () => topics.syncAcls())
    return { taskConfigs: assignment.taskConfigs, stop: () => flow.close() }
  },

  task: async (config, context) =>
    new MirrorSourceTask(
      config,
      context,
      Assignment.ofTask(context, ASSIGNMENT_KEY),
      await context.offsets(),
    ),
})
