// Each program processes a topic while an instance joins, an instance is killed and replaced, and
// each broker is killed.
import { Cluster } from '../../harness/cluster.ts'
import { externalScript } from '../../harness/external-script.ts'
import type { Target } from '../../harness/nodes.ts'
import type { Suite, SuiteContext } from '../../harness/suite.ts'
import { Pipeline } from './pipeline.ts'
import { programs } from './programs.ts'
import type { Program } from './programs.ts'

/** The brokers notice the end of an instance or of another broker within seconds. */
const settings = {
  'group.consumer.min.heartbeat.interval.ms': '500',
  'group.consumer.heartbeat.interval.ms': '500',
  'group.consumer.min.session.timeout.ms': '6000',
  'group.consumer.session.timeout.ms': '6000',
  'transaction.state.log.num.partitions': '3',
}
/**
 * Apache Kafka 4.4.0 keeps its 10 s. If a restarted node aborts a transaction before its old session
 * has ended, it writes no marker, and the transaction hangs (KAFKA-20734).
 */
const EXPIRY_CHECK_MS = { samsa: '1000', kafka: '10000' }

async function runPipelines(
  context: SuiteContext,
  chosen: readonly Program[],
  nodes: readonly Target[],
): Promise<void> {
  const commands = new Map<Program, string[]>()
  for (const program of chosen) commands.set(program, await program.command())
  await using stack = new AsyncDisposableStack()
  const cluster = stack.use(
    await Cluster.start(nodes, {
      settings: {
        ...settings,
        'default.replication.factor': `${nodes.length}`,
        'transaction.abort.timed.out.transaction.cleanup.interval.ms':
          EXPIRY_CHECK_MS[context.target],
      },
    }),
  )
  const running = new Set(
    [...commands].map(([program, command]) =>
      stack.use(new Pipeline(program, command, cluster, context.log)),
    ),
  )
  // One failed program does not end the others.
  const forAllPipelines = async (action: (pipeline: Pipeline) => Promise<void>): Promise<void> => {
    const fail = (pipeline: Pipeline) => (error: unknown) =>
      context.log.check('a program fails', !running.delete(pipeline), String(error))
    await Promise.all([...running].map((pipeline) => action(pipeline).catch(fail(pipeline))))
  }
  await forAllPipelines((pipeline) => pipeline.start().then(() => pipeline.replaceInstance()))
  for (const node of cluster.nodes) {
    await node.kill()
    if (nodes.length > 1)
      await forAllPipelines((pipeline) => pipeline.continues(`the kill of node ${node.id}`))
    await node.start()
    await cluster.inSync()
  }
  await forAllPipelines((pipeline) =>
    pipeline.continues('the return of all nodes').then(() => pipeline.verify()),
  )
}

const alone = (program: Program): Suite => ({
  name: program.name,
  title: `${program.title}, while instances and the broker are killed`,
  ownNode: true,
  run: (context) => runPipelines(context, [program], [context.target]),
})

export const pipelineSuites: readonly Suite[] = [
  ...programs.map(alone),
  ...programs.flatMap(({ name, calls }): Suite[] => (calls ? [callsSuite(name, calls)] : [])),
  {
    name: 'pipelines-cluster',
    title: 'All these programs at once, on three nodes that are killed in turn',
    ownNode: true,
    run: (context) =>
      runPipelines(context, programs, [context.target, context.target, context.target]),
  },
]

function callsSuite(name: string, command: () => Promise<string[]>): Suite {
  return {
    name: `${name}-calls`,
    title: `${name}: the admin, every codec, and reads by offset and time`,
    async run(context) {
      const [program = '', ...args] = await command()
      await externalScript(context, program, [
        ...args,
        context.node.bootstrap,
        context.topic('topic'),
      ])
    },
  }
}
