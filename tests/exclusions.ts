// Each suite runs on Apache Kafka and on Samsa, with one node and with three. These are the
// exceptions, and their reasons.
import { matchesGlob } from 'node:path'

/** Reasons, each with the names of its suites. A name may contain `*`. */
export type Exclusions = Readonly<Record<string, string>>

const NO_BROKER = {
  'it only installs and loads packages': 'kafkajs-installation sbom',
  'it compares one of our libraries with a peer, and uses no broker': `
    avro-values avro-compatibility protoc connect-data streams-scenarios streams-recorded
    connect-data-recorded cdc-conditions incident-resolver ksqldb-cases ksqldb-tutorials java-values
  `,
  'it runs the tasks of a connector against a database, without a broker':
    'jdbc-postgresql jdbc-mariadb jdbc-mysql jdbc-silence',
}

const OWN_NODES = {
  'it tests our libraries, and starts an older release of Apache Kafka for them': 'old-kafka-*',
  'it tests the commands and files with which users start nodes of Samsa': `
    guide-local* guide-replacement guide-growth guide-machines guide-lost-quorum guide-migration guide-secure-* guide-ca-* guide-tiered guide-gateway
    platform platform-* image systemd kubernetes strimzi terraform console-first-visit console-pictures analytics-guide
    console-secured console-connects connect-security delays-secured lag-alerts wine arm64 guide-streaming-sql
    connect-java-* druid pinot nifi upgrade cluster-soak testcontainers pytest-kafka spring-cloud-stream
    s3-restore cassandra splunk google-cloud-storage pubsub synapse tutorial guide-processes
  `,
  'it tests something else, and its broker is that of @samsa/testing': `
    cdc-postgresql-{short,promotion,failover} cdc-*-{histories,binlog,values,coverage,backfill,migrations} cdc-sql
    cdc-mongodb-{security,election,shards,surprises,failover} copy-types-* copy-samples copy-verify* copy-repair-*
    connect-registry console-ldap mirror-guide toolchains strimzi-fields ksqldb-rest-cases streams-evolution data-contracts values
  `,
}

export const NOT_ON_KAFKA: Exclusions = {
  ...NO_BROKER,
  ...OWN_NODES,
  'it controls its brokers, and reads and writes their records, with @samsa/testing': `
    connect-s3 connect-opensearch connect-elasticsearch connect-mongodb connect-iceberg iceberg-engines console-cluster
    connect-java iceberg-changes iceberg-apache connect-outages*
  `,
  'it starts both implementations itself':
    'sasl-cluster mixed-validation self-healing-mixed tiered-handover mirror link link-credentials delays-mixed incident-kafka-*',
  "it replays Apache Kafka's recorded responses": 'security-recorded connect-rest-recorded',
  "it tests a function that only Samsa's nodes have": `
    copy-random-* self-healing gateway-tls serializers validators field-encryption registry-guide prometheus traces client-telemetry streams-custom-assignor tiered-small-disk
    incident-shared-machine link-failover link-services ledger*
    incident-killed-broker incident-frozen-broker chaos-descriptors
    incident-one-sided-refusal incident-failing-store incident-full-disk incident-heap-*
  `,
  "it measures the time or memory of Samsa's processes":
    'sasl-storm console-scale console-partitions',
}

export const NOT_ON_THREE: Exclusions = {
  ...NO_BROKER,
  ...OWN_NODES,
  "kafkajs's createTopics fails if another broker does not know the topic yet":
    'kafkajs-applications',
  'it replays requests to Connect, and its broker is that of @samsa/testing':
    'connect-rest-recorded',
  'it starts a cluster itself': `
    mixed-brokers mixed-controllers mixed-quorum mixed-roll-* mixed-access mixed-validation rolling-restart chaos* client-leaders
    librdkafka-tests-* sarama-tests franz-go-tests apache-tests pipelines-cluster flink spark spring iceberg connect-cluster sasl-cluster connect-java
    console-tour console-firefox console-cluster self-healing* backup guide-backup balance nestjs-kills share-* tiered tiered-handover tiered-mixed
    delays-* link link-credentials link-failover link-services ledger* tools-cluster incident-*
  `,
  'it has the Kerberos principal of one node and counts the authentications there; sasl-cluster is its form for clusters':
    'sasl-clients',
  'pipelines-cluster is its form for three nodes':
    'aiokafka faust quix-streams kafka-ts-* java-2.1 rsyslog',
  'it sends raw frames to one node, which must lead every partition and group': `
    protocol-* fetch-sessions frames *-frames permissions security-recorded fuzz transactions streams-custom-assignor
  `,
  'it reads, damages or hands over the files of one node; the mixed suites and chaos do so in clusters': `
    files compaction* crash* *-group-handover coordinator-handover storage-tool tools-internals tools-metadata-shell tiered-small-disk
  `,
  'it measures one node, or reads its metrics':
    'sasl-storm quota-rates console-scale console-partitions client-soak prometheus traces client-telemetry',
  'the tests of this client expect one broker with fixed ports': 'kafka-go-tests',
  'it maps the ports of the specs to one node, so those for three brokers fail with both clients':
    'kafkajs-specs',
}

/**
 * These need a checkout or a program that nightly.yml does not provide, so `npm run nightly`
 * excuses them. Each still runs where its variables are set.
 */
export const EXCUSED_AT_NIGHT = [
  'ksqldb-cases',
  'ksqldb-rest-cases',
  'ksqldb-tutorials',
  'kafkajs-specs',
  'copy-samples',
  'lag-burrow',
  'nifi',
  'apache-tests',
]

/** The names and patterns of a table. */
export const namesIn = (names: string): string[] => names.trim().split(/\s+/)

const reasonIn = (exclusions: Exclusions, suite: string): string | undefined =>
  Object.entries(exclusions).find(([, names]) =>
    namesIn(names).some((name) => matchesGlob(suite, name)),
  )?.[0]

export const whyNotOnKafka = (suite: string): string | undefined => reasonIn(NOT_ON_KAFKA, suite)

export const whyNotOnThree = (suite: string): string | undefined => reasonIn(NOT_ON_THREE, suite)
