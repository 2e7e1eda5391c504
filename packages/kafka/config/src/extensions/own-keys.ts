/** The keys of Samsa that Kafka does not have. */
export const ownKeys: ReadonlyMap<string, string> = new Map([
  ['audit.log.file', 'A file for the audit log (docs/operate/authorization.md).'],
  [
    'audit.log.file.max.bytes',
    'The size at which the audit file replaces FILE.1; 0 means never. The default is 1 GiB.',
  ],
  ['audit.log.topic', 'A topic for the audit log. It is created if it does not exist.'],
  [
    'audit.log.events',
    'What the audit log records: any of denials, changes, logins and data. The default is all but data.',
  ],
  [
    'broker.machine',
    'The machine of this broker, if its advertised hosts do not show that. Replicas of a partition are spread over racks, and then over machines (docs/operate/cluster.md).',
  ],
  [
    'broker.processes',
    'The number of brokers that samsa start runs with this configuration, each in its own process (docs/operate/machines.md). The default is 1.',
  ],
  [
    'broker.processes.id.step',
    'What each further broker adds to the node id of the one before it. The default is 1000.',
  ],
  ['broker.processes.port.step', 'The same for each of its ports. The default is 10.'],
  [
    'fast.failover.delay.ms',
    'How long a node must refuse connections before it is replaced without waiting for a timeout (docs/operate/cluster.md). The default is 1300.',
  ],
  [
    'log.scrub.enable',
    'false turns off the checks and repairs of stored records (docs/operate/self-healing.md). The default is true.',
  ],
  [
    'log.scrub.interval.ms',
    'The time after which a closed segment is checked again. The default is 7 days. Dynamic.',
  ],
  [
    'log.scrub.bytes.per.second',
    'The rate of these checks on an idle broker; a busy one takes an eighth. The default is 16 MiB. Dynamic.',
  ],
  [
    'network.threads.mode',
    'When a new TLS connection goes to a network thread: under-load, always or never (docs/operate/tls.md). The default is under-load. Dynamic.',
  ],
  [
    'schema.validation.value.TOPIC',
    'What the broker checks in the values of a topic: none, id or payload (docs/develop/schemas.md). Dynamic.',
  ],
  ['schema.validation.key.TOPIC', 'The same for its keys.'],
  [
    'schema.validation.registry.url',
    "The URLs of the registry for these checks, with user:password@ if it needs a login. The default is the node's own registry. Dynamic.",
  ],
  [
    'schema.validation.registry.truststore.location',
    "The certificates that the registry's certificate must lead to.",
  ],
  ['schema.validation.registry.truststore.password', 'The password of that truststore.'],
  [
    'schema.validation.registry.keystore.location',
    'The key and certificate with which the broker logs in to the registry.',
  ],
  ['schema.validation.registry.keystore.password', 'The password of that keystore.'],
  [
    'sasl.oauthbearer.groups.claim.name',
    'The claim with the groups of a token, to which ACLs for Group:NAME apply. All nodes must have this key.',
  ],
  [
    'authorizer.node.principals',
    'Principals of other nodes, separated by semicolons, if they differ from the one that this node logs in with. They have ClusterAction on the controller listener unless an ACL denies it.',
  ],
  [
    'services.impersonation.enable',
    "false lets the services of a node with an authorizer use the node's principal in place of their own, for a cluster that still has nodes of Apache Kafka (docs/operate/authorization.md). The default is true.",
  ],
  [
    'telemetry.export.enable',
    'true lets clients push their metrics (KIP-714), and shows them at /metrics (docs/operate/monitoring.md).',
  ],
  [
    'http.listener',
    'host:port for /metrics, /health, /health/live and /health/ready; empty disables them. The default is 127.0.0.1:9404, if that is free.',
  ],
  [
    'http.security.listener.name',
    'The listener whose TLS, authentication and ACLs /metrics and the other HTTP services take; none leaves /metrics open. The default is a plaintext listener if there is one, otherwise the first listener for clients.',
  ],
  [
    'registry.listener',
    'host:port of the schema registry in this process (docs/operate/registry.md); empty disables it. A broker that is the only controller has 127.0.0.1:8081 by default.',
  ],
  [
    'registry.authentication.method',
    'NONE lets the registry of a node without logins listen beyond loopback. The other services have this key too.',
  ],
  [
    'console.listener',
    'host:port of the console in this process (docs/operate/platform.md); empty disables it. Its other keys start with console.',
  ],
  ['connect.listener', 'The same for a Connect worker. Its other keys start with connect.'],
  ['monitor.listener', 'The same for the lag monitor. Its other keys start with monitor.'],
  [
    'balance.enable',
    'true runs the balancer in this broker (docs/operate/balance.md). Its other keys start with balance.',
  ],
  [
    'gateway.listener',
    'The same for server-sent events and WebSocket (docs/develop/gateway.md). Its other keys start with gateway.',
  ],
  [
    'sql.listener',
    'The same for streaming SQL (docs/develop/streaming-sql.md). Its other keys start with sql.',
  ],
  [
    'delayed.delivery.TOPIC',
    'true delivers the records of TOPIC.delayed when they are due (docs/develop/delayed-delivery.md). Only dynamic, for all brokers.',
  ],
  [
    'http.allowed.hosts',
    'Host names besides localhost under which HTTP services without authentication respond, such as that of a proxy.',
  ],
  [
    'http.max.connections',
    'Of all HTTP services together (docs/operate/http-limits.md). The default is 8192, or a tenth of ulimit -n if that is less.',
  ],
  [
    'http.max.connections.per.ip',
    'Of one address at one HTTP port. The default is 512. The gateway has gateway.max.connections.per.ip instead.',
  ],
  [
    'http.headers.timeout.ms',
    'The time for the TLS handshake and the headers of a request. The default is 20 seconds.',
  ],
  ['http.body.timeout.ms', 'The time for the body of a request. The default is 60 seconds.'],
  [
    'http.idle.timeout.ms',
    'The time for reading a response and beginning the next request. The default is 75 seconds.',
  ],
  [
    'http.max.buffered.bytes',
    'The bodies that one HTTP port holds at a time. One address gets half. The default is 128 MiB.',
  ],
  [
    'http.authentication.max.failures',
    'The wrong passwords for a user from an address after which HTTP ports respond with 429. The default is 5.',
  ],
  [
    'http.authentication.failure.interval.ms',
    'The time after which one more attempt is allowed. The default is 60 seconds.',
  ],
  [
    'service.memory.max.mb',
    'A thread of services is started again if its heap or its buffers pass this size, in MiB. The default is 1024.',
  ],
  [
    'metadata.log.start.empty',
    'true starts a node although its metadata log is lost or damaged, with the records that are left or as an empty cluster. Partitions that are not in these records are renamed. Without it the node does not start.',
  ],
])

/** The services in the process of a node check these keys themselves. */
export const SERVICE_KEY = /^(?:balance|console|connect|monitor|gateway|sql)\./

/**
 * The plain form of what Kafka reads from JAAS (docs/operate/authentication.md). These keys can
 * have the prefix of a listener and a mechanism.
 */
export const OWN_SASL_KEY =
  /^sasl\.(?:username|password|jaas\.file|kerberos\.keytab|kerberos\.principal|plain\.user\..+)$/
