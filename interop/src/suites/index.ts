import type { Suite } from '../harness/suite.ts'
import { mixedAccess } from './access/mixed-access.ts'
import { permissions } from './access/permissions.ts'
import { quotaRates } from './access/quota-rates.ts'
import { securityJudge } from './access/security-judge.ts'
import { asCode } from './as-code.ts'
import { balance } from './cluster/balance.ts'
import { backupSuites } from './backup.ts'
import { compaction } from './storage/compaction.ts'
import { compactionCoordinators } from './storage/compaction-coordinators.ts'
import { compactionLarge } from './storage/compaction-large.ts'
import { analyticsSuites } from './analytics/index.ts'
import { apacheTests } from './apache-tests/index.ts'
import { consolePageSuites } from './console-page/index.ts'
import { cdcSuites } from './cdc/index.ts'
import { chaos, chaosSmoke } from './chaos/index.ts'
import { client } from './client/client.ts'
import { clientGroups } from './client/client-groups.ts'
import { clientLeaders } from './client/client-leaders.ts'
import { clientSoak } from './client/client-soak.ts'
import { franzGoTests } from './client-tests/franz-go.ts'
import { kafkaGoTests } from './client-tests/kafka-go.ts'
import { librdkafkaTests } from './client-tests/librdkafka.ts'
import { librdkafkaSecuredTests } from './client-tests/librdkafka-secured.ts'
import { saramaTests } from './client-tests/sarama.ts'
import { clientTrouble } from './client/client-trouble.ts'
import { clusterGuideSuites } from './cluster/cluster-guide.ts'
import { connectorSuites } from './connectors/index.ts'
import { connectWorkerSuites } from './connect-worker/index.ts'
import { copier } from './transactions/copier.ts'
import { crash } from './storage/crash.ts'
import { exampleSuites } from './examples.ts'
import { files } from './storage/files.ts'
import { frames } from './protocol/frames.ts'
import { frameworkSuites } from './frameworks.ts'
import { franzGo } from './other-clients/franz-go.ts'
import { fuzz } from './protocol/fuzz.ts'
import { consumerGroupHandover } from './groups/consumer-group-handover.ts'
import { streamsJudge, streamsScenarios } from './streams/streams-scenarios.ts'
import { streamsGroupFrames } from './groups/streams-group-frames.ts'
import { consumerGroupFrames } from './groups/consumer-group-frames.ts'
import { coordinatorFrames } from './transactions/coordinator-frames.ts'
import { coordinatorHandover } from './transactions/coordinator-handover.ts'
import { gatewaySuites } from './gateway/index.ts'
import { groupFrames } from './groups/group-frames.ts'
import { javaAdmin } from './java-tools/java-admin.ts'
import { javaConfigs } from './java-tools/java-configs.ts'
import { javaConsumerGroups } from './java-tools/java-consumer-groups.ts'
import { javaGroups } from './java-tools/java-groups.ts'
import { javaRecords } from './java-tools/java-records.ts'
import { javaTopics } from './java-tools/java-topics.ts'
import { connectData } from './connect-data/answers.ts'
import { connectRegistry } from './connect-data/registry.ts'
import { jdbcDebezium } from './jdbc/debezium.ts'
import { jdbcGuide } from './jdbc/guide.ts'
import { jdbcServers } from './jdbc/servers.ts'
import { kafkaJs } from './kafkajs/kafkajs.ts'
import { kafkaJsPrograms } from './kafkajs/kafkajs-programs.ts'
import { kafkaJsSpecs } from './kafkajs/kafkajs-specs.ts'
import { kcatSuite } from './other-clients/kcat.ts'
import { loginCluster } from './logins/login-cluster.ts'
import { loginFrames } from './logins/login-frames.ts'
import { consoleServerSuites } from './console-server/index.ts'
import { prometheus } from './observability/prometheus.ts'
import { clientTelemetry } from './observability/client-telemetry.ts'
import { streamsCustomAssignor } from './streams/custom-assignor.ts'
import { traces } from './observability/traces.ts'
import { loginStorm } from './logins/login-storm.ts'
import { logins } from './logins/logins.ts'
import { mirrorSuites } from './mirror/index.ts'
import { nestSuites } from './nestjs/index.ts'
import { mixedClusterSuites } from './cluster/mixed-cluster.ts'
import { mixedGroups } from './groups/mixed-groups.ts'
import { pipelineSuites } from './pipelines/index.ts'
import { platformSuites } from './platform/index.ts'
import { productionSuites } from './production/index.ts'
import { platformatic } from './other-clients/platformatic.ts'
import { realInput } from './storage/real-input.ts'
import { mixedValidation } from './registry/mixed-validation.ts'
import { registryGuide } from './registry/registry-guide.ts'
import { registryJudge } from './registry/registry-judge.ts'
import { registryKills } from './registry/registry-kills.ts'
import { selfHealingSuites } from './storage/self-healing.ts'
import { registryPython } from './registry/registry-python.ts'
import { registrySecurity } from './registry/registry-security.ts'
import { rollingRestart } from './cluster/rolling-restart.ts'
import { runtimes } from './client/runtimes.ts'
import { avroCompatibility } from './schema-formats/avro-compatibility.ts'
import { protoc } from './schema-formats/protoc.ts'
import { securityGuideSuites } from './access/security-guide.ts'
import { avroValues } from './serializers/avro-values.ts'
import { serializers } from './serializers/serializers.ts'
import { shareSuites } from './share/share-kills.ts'
import { storageTool } from './java-tools/storage-tool.ts'
import { streamsRunningGuide } from './streams/guide.ts'
import { streamsKills } from './streams/kills.ts'
import { streamsMixedGroup } from './streams/mixed-group.ts'
import { streamsEos } from './streams/streams-eos.ts'
import { streamsLargeStore } from './streams/streams-large-store.ts'
import { streamsMigration } from './streams/streams-migration.ts'
import { streamsQueries } from './streams/streams-queries.ts'
import { tieredSuites } from './tiered/index.ts'
import { tls } from './access/tls.ts'
import { transactionClients } from './transactions/transaction-clients.ts'
import { transactionFrames } from './transactions/transaction-frames.ts'
import { transactions } from './transactions/transactions.ts'
import { kafkaPython, librdkafka } from './other-clients/python-clients.ts'

