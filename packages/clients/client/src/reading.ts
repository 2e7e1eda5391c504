// What connects to a cluster and reads partitions, for Samsa's own short commands. It loads no
// producer, group or admin client, and is not published.
export { recycleResponse } from '@samsa/wire'
export { clusterOptionsOf } from './cluster-settings.ts'
export { Cluster } from './cluster.ts'
export { PartitionReader } from './consumer/partition-reader.ts'
export { offsetsFor } from './consumer/positions/offsets.ts'
export { KafkaClientError } from './kafka-client-error.ts'
