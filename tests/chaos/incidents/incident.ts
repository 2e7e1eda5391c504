import { debianProgram, kafkaJars, kcat } from '../../harness/artifacts.ts'
import { hasSidecars, Lab } from '../../harness/lab/lab.ts'
import type { LabOptions } from '../../harness/lab/lab.ts'
import { envoy } from '../../harness/lab/sidecar.ts'
import type { Suite, SuiteContext } from '../../harness/suite.ts'

export interface Incident extends LabOptions {
  /** The suite is named `incident-NAME`. */
  name: string
  title: string
  /** Downloads what the incident needs. The lab has no way to the internet. */
  install?(): Promise<unknown>
  /** Gets a lab without a cluster, and starts one of `context.target`. */
  play(lab: Lab, context: SuiteContext): Promise<void>
}

/** Makes a suite of an incident. One that is only for Samsa needs a line in exclusions.ts. */
export const incident = (described: Incident): Suite => ({
  name: `incident-${described.name}`,
  title: described.title,
  ownNode: true,
  async isolateAfter() {
    await debianProgram('iptables', 'iptables')
    if (described.ownClocks) await debianProgram('faketime', 'faketime')
    if (hasSidecars(described)) await envoy()
    await Promise.all([kcat(), kafkaJars(), described.install?.()])
  },
  async run(context) {
    await using lab = await Lab.create(described)
    await described.play(lab, context)
  },
})
