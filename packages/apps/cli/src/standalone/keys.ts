// The keys that the commands read for a service outside the brokers.
import { PASSWORD_MECHANISMS } from '@samsa/service-kit/cluster'
import {
  boolean,
  format,
  list,
  nonEmpty,
  oneOf,
  parseListenAddress,
  string,
} from '@samsa/service-kit/settings'

const AS_BROKERS = 'It must be that of the brokers.'
const NOT_REPORTED = "Repeat the brokers' value for Apache Kafka, which does not report it."
const OF_CLUSTER = { initialText: 'that of a Samsa cluster' }

const listener = format('a port, host:port or https://host:port', (text) => {
  const address = parseListenAddress(text.replace(/^https:\/\//, ''))
  return address && { ...address, scheme: text.startsWith('https://') ? 'https' : 'http' }
})

export const listenerKeys = {
  listeners: listener(
    undefined,
    "HTTPS takes Kafka's [`ssl.keystore.*` and `ssl.truststore.*`](../operate/tls.md). Renewed files are used without a restart.",
    { initialText: "the service's usual port on loopback" },
  ),
}

export const tlsKeys = {
  'ssl.client.authentication': oneOf(
    'NONE',
    ['NONE', 'REQUIRED'],
    'With HTTPS, `REQUIRED` asks for a certificate (mTLS) besides the other credentials.',
  ),
}

export const bootstrapKeys = {
  'bootstrap.servers': nonEmpty('The cluster, unless `--bootstrap-server` names it.'),
}

export const endpointKeys = {
  'host.name': nonEmpty('By which other instances reach this one.', {
    initialText: 'that of the listener',
  }),
  'http.allowed.hosts': list([], 'Further host names under which it responds, as of a proxy.'),
  'authentication.method': oneOf(
    undefined,
    ['NONE', 'BASIC', 'SSL'],
    '`BASIC` takes passwords and tokens, and `SSL` certificates.',
    { initialText: 'as the service authenticates at the cluster' },
  ),
}

/** They have an effect only with authentication. */
export const guardKeys = {
  'authentication.sasl.mechanism': oneOf(
    undefined,
    PASSWORD_MECHANISMS,
    'For the passwords of clients.',
    { initialText: "the service's own, or SCRAM-SHA-512" },
  ),
  'sasl.oauthbearer.sub.claim.name': string('sub', AS_BROKERS),
  'ssl.principal.mapping.rules': string('DEFAULT', AS_BROKERS),
  'super.users': string(undefined, NOT_REPORTED, OF_CLUSTER),
  'allow.everyone.if.no.acl.found': boolean(undefined, NOT_REPORTED, OF_CLUSTER),
}