import { toolSuites } from './tool-lines/index.ts'
import { protocolSuites } from './protocol/protocol.ts'

export const suites: readonly Suite[] = [
  javaTopics,
  javaConfigs,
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
  kafkaJsSpecs,
  platformatic,
  client,
  runtimes,
  clientGroups,
  clientTrouble,
  clientLeaders,
  clientSoak,
  ...mixedClusterSuites,
  rollingRestart,
  chaosSmoke,
  chaos,
  ...librdkafkaTests,
  librdkafkaSecuredTests,
  saramaTests,
  franzGoTests,
  kafkaGoTests,
  ...pipelineSuites,
  ...frameworkSuites,
  mixedGroups,
  ...protocolSuites,
  permissions,
  securityJudge,
  mixedAccess,
  mixedValidation,
  quotaRates,
  groupFrames,
  consumerGroupFrames,
  streamsGroupFrames,
  streamsCustomAssignor,
  streamsJudge,
  streamsScenarios,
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
  loginFrames,
  logins,
  loginCluster,
  loginStorm,
  ...consoleServerSuites,
  prometheus,
  traces,
  clientTelemetry,
  files,
  compaction,
  compactionLarge,
  compactionCoordinators,
  crash,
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
  serializers,
  avroValues,
  connectData,
  connectRegistry,
  ...jdbcServers,
  jdbcDebezium,
  jdbcGuide,
  registryJudge,
  registryKills,
  avroCompatibility,
  protoc,
  registryGuide,
  registrySecurity,
  registryPython,
  ...shareSuites,
  ...tieredSuites,
  ...platformSuites,
  ...productionSuites,
  ...exampleSuites,
  ...gatewaySuites,
  apacheTests,
  ...cdcSuites,
  ...clusterGuideSuites,
  ...securityGuideSuites,
  ...toolSuites,
]
