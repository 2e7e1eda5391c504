// The scenarios of the suite `share-failures` that the simulator cannot show.
import { after, test } from 'node:test'
import { startKafka } from '@samsa/testing'
import { play, scenarios, settings } from './failing-jobs.ts'

const broker = await startKafka({ config: settings })
after(() => broker.close())

for (const name of ['long-block', 'many-blocks', 'compressed'] as const) {
  test(`a share consumer does all jobs: ${name}`, async (t) => {
    t.diagnostic(await play(broker.bootstrapServers, name, scenarios[name]))
  })
}
