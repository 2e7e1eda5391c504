/** The keys of Samsa that Kafka does not have. */
export const ownKeys: ReadonlyMap<string, string> = new Map([
  [
    'authorizer.node.principals',
    'Principals of other nodes, separated by semicolons, if they differ from the one that this node logs in with. They have ClusterAction on the controller listener unless an ACL denies it.',
  ],
  [
    'http.listener',
    'host:port for /metrics, /health, /health/live and /health/ready; empty disables them. The default is 127.0.0.1:9404, if that is free.',
  ],
  [
    'metadata.log.start.empty',
    'true starts a node although its metadata log is lost or damaged, with the records that are left or as an empty cluster. Partitions that are not in these records are renamed. Without it the node does not start.',
  ],
])

/** The plain form of what Kafka reads from JAAS (docs/authentication.md). These keys can have the prefix of a listener and a mechanism. */
export const OWN_SASL_KEY = /^sasl\.(?:username|password|jaas\.file|kerberos\.keytab|kerberos\.principal|plain\.user\..+)$/
