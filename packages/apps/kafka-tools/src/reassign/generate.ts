import type { Admin } from '@samsa/client'
import { placeReplicas } from '@samsa/metadata'
import type { Random } from '@samsa/ports'
import { javaFuture } from '../cluster/kafka-error.ts'
import { commandFailed, JavaError, operationFailed } from '../java/java-error.ts'
import { parseInteger } from '../java/number-text.ts'
import { repeated } from '../repeated.ts'
import type { ToolIo } from '../tool-io.ts'
import { parseTopics, planText } from './plan.ts'
import type { PartitionTarget } from './plan.ts'
import { readLogDirs, placesOfTopics } from './replicas.ts'

export interface GenerateOptions {
  readonly topicsJson: string
  readonly brokerList: string
  readonly rackAware: boolean
}

/** `--generate`: prints the current assignment and a proposed one. */
export async function generate(
  io: ToolIo,
  admin: Admin,
  options: GenerateOptions,
  random: Random,
): Promise<void> {
  const ids = options.brokerList.split(',').map(parseInteger)
  if (repeated(ids).length > 0)
    throw commandFailed(`Broker list contains duplicate entries: [${repeated(ids).join(', ')}]`)
  const topics = parseTopics(options.topicsJson)
  const twice = repeated(topics)
  if (twice.length > 0)
    throw commandFailed(
      `List of topics to reassign contains duplicate entries: [${twice.join(', ')}]`,
    )
  const present = await placesOfTopics(admin, topics)
  const dirs = await readLogDirs(admin, present)
  const brokers = (await javaFuture(admin.describeCluster({ includeMachines: true }))).nodes
    .filter((node) => ids.includes(node.id))
    .map(({ id, rack, machine }) => ({
      id,
      fenced: false,
      ...(options.rackAware ? { rack, machine } : { rack: null }),
    }))
  const rackless = brokers.filter((broker) => broker.rack === null).length
  if (options.rackAware && rackless !== 0 && rackless !== brokers.length) {
    throw operationFailed(
      'Not all brokers have rack information. Add --disable-rack-aware in command line to make replica assignment without rack information.',
    )
  }
  const proposed = [...Map.groupBy(present, ({ topic }) => topic)].flatMap(
    ([topic, partitions]): PartitionTarget[] => {
      const placed = placeReplicas(
        brokers,
        partitions.length,
        partitions[0]?.replicas.length ?? 0,
        random,
      )
      if (typeof placed === 'string')
        throw new JavaError(
          'org.apache.kafka.common.errors.InvalidReplicationFactorException',
          placed,
        )
      return placed.map((replicas, partition) => ({ topic, partition, replicas }))
    },
  )
  io.out(`Current partition replica assignment\n${planText(present, dirs)}\n\n`)
  io.out(`Proposed partition reassignment configuration\n${planText(proposed, new Map())}\n`)
}
