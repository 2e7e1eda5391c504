import { OldKafka } from '../../harness/servers/old-kafka.ts'
import type { Suite } from '../../harness/suite.ts'
import { features } from './features.ts'
import { askApiVersions, releases } from './releases.ts'
import { BROKER_SETTINGS, tryFeature } from './trial.ts'

export const oldBrokerSuites = releases.map(({ version, release, apiVersions }): Suite => ({
  name: `old-kafka-${release}`,
  title: `all libraries on Apache Kafka ${version}`,
  ownNode: true,
  async run({ log }) {
    await using server = await OldKafka.start(version, BROKER_SETTINGS)
    const { bootstrap, saslBootstrap } = server
    log.equal('the recorded API versions', await askApiVersions(bootstrap), apiVersions)
    for (const feature of features)
      await log.step(feature.name, async () => {
        await tryFeature(feature, { release, bootstrap, saslBootstrap })
        return feature.since === undefined ? 'works' : `works from ${feature.since} on`
      })
  },
}))
