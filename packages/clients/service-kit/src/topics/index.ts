export { createMissingTopic, ensureTopic, requireTopicConfigs } from './setup.ts'
export { inSlices } from './slices.ts'
export { StalledError, TopicLog, TopicLostError } from './topic-log.ts'
