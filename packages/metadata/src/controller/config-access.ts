import { CLUSTER_NAME } from '@samsa/auth'
import type { Access } from '@samsa/auth'
import { errors } from '@samsa/protocol'
import type { KafkaError } from '@samsa/protocol'
import { ResourceType } from '../image/keys.ts'
import type { ConfigResource } from '../image/metadata-image.ts'

/** The error if the operation is not allowed. Topics and groups have their own ACLs; all other configurations belong to the cluster. */
export function configDenial(
  access: Access,
  operation: 'DescribeConfigs' | 'AlterConfigs',
  { type, name }: ConfigResource,
): KafkaError | undefined {
  if (type === ResourceType.TOPIC) return access.allows(operation, 'Topic', name) ? undefined : errors.TOPIC_AUTHORIZATION_FAILED
  if (type === ResourceType.GROUP) return access.allows(operation, 'Group', name) ? undefined : errors.GROUP_AUTHORIZATION_FAILED
  return access.allows(operation, 'Cluster', CLUSTER_NAME) ? undefined : errors.CLUSTER_AUTHORIZATION_FAILED
}
