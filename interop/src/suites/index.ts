import type { Suite } from '../harness/suite.ts'
import { mixedAccess } from './access/mixed-access.ts'
import { permissions } from './access/permissions.ts'
import { quotaRates } from './access/quota-rates.ts'
import { securityJudge } from './access/security-judge.ts'
import { asCode } from './as-code.ts'
import { balance } from './balance.ts'
import { backupSuites } from './backup.ts'
import { compaction } from './compaction.ts'
import { compactionCoordinators } from './compaction-coordinators.ts'
import { compactionLarge } from './compaction-large.ts'
import { analyticsSuites } from './analytics/index.ts'
import { apacheTests } from './apache-tests.ts'
import { consolePageSuites } from './console-page/index.ts'
import { cdcSuites } from './cdc/index.ts'
import { chaos, chaosSmoke } from './chaos.ts'
import { client } from './client.ts'
import { clientGroups } from './client-groups.ts'
import { clientLeaders } from './client-leaders.ts'
import { clientSoak } from './client-soak.ts'
import { franzGoTests } from './client-tests/franz-go.ts'
import { kafkaGoTests } from './client-tests/kafka-go.ts'
import { librdkafkaTests } from './client-tests/librdkafka.ts'
import { librdkafkaSecuredTests } from './client-tests/librdkafka-secured.ts'
import { saramaTests } from './client-tests/sarama.ts'
import { clientTrouble } from './client-trouble.ts'
import { clusterGuideSuites } from './cluster-guide.ts'
import { connectorSuites } from './connectors/index.ts'
import { connectWorkerSuites } from './connect-worker/index.ts'
import { copier } from './copier.ts'
import { crash } from './crash.ts'
import { exampleSuites } from './examples.ts'
import { files } from './files.ts'
import { frames } from './frames.ts'
import { frameworkSuites } from './frameworks.ts'
import { franzGo } from './franz-go.ts'
import { fuzz } from './fuzz.ts'
import { consumerGroupHandover } from './consumer-group-handover.ts'
import { streamsJudge, streamsScenarios } from './streams-scenarios.ts'
import { streamsGroupFrames } from './streams-group-frames.ts'
import { consumerGroupFrames } from './consumer-group-frames.ts'
import { coordinatorFrames } from './coordinator-frames.ts'
import { coordinatorHandover } from './coordinator-handover.ts'
import { gatewaySuites } from './gateway/index.ts'
import { groupFrames } from './group-frames.ts'
import { javaAdmin } from './java-admin.ts'
import { javaConfigs } from './java-configs.ts'
import { javaConsumerGroups } from './java-consumer-groups.ts'
import { javaGroups } from './java-groups.ts'
import { javaRecords } from './java-records.ts'
import { javaTopics } from './java-topics.ts'
import { connectData } from './connect-data/answers.ts'
import { connectRegistry } from './connect-data/registry.ts'
import { jdbcDebezium } from './jdbc/debezium.ts'
import { jdbcGuide } from './jdbc/guide.ts'
import { jdbcServers } from './jdbc/servers.ts'
import { kafkaJs } from './kafkajs.ts'
import { kafkaJsPrograms } from './kafkajs-programs.ts'
import { kafkaJsSpecs } from './kafkajs-specs.ts'
import { kcatSuite } from './kcat.ts'
import { loginCluster } from './login-cluster.ts'
import { loginFrames } from './login-frames.ts'
import { consoleServerSuites } from './console-server/index.ts'
import { prometheus } from './observability/prometheus.ts'
import { clientTelemetry } from './observability/client-telemetry.ts'
import { streamsCustomAssignor } from './streams-running/custom-assignor.ts'
import { traces } from './observability/traces.ts'
import { loginStorm } from './login-storm.ts'
import { logins } from './logins.ts'
import { mirrorSuites } from './mirror/index.ts'
import { nestSuites } from './nestjs/index.ts'
import { mixedClusterSuites } from './mixed-cluster.ts'
import { mixedGroups } from './mixed-groups.ts'
import { pipelineSuites } from './pipelines/index.ts'
import { platformSuites } from './platform/index.ts'
import { productionSuites } from './production/index.ts'
import { platformatic } from './platformatic.ts'
import { realInput } from './real-input.ts'
import { mixedValidation } from './registry/mixed-validation.ts'
import { registryGuide } from './registry/registry-guide.ts'
import { registryJudge } from './registry/registry-judge.ts'
import { registryKills } from './registry/registry-kills.ts'
import { selfHealingSuites } from './self-healing.ts'
import { registryPython } from './registry/registry-python.ts'
import { registrySecurity } from './registry/registry-security.ts'
import { rollingRestart } from './rolling-restart.ts'
import { runtimes } from './runtimes.ts'
import { avroCompatibility } from './schema-formats/avro-compatibility.ts'
import { protoc } from './schema-formats/protoc.ts'
import { securityGuideSuites } from './security-guide.ts'
import { avroValues } from './serializers/avro-values.ts'
import { serializers } from './serializers/serializers.ts'
import { shareSuites } from './share/share-kills.ts'
import { storageTool } from './storage-tool.ts'
import { streamsRunningGuide } from './streams-running/guide.ts'
import { streamsKills } from './streams-running/kills.ts'
import { streamsMixedGroup } from './streams-running/mixed-group.ts'
import { streamsEos } from './streams-eos.ts'
import { streamsLargeStore } from './streams-large-store.ts'
import { streamsMigration } from './streams-migration.ts'
import { streamsQueries } from './streams-queries.ts'
import { tieredSuites } from './tiered/index.ts'
import { tls } from './tls.ts'
import { transactionClients } from './transaction-clients.ts'
import { transactionFrames } from './transaction-frames.ts'
import { transactions } from './transactions.ts'
import { kafkaPython, librdkafka } from './python-clients.ts'

import { toolSuites } from './tools.ts'
import { protocolSuites } from './protocol.ts'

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
