import { join } from 'node:path'
import { repositoryDir } from '../../harness/artifacts.ts'
import { mustRun } from '../../harness/children.ts'
import { CHEAP_JVM } from '../../harness/nodes.ts'
import type { Suite } from '../../harness/suite.ts'

const NAMES = ['flink', 'spark', 'hdfs', 'snowflake', 'bigquery', 'redshift']

/** Each example checks its own results. */
export const exampleJobs: readonly Suite[] = NAMES.map((name) => ({
  name: `example-${name}`,
  title: `The job in examples/${name}`,
  async run({ node, log }) {
    const args = [
      join(repositoryDir, 'examples/run.ts'),
      name,
      '--bootstrap-server',
      node.bootstrap,
    ]
    const env = { ...process.env, JDK_JAVA_OPTIONS: CHEAP_JVM.join(' ') }
    const { stdout } = await mustRun(process.execPath, args, { env, timeoutMs: 1_200_000 })
    await log.step('the output', () => stdout)
  },
}))
