import { Cluster } from '../../harness/cluster.ts'
import type { Suite } from '../../harness/suite.ts'
import { SCRAM_USERS, scramSettings } from '../../conformance/authentication/site.ts'
import { buildInModule, runGoTests } from './go-tests.ts'
import { checkResults } from './verdict.ts'

/**
 * It stops reading when it has records of two topics, but `__consumer_offsets` can be one of them.
 * So about one run in six fails, also on Apache Kafka.
 */
const RACY = 'Test848RegexBrokerResolves'
const RACY_REPEATS = 5

export const franzGoTests: Suite = {
  name: 'franz-go-tests',
  title: 'The tests of franz-go on three nodes, with three replicas',
  ownNode: true,
  async run(context) {
    const program = await buildInModule(
      'github.com/twmb/franz-go@v1.22.2',
      ['test', '-c', '-vet=off'],
      './pkg/kgo',
    )
    await checkResults(context, async (target, only) => {
      await using cluster = await Cluster.prepare([target, target, target], {
        settings: scramSettings,
        formatFlags: SCRAM_USERS,
      })
      const logins: string[] = []
      for (const node of cluster.nodes)
        logins.push(await node.addListener('LOGIN', 'SASL_PLAINTEXT'))
      await cluster.start()
      const records = context.nightly ? '500000' : '20000'
      const variables = {
        KGO_SEEDS: cluster.bootstrap,
        KGO_TEST_SCRAM_SEEDS: logins.join(),
        KGO_TEST_SCRAM: 'alice:secret',
        KGO_TEST_RF: '3',
        KGO_TEST_RECORDS: records,
        KGO_LOG_LEVEL: 'none',
      }
      const results = await runGoTests(program, only, [], variables)
      for (let repeat = 0; repeat < RACY_REPEATS; repeat++) {
        const at = results.findIndex(({ name, outcome }) => name === RACY && outcome === 'failed')
        if (at >= 0) results.splice(at, 1, ...(await runGoTests(program, [RACY], [], variables)))
      }
      return results
    })
  },
}
