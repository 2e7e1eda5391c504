import type { Suite } from './harness/suite.ts'
import { mixedAccess } from './conformance/access/mixed-access.ts'
import { permissions } from './conformance/access/permissions.ts'
import { quotaRates } from './conformance/access/quota-rates.ts'
import { securityRecorded } from './conformance/access/security-recorded.ts'
import { asCode } from './e2e/as-code.ts'
import { balance } from './e2e/cluster/balance.ts'
import { backupSuites } from './e2e/backup.ts'
import { compaction } from './conformance/storage/compaction.ts'
import { compactionCoordinators } from './conformance/storage/compaction-coordinators.ts'
import { compactionLarge } from './conformance/storage/compaction-large.ts'
import { analyticsSuites } from './ecosystem/analytics/index.ts'
import { sqlClients } from './ecosystem/streaming-sql/clients.ts'
import { streamingSqlGuide } from './ecosystem/streaming-sql/guide.ts'
import { apacheTests } from './conformance/apache-tests/index.ts'
import { consolePageSuites } from './e2e/console-page/index.ts'
import { cdcSuites } from './ecosystem/cdc/index.ts'
import { chaos, chaosDescriptors, chaosSmoke } from './chaos/cluster/index.ts'
import { clusterSoak } from './chaos/cluster-soak/index.ts'
import { incidentSuites } from './chaos/incidents/index.ts'
import { client } from './ecosystem/client/client.ts'
import { clientGroups } from './ecosystem/client/client-groups.ts'
import { clientLeaders } from './ecosystem/client/client-leaders.ts'
import { clientPartitioners } from './ecosystem/client/client-partitioners.ts'
import { toolchains } from './ecosystem/client/toolchains.ts'
import { clientSoak } from './ecosystem/client/client-soak.ts'
import { franzGoTests } from './ecosystem/client-tests/franz-go.ts'
import { kafkaGoTests } from './ecosystem/client-tests/kafka-go.ts'
import { librdkafkaTests } from './ecosystem/client-tests/librdkafka.ts'
import { librdkafkaSecuredTests } from './ecosystem/client-tests/librdkafka-secured.ts'
import { saramaTests } from './ecosystem/client-tests/sarama.ts'
import { clientTrouble } from './ecosystem/client/client-trouble.ts'
import { clusterGuideSuites } from './e2e/cluster/cluster-guide.ts'
import { machinesGuide } from './e2e/cluster/machines-guide.ts'
import { connectorSuites } from './ecosystem/connectors/index.ts'
import { connectWorkerSuites } from './conformance/connect-worker/index.ts'
import { copier } from './conformance/transactions/copier.ts'
import { crash, crashDirectories } from './chaos/crash.ts'
import { ledgerSuites } from './chaos/ledger.ts'
import { exampleSuites } from './e2e/examples.ts'
import { files } from './conformance/storage/files.ts'
import { frames } from './conformance/protocol/frames.ts'
import { frameworkSuites } from './ecosystem/frameworks.ts'
import { testKitSuites } from './ecosystem/test-kits.ts'
import { franzGo } from './ecosystem/other-clients/franz-go.ts'
import { fuzz } from './conformance/protocol/fuzz.ts'
import { consumerGroupHandover } from './conformance/groups/consumer-group-handover.ts'
import { dataRecorded } from './conformance/connect-data/recorded.ts'
import { streamsRecorded } from './conformance/streams/streams-recorded.ts'
import { streamsEvolution } from './conformance/streams/streams-evolution.ts'
import { streamsScenarios } from './conformance/streams/streams-scenarios.ts'
import { streamsGroupFrames } from './conformance/groups/streams-group-frames.ts'
import { consumerGroupFrames } from './conformance/groups/consumer-group-frames.ts'
import { coordinatorFrames } from './conformance/transactions/coordinator-frames.ts'
import { coordinatorHandover } from './conformance/transactions/coordinator-handover.ts'
import { gatewaySuites } from './e2e/gateway/index.ts'
import { tutorial } from './e2e/tutorial.ts'
import { values } from './e2e/values/suite.ts'
import { groupFrames } from './conformance/groups/group-frames.ts'
import { javaAdmin } from './conformance/java-tools/java-admin.ts'
import { javaConsumerGroups } from './conformance/java-tools/java-consumer-groups.ts'
import { javaValues } from './conformance/java-values.ts'
import { javaGroups } from './conformance/java-tools/java-groups.ts'
import { javaRecords } from './conformance/java-tools/java-records.ts'
import { connectData } from './conformance/connect-data/results.ts'
import { connectRegistry } from './conformance/connect-data/registry.ts'
import { jdbcDebezium } from './ecosystem/jdbc/debezium.ts'
import { jdbcGuide } from './ecosystem/jdbc/guide.ts'
import { jdbcServers } from './ecosystem/jdbc/servers.ts'
import { jdbcSilence } from './ecosystem/jdbc/silence.ts'
import { kafkaJs } from './ecosystem/kafkajs/kafkajs.ts'
import { kafkaJsInstallation } from './ecosystem/kafkajs/kafkajs-installation.ts'
import {
  kafkaJsApplications,
  kafkaJsPrograms,
  kafkaJsTracers,
} from './ecosystem/kafkajs/kafkajs-programs.ts'
import { kafkaJsSpecs } from './ecosystem/kafkajs/kafkajs-specs.ts'
import { kcatSuite } from './ecosystem/other-clients/kcat.ts'
import { saslCluster } from './conformance/authentication/sasl-cluster.ts'
import { saslFrames } from './conformance/authentication/sasl-frames.ts'
import { consoleServerSuites } from './e2e/console-server/index.ts'
import { prometheus } from './ecosystem/observability/prometheus.ts'
import { clientTelemetry } from './ecosystem/observability/client-telemetry.ts'
import { streamsCustomAssignor } from './conformance/streams/custom-assignor.ts'
import { traces } from './ecosystem/observability/traces.ts'
import { saslStorm } from './conformance/authentication/sasl-storm.ts'
import { saslClients } from './conformance/authentication/sasl-clients.ts'
import { mirrorSuites } from './ecosystem/mirror/index.ts'
import { nestSuites } from './ecosystem/nestjs/index.ts'
import { mixedClusterSuites } from './conformance/mixed-cluster.ts'
import { mixedGroups } from './conformance/groups/mixed-groups.ts'
import { pipelineSuites } from './ecosystem/pipelines/index.ts'
import { platformSuites } from './e2e/platform/index.ts'
import { productionSuites } from './e2e/production/index.ts'
import { arm64, wine } from './e2e/systems/emulated.ts'
import { platformatic } from './ecosystem/other-clients/platformatic.ts'
import { realInput } from './conformance/storage/real-input.ts'
import { mixedValidation } from './conformance/registry/mixed-validation.ts'
import { registryGuide } from './conformance/registry/registry-guide.ts'
import { registryRecorded } from './conformance/registry/registry-recorded.ts'
import { ksqlRestCases } from './conformance/streaming-sql/rest-cases.ts'
import { sqlKills } from './conformance/streaming-sql/sql-kills.ts'
import { randomJobs, randomJobsShort } from './e2e/random-jobs/suite.ts'
import { registryKills } from './conformance/registry/registry-kills.ts'
import { selfHealingSuites } from './chaos/self-healing.ts'
import { registryPython } from './conformance/registry/registry-python.ts'
import { registrySecurity } from './conformance/registry/registry-security.ts'
import { rollingRestart } from './chaos/rolling-restart.ts'
import { upgrade } from './chaos/upgrade/suite.ts'
import { blockedLoop } from './e2e/blocked-loop/suite.ts'
import { runtimes } from './ecosystem/client/runtimes.ts'
import { avroCompatibility } from './conformance/schema-formats/avro-compatibility.ts'
import { protoc } from './conformance/schema-formats/protoc.ts'
import { caGuideSuites } from './conformance/access/ca-guide.ts'
import { securityGuideSuites } from './conformance/access/security-guide.ts'
import { ksqlCases, ksqlTutorials } from './conformance/streaming-sql/suites.ts'
import { fieldEncryption } from './conformance/encryption/field-encryption.ts'
import { avroValues } from './conformance/serializers/avro-values.ts'
import { dataContracts } from './conformance/contracts/contracts.ts'
import { serializers } from './conformance/serializers/serializers.ts'
import { validators } from './conformance/serializers/validators.ts'
import { failingJobs } from './chaos/share/failing-jobs.ts'
import { shareSuites } from './chaos/share/share-kills.ts'
import { storageTool } from './conformance/java-tools/storage-tool.ts'
import { streamsRunningGuide } from './conformance/streams/guide.ts'
import { streamsKills } from './conformance/streams/kills.ts'
import { streamsMixedGroup } from './conformance/streams/mixed-group.ts'
import { streamsEos } from './conformance/streams/streams-eos.ts'
import { streamsLargeStore } from './conformance/streams/streams-large-store.ts'
import { streamsMigration } from './conformance/streams/streams-migration.ts'
import { streamsQueries } from './conformance/streams/streams-queries.ts'
import { oldBrokerSuites } from './ecosystem/old-brokers/index.ts'
import { tieredSuites } from './conformance/tiered/index.ts'
import { tls } from './conformance/access/tls.ts'
import { transactionClients } from './conformance/transactions/transaction-clients.ts'
import { transactionFrames } from './conformance/transactions/transaction-frames.ts'
import { transactions } from './conformance/transactions/transactions.ts'
import { kafkaPython, librdkafka } from './ecosystem/other-clients/python-clients.ts'

