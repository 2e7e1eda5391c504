import type { Settings } from '../harness/nodes.ts'
import type { Suite } from '../harness/suite.ts'
import { clusterTwins, twins } from '../harness/twin-tools.ts'
import type { TwinStep } from '../harness/twin-tools.ts'
import { aclLines, aclSettings } from './tool-lines/acls.ts'
import { adminLines } from './tool-lines/admin.ts'
import { clusterLines, clusterMembers } from './tool-lines/cluster.ts'
import { configLines } from './tool-lines/configs.ts'
import { groupLines } from './tool-lines/groups.ts'
import { internalLines } from './tool-lines/internals.ts'
import { metadataShellLines } from './tool-lines/metadata-shell.ts'
import { otherGroupLines } from './tool-lines/other-groups.ts'
import { connectTopicsLines } from './tool-lines/connect-topics.ts'
import { recordLines } from './tool-lines/records.ts'
import { shareConsumerLines } from './tool-lines/share-consumers.ts'
import { streamsResetLines } from './tool-lines/streams-reset.ts'
import { topicLines } from './tool-lines/topics.ts'
import { transactionLines } from './tool-lines/transactions.ts'
import { usageLines } from './tool-lines/usage.ts'

const suite = (name: string, steps: readonly TwinStep[], settings: Settings = {}): Suite => ({
  name: `tools-${name}`,
  title: `Apache's tools compared with ours: ${name}`,
  ownNode: true,
  async run(context) {
    await twins(context, steps, { settings })
  },
})

/** Every verb of Apache's tools beside ours, on the same kind of cluster. */
export const toolSuites: readonly Suite[] = [
  suite('usage', usageLines),
  suite('topics', topicLines),
  suite('configs', configLines),
  suite('groups', groupLines),
  suite('records', recordLines),
  suite('transactions', transactionLines),
  suite('internals', internalLines),
  suite('admin', adminLines),
  suite('acls', aclLines, aclSettings),
  suite('metadata-shell', metadataShellLines),
  suite('streams-reset', streamsResetLines),
  suite('connect-topics', connectTopicsLines),
  suite('share-consumers', shareConsumerLines),
  suite('other-groups', otherGroupLines),
  {
    name: 'tools-cluster',
    title: "Apache's tools compared with ours: three nodes",
    ownNode: true,
    run: (context) => clusterTwins(context, clusterMembers(context.target), clusterLines),
  },
]
