import { Kafka } from '@samsa/client'
import { sleep } from '../../harness/children.ts'
import type { Lab } from '../../harness/lab/lab.ts'
import type { Transcript } from '../../harness/suite.ts'

/** The leader and the leader epoch of each partition of `t`. */
async function readLeaders({ cluster }: Lab): Promise<string[]> {
  const partitions = (await cluster.admin.describeTopics(['t'])).all().get('t')?.partitions ?? []
  return partitions.map(({ leaderId, leaderEpoch }) => `${leaderId} in epoch ${leaderEpoch}`)
}

/**
 * Writes to each partition of `t` with `acks=1` during a disturbance. Checks that no leader moves,
 * and that all acknowledged records are there.
 */
export async function checkNothingMoves(
  lab: Lab,
  log: Transcript,
  name: string,
  disturb: () => Promise<unknown>,
): Promise<void> {
  const before = await readLeaders(lab)
  const kafka = new Kafka({ bootstrapServers: lab.bootstrap })
  await using producer = kafka.producer({ acks: 1, enableIdempotence: false })
  const acknowledged = new Set<string>()
  const ended = new AbortController()
  const writers = before.map(async (_leader, partition) => {
    for (let count = 0; !ended.signal.aborted; count++) {
      const value = `${name} ${partition} ${count}`
      await producer.send({ topic: 't', partition, value })
      acknowledged.add(value)
      await sleep(20)
    }
  })
  await sleep(1000)
  await disturb()
  await sleep(3000)
  ended.abort()
  await Promise.all(writers)
  await lab.cluster.inSync()
  log.equal(`${name}: the leaders`, await readLeaders(lab), before)

  const { stdout } = await lab.operator.run(['kcat', '-C', '-b', lab.bootstrap, '-t', 't', '-eq'])
  const lost = acknowledged.difference(new Set(stdout.split('\n')))
  log.equal(`${name}: the lost records`, [...lost], [])
}

/** Kills a broker, and returns the seconds until the partition that it led takes a write. */
export async function timeFailover(lab: Lab, brokerId: number): Promise<number> {
  await lab.cluster.electPreferredLeaders()
  const partition = lab.cluster.brokers.findIndex(({ id }) => id === brokerId)
  await using producer = new Kafka({ bootstrapServers: lab.bootstrap }).producer()
  await producer.send({ topic: 't', partition, value: 'before' })
  const beganMs = performance.now()
  await lab.cluster.node(brokerId).kill()
  await producer.send({ topic: 't', partition, value: 'after' })
  return (performance.now() - beganMs) / 1000
}