import { toolSuites } from './conformance/tool-lines/index.ts'
import { protocolSuites } from './conformance/protocol/protocol.ts'

export const suites: readonly Suite[] = [
  javaAdmin,
  javaRecords,
  javaGroups,
  javaConsumerGroups,
  kcatSuite,
  librdkafka,
  kafkaPython,
  franzGo,
  kafkaJs,
  kafkaJsPrograms,
  kafkaJsApplications,
  kafkaJsTracers,
  kafkaJsInstallation,
  kafkaJsSpecs,
  platformatic,
  client,
  runtimes,
  blockedLoop,
  clientGroups,
  clientTrouble,
  clientLeaders,
  clientPartitioners,
  clientSoak,
  toolchains,
  ...oldBrokerSuites,
  ...mixedClusterSuites,
  rollingRestart,
  upgrade,
  chaosSmoke,
  chaos,
  chaosDescriptors,
  clusterSoak,
  ...incidentSuites,
  ...librdkafkaTests,
  librdkafkaSecuredTests,
  saramaTests,
  franzGoTests,
  kafkaGoTests,
  ...pipelineSuites,
  ...frameworkSuites,
  ...testKitSuites,
  mixedGroups,
  ...protocolSuites,
  permissions,
  securityRecorded,
  mixedAccess,
  mixedValidation,
  quotaRates,
  groupFrames,
  consumerGroupFrames,
  streamsGroupFrames,
  streamsCustomAssignor,
  streamsRecorded,
  dataRecorded,
  streamsScenarios,
  streamsEvolution,
  consumerGroupHandover,
  coordinatorFrames,
  coordinatorHandover,
  transactionFrames,
  transactions,
  transactionClients,
  copier,
  ...connectWorkerSuites,
  streamsEos,
  streamsMigration,
  streamsQueries,
  streamsLargeStore,
  ...streamsKills,
  streamsMixedGroup,
  streamsRunningGuide,
  frames,
  tls,
  saslFrames,
  saslClients,
  saslCluster,
  saslStorm,
  ...consoleServerSuites,
  prometheus,
  traces,
  clientTelemetry,
  files,
  compaction,
  compactionLarge,
  compactionCoordinators,
  crash,
  crashDirectories,
  ...ledgerSuites,
  ...selfHealingSuites,
  ...backupSuites,
  fuzz,
  storageTool,
  asCode,
  balance,
  realInput,
  ...consolePageSuites,
  ...mirrorSuites,
  ...nestSuites,
  ...connectorSuites,
  ...analyticsSuites,
  sqlClients,
  streamingSqlGuide,
  serializers,
  dataContracts,
  validators,
  fieldEncryption,
  avroValues,
  connectData,
  javaValues,
  connectRegistry,
  ...jdbcServers,
  jdbcSilence,
  jdbcDebezium,
  jdbcGuide,
  registryRecorded,
  registryKills,
  sqlKills,
  randomJobs,
  randomJobsShort,
  avroCompatibility,
  ksqlCases,
  ksqlRestCases,
  ksqlTutorials,
  protoc,
  registryGuide,
  registrySecurity,
  registryPython,
  ...shareSuites,
  failingJobs,
  ...tieredSuites,
  ...platformSuites,
  ...productionSuites,
  wine,
  arm64,
  ...exampleSuites,
  ...gatewaySuites,
  values,
  apacheTests,
  ...cdcSuites,
  tutorial,
  ...clusterGuideSuites,
  machinesGuide,
  ...securityGuideSuites,
  ...caGuideSuites,
  ...toolSuites,
]
