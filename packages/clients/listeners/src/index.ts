export { KafkaApplication } from './application.ts'
export type { ApplicationHealth } from './application.ts'
export type { ApplicationLogger, ApplicationOptions } from './application-options.ts'
export type { ListenerEvent } from './events.ts'
export type { ListenerContext } from './listener-context.ts'
export { Listener } from './listener.ts'
export type { ListenerStatus, SeekTarget } from './listener.ts'
export { BatchFailedError } from './listener-options.ts'
export type {
  AckMode,
  ErrorAction,
  ListenerDefaults,
  ListenerFailure,
  ListenerOptions,
} from './listener-options.ts'
export type { HandlerOf, RecordOf } from './record-types.ts'
export { ReplyError, ReplyTimeoutError, replyHeaders } from './replies.ts'
/** @internal */
export { replyHeaderNames } from './replies.ts'
export type { ReplyHeaderNames, RequestOptions } from './replies.ts'
export type { RetryTopicOptions } from './retry-topics.ts'
export { KafkaTemplate } from './template.ts'
export type { TemplateHeaders, TemplateRecord } from './template.ts'
export type { DeclaredTopic } from './topic-setup.ts'
export { NotRetriableError, readDeadLetter } from '@samsa/client'
export type { ConsumerRecord } from '@samsa/client'
