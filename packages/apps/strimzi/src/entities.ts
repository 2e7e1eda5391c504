// The specs of KafkaTopic and KafkaUser.
import { readConfig } from './settings.ts'
import { unlessEmpty } from './field.ts'
import type { Field, Fields } from './field.ts'

const MAX_ACLS = 1000
/** Older versions of Strimzi have made KafkaTopics for these. */
const INTERNAL_TOPIC = /^__(consumer_offsets$|transaction_state$|strimzi)/
const OPERATIONS = `Read Write Create Delete Alter Describe ClusterAction AlterConfigs
  DescribeConfigs IdempotentWrite All`.split(/\s+/)

export function convertTopic(spec: Field): Fields {
  if (INTERNAL_TOPIC.test(String(spec.get('topicName').value)))
    spec.get('topicName').reject('is an internal topic of the old cluster')
  return {
    topicName: spec.get('topicName').string(/^[\w.-]{1,249}$/),
    partitions: spec.get('partitions').integer(1),
    replicas: spec.get('replicas').integer(1, 32_767),
    config: unlessEmpty(readConfig(spec.get('config'))),
  }
}

export function convertUser(spec: Field): Fields {
  spec.get('template').drop('warning', 'the Secret cannot get labels or annotations')
  const [authentication, authorization] = [spec.get('authentication'), spec.get('authorization')]
  return {
    authentication: authentication.isPresent ? convertAuthentication(authentication) : undefined,
    authorization: authorization.isPresent ? convertAuthorization(authorization) : undefined,
    quotas: convertQuotas(spec.get('quotas')),
  }
}

function convertAuthentication(authentication: Field): Fields {
  authentication.dropKeys(
    'error',
    ['validityDays', 'renewalDays'],
    'all users have the periods of spec.certificates of their Kafka',
  )
  const type = authentication.get('type').required().oneOf(['scram-sha-512', 'tls', 'tls-external'])
  const password = authentication.get('password')
  if (type === 'scram-sha-512' && password.isPresent) {
    const reference = password.get('valueFrom').get('secretKeyRef')
    reference.get('optional').drop('note', 'the Secret is always required')
    const [name, key] = ['name', 'key'].map((part) => reference.get(part).required().string())
    return { type, password: { valueFrom: { secretKeyRef: { name, key } } } }
  }
  password.drop('error', 'needs the type scram-sha-512')
  const change = {
    'scram-sha-512': 'gets a new password, unless password.valueFrom names the old one',
    tls: 'gets a new certificate, only as PEM. The ca.crt beside it is the CA of the brokers',
    'tls-external': 'needs a new certificate from the clients CA of the new cluster',
  }
  if (type !== undefined) authentication.remark('note', `the user ${change[type]}`)
  return { type }
}

function convertAuthorization(authorization: Field): Fields {
  const list = authorization.get('acls')
  const acls = list.items().map(convertAcl)
  if (acls.length > MAX_ACLS) list.reject(`has more than ${MAX_ACLS} rules`)
  list.remark('note', 'ACLs that others give this user stay, while Strimzi removes them')
  return { type: authorization.get('type').required().oneOf(['simple']), acls }
}

function convertAcl(rule: Field): Fields {
  const [single, list] = [rule.get('operation'), rule.get('operations')]
  if (single.isPresent && list.isPresent) single.reject('cannot be combined with operations')
  const operations = [single, ...list.items()].flatMap((field) => field.oneOf(OPERATIONS) ?? [])
  if (operations.length === 0) list.reject('needs an operation')
  return {
    resource: convertAclResource(rule.get('resource')),
    operations,
    host: rule.get('host').string(),
    type: rule.get('type').oneOf(['allow', 'deny']),
  }
}

function convertAclResource(resource: Field): Fields {
  const type = resource
    .get('type')
    .required()
    .oneOf(['topic', 'group', 'cluster', 'transactionalId'])
  if (type === 'cluster') {
    resource.dropKeys('note', ['name', 'patternType'], 'has no meaning for the cluster')
    return { type }
  }
  return {
    type,
    name: resource.get('name').required().string(/./),
    patternType: resource.get('patternType').oneOf(['literal', 'prefix']),
  }
}

function convertQuotas(quotas: Field): Fields | undefined {
  const mutations = quotas.get('controllerMutationRate')
  const rate = mutations.take()
  const isValid = typeof rate === 'number' && rate > 0
  if (mutations.isPresent && !isValid) mutations.reject('must be a number above 0')
  return unlessEmpty({
    producerByteRate: quotas.get('producerByteRate').integer(1),
    consumerByteRate: quotas.get('consumerByteRate').integer(1),
    requestPercentage: quotas.get('requestPercentage').integer(1),
    controllerMutationRate: rate,
  })
}
