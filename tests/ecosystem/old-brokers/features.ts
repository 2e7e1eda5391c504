import { clusterFeatures } from './admin-cluster.ts'
import { groupFeatures } from './admin-groups.ts'
import { configTypeFeatures, offsetFeatures, topicFeatures } from './admin-topics.ts'
import { clientFeatures } from './client.ts'
import { frameworkFeatures } from './frameworks.ts'
import { kafkaJsFeatures, kafkaJsPrograms } from './kafkajs.ts'
import { rightsFeatures } from './rights.ts'

export const features = [
  topicFeatures,
  offsetFeatures,
  configTypeFeatures,
  clusterFeatures,
  groupFeatures,
  clientFeatures,
  kafkaJsPrograms,
  kafkaJsFeatures,
  frameworkFeatures,
  rightsFeatures,
].flat()
