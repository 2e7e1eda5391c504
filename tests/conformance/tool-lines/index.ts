import type { Settings } from '../../harness/nodes.ts'
import type { Suite } from '../../harness/suite.ts'
import { clusterTwins, twins } from '../../harness/twin-tools.ts'
import type { TwinStep } from '../../harness/twin-tools.ts'
import { aclLines, aclSettings } from './acls.ts'
import { adminLines } from './admin.ts'
import { clusterLines, clusterMembers } from './cluster.ts'
import { configLines } from './configs.ts'
import { groupLines } from './groups.ts'
import { internalLines } from './internals.ts'
import { metadataShellLines } from './metadata-shell.ts'
import { otherGroupLines } from './other-groups.ts'
import { connectTopicsLines } from './connect-topics.ts'
import { recordLines } from './records.ts'
import { shareConsumerLines } from './share-consumers.ts'
import { streamsResetLines } from './streams-reset.ts'
import { topicLines } from './topics.ts'
import { transactionLines } from './transactions.ts'
import { usageLines } from './usage.ts'

/** A function gets the number of nodes. */
type Lines = readonly TwinStep[] | ((nodes: number) => readonly TwinStep[])

const suite = (name: string, lines: Lines, settings: Settings = {}): Suite => ({
  name: `tools-${name}`,
  title: `Apache's tools compared with ours: ${name}`,
  ownNode: true,
  async run(context) {
    await twins(context, typeof lines === 'function' ? lines(context.nodes) : lines, { settings })
  },
})

/** Every verb of Apache's tools beside ours, on the same kind of cluster. */
export const toolSuites: readonly Suite[] = [
  suite('usage', usageLines),
  { ...suite('topics', topicLines), smoke: true },
  { ...suite('configs', configLines), smoke: true },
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
