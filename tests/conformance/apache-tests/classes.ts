// Classes of Apache Kafka's own tests that speak to a broker by its protocol, from the test jars of
// its release or from its source.

const server = (names: string): string[] => names.split(/\s+/).map((name) => `kafka.server.${name}`)
const api = (names: string): string[] => names.split(/\s+/).map((name) => `kafka.api.${name}`)
const javaServer = (names: string): string[] =>
  names.split(/\s+/).map((name) => `org.apache.kafka.server.${name}`)
const clients = (names: string): string[] =>
  names.split(/\s+/).map((name) => `org.apache.kafka.clients.${name}`)
const tools = (names: string): string[] =>
  names.split(/\s+/).map((name) => `org.apache.kafka.tools.${name}`)
const storage = (names: string): string[] =>
  names.split(/\s+/).map((name) => `org.apache.kafka.tiered.storage.integration.${name}`)
const streams = (names: string): string[] =>
  names.split(/\s+/).map((name) => `org.apache.kafka.streams.integration.${name}`)

/**
 * Of tests that are made for the classic protocol first and for streams groups second: the first.
 */
const firstOf = (parameters: string, methods: string): string[] =>
  methods
    .split(/\s+/)
    .map(
      (method) =>
        `method:org.apache.kafka.streams.integration.EosIntegrationTest#${method}(${parameters.replace('String', 'java.lang.String')})[0]`,
    )

export interface TestGroup {
  readonly name: string
  readonly classes: readonly string[]
  /** Single invocations of parameterised tests, as JUnit's `--select-iteration` takes them. */
  readonly iterations?: readonly string[]
  /** Run in every mode, not only nightly. */
  readonly short?: true
}

/** Each group runs in a JVM of its own. */
export const testGroups: readonly TestGroup[] = [
  {
    name: 'group-requests',
    classes: server(
      'HeartbeatRequestTest LeaveGroupRequestTest JoinGroupRequestTest SyncGroupRequestTest OffsetCommitRequestTest OffsetDeleteRequestTest DescribeGroupsRequestTest DeleteGroupsRequestTest ListGroupsRequestTest OffsetFetchRequestTest',
    ),
  },
  {
    name: 'consumer-group-requests',
    short: true,
    classes: server(
      'ConsumerGroupDescribeRequestTest ConsumerGroupHeartbeatRequestTest TxnOffsetCommitRequestTest WriteTxnMarkersRequestTest ApiVersionsRequestTest DescribeQuorumRequestTest',
    ),
  },
  {
    name: 'share-group-requests',
    classes: server(
      'ShareGroupHeartbeatRequestTest ShareGroupDescribeRequestTest ShareFetchAcknowledgeRequestTest',
    ),
  },
  {
    name: 'share-consumers',
    classes: clients('consumer.ShareConsumerTest consumer.ShareConsumerRackAwareTest'),
  },
  {
    name: 'share-deliveries',
    classes: clients(
      'consumer.ShareConsumerDeliveryTest consumer.ShareConsumerCallbackTest consumer.ShareConsumerRenewTest consumer.ShareConsumerLagTest consumer.ShareConsumerDLQTest',
    ),
  },
  {
    name: 'streams-groups',
    classes: [
      ...server(
        'StreamsGroupHeartbeatRequestTest StreamsGroupDescribeRequestTest StreamsGroupTopologyDescriptionRequestTest StreamsGroupTopologyDescriptionNoPluginRequestTest',
      ),
      ...tools(
        'streams.ListStreamsGroupTest streams.DescribeStreamsGroupTest streams.DeleteStreamsGroupTest streams.DeleteStreamsGroupOffsetTest streams.ResetStreamsGroupOffsetTest',
      ),
    ],
  },
  {
    name: 'migration',
    classes: [
      ...server('ConsumerProtocolMigrationTest'),
      'kafka.api.GroupCoordinatorIntegrationTest',
    ],
  },
  {
    name: 'requests',
    classes: server(
      'FetchRequestTest ListOffsetsRequestTest AddPartitionsToTxnRequestServerTest AlterReplicaLogDirsRequestTest DeleteRecordsRequestTest DeleteTopicsRequestTest DescribeClusterRequestTest DescribeLogDirsRequestTest EdgeCaseRequestTest FetchRequestMaxBytesTest OffsetsForLeaderEpochRequestTest DescribeUserScramCredentialsRequestTest DeleteTopicsRequestWithDeletionDisabledTest DelegationTokenRequestsOnPlainTextTest DynamicConfigChangeTest ApiVersionsResponseIntegrationTest',
    ),
  },
  {
    name: 'transactions',
    classes: storage(
      'TransactionsTest TransactionsExpirationTest TransactionsWithMaxInFlightOneTest',
    ),
  },
  { name: 'producer-sends', classes: api('PlaintextProducerSendTest') },
  {
    name: 'producer',
    classes: clients(
      'producer.ProducerCompressionTest producer.ProducerFailureHandlingTest producer.ProducerIdExpirationTest producer.ProducerIntegrationTest producer.ProducerSendWhileDeletionTest',
    ),
  },
  { name: 'admin', classes: ['kafka.api.PlaintextAdminIntegrationTest'] },
  {
    name: 'admin-clients',
    classes: clients(
      'admin.AdminFenceProducersTest admin.AutoTopicCreationTest admin.ClientTelemetryTest admin.ConcurrentListOffsetsRequestTest admin.DeleteTopicTest admin.DescribeProducersWithBrokerIdTest admin.DynamicGroupConfigIntegrationTest admin.ListOffsetsIntegrationTest admin.StaticBrokerConfigTest MetadataVersionIntegrationTest',
    ),
  },
  {
    name: 'admin-topics',
    classes: clients(
      'CreateTopicsRequestTest admin.AddPartitionsTest admin.AdminMetadataTest admin.AlterConfigsIntegrationTest admin.DescribeAuthorizedOperationsTest admin.DescribeFeaturesTest admin.RackAwareAutoTopicCreationTest',
    ),
  },
  {
    name: 'restarts',
    classes: clients('ClientRebootstrapTest consumer.ConsumerBounceTest'),
  },
  {
    name: 'consumer',
    classes: clients(
      'consumer.PlaintextConsumerAssignTest consumer.PlaintextConsumerCallbackTest consumer.PlaintextConsumerCloseTest consumer.PlaintextConsumerCommitTest consumer.PlaintextConsumerFetchTest consumer.PlaintextConsumerPollTest consumer.PlaintextConsumerSubscriptionTest consumer.ConsumerIntegrationTest consumer.ConsumerTopicCreationTest consumer.ConsumerWithLegacyMessageFormatIntegrationTest',
    ),
  },
  { name: 'assignors', classes: api('PlaintextConsumerAssignorsTest') },
  { name: 'large-consumer-class', classes: clients('consumer.PlaintextConsumerTest') },
  {
    name: 'group-tools',
    classes: tools(
      'consumer.group.DeleteConsumerGroupsTest consumer.group.DeleteOffsetsConsumerGroupCommandIntegrationTest consumer.group.ListConsumerGroupTest consumer.group.ResetConsumerGroupOffsetTest consumer.group.DescribeConsumerGroupTest GroupsCommandTest',
    ),
  },
  { name: 'reset-tools', classes: tools('ResetIntegrationTest ConnectInternalTopicsTest') },
  {
    name: 'tools',
    classes: tools(
      'TopicCommandTest GetOffsetShellTest DeleteRecordsCommandTest LogDirsCommandTest ClusterToolTest BrokerApiVersionsCommandTest UserScramCredentialsCommandTest consumer.ConsoleConsumerTest ConfigCommandIntegrationTest FeatureCommandTest',
    ),
  },
  {
    name: 'server',
    classes: [
      'org.apache.kafka.api.EndToEndClusterIdTest',
      ...'requests.ProduceRequestTest LogOffsetTest BootstrapControllersIntegrationTest CordonedLogDirsIntegrationTest MetadataRequestTest config.DynamicConfigTest config.MinInSyncReplicasConfigTest quota.ClientQuotasRequestTest log.LogAppendTimeTest'
        .split(' ')
        .map((name) => `org.apache.kafka.server.${name}`),
    ],
  },
  {
    name: 'quorum',
    classes: [
      ...javaServer(
        'KRaftClusterTest ReconfigurableQuorumIntegrationTest BrokerRegistrationRequestTest',
      ),
      'unit.kafka.server.AllocateProducerIdsRequestTest',
    ],
  },
  {
    name: 'replication',
    classes: [
      ...javaServer(
        'EligibleLeaderReplicasIntegrationTest UncleanLeaderElectionTest ReplicaFetchTest',
      ),
      ...server(
        'FetchFromFollowerIntegrationTest ReplicationQuotasTest epoch.LeaderEpochIntegrationTest LogDirFailureTest LogRecoveryTest',
      ),
      ...api('TransactionsBounceTest'),
    ],
  },
  { name: 'tiered-storage', classes: ['org.apache.kafka.admin.RemoteTopicCrudTest'] },
  {
    name: 'cluster-tools',
    classes: tools(
      'reassign.ReassignPartitionsCommandTest LeaderElectionCommandTest MetadataQuorumCommandTest',
    ),
  },
  {
    name: 'acls',
    classes: [
      ...api('AuthorizerIntegrationTest'),
      ...tools('AclCommandTest consumer.group.ConsumerGroupCommandAuthorizationTest'),
    ],
  },
  {
    name: 'authorization-end-to-end',
    classes: api(
      'PlaintextEndToEndAuthorizationTest SslEndToEndAuthorizationTest SaslScramSslEndToEndAuthorizationTest SaslOAuthBearerSslEndToEndAuthorizationTest SaslGssapiSslEndToEndAuthorizationTest SaslPlainSslEndToEndAuthorizationTest GroupEndToEndAuthorizationTest',
    ),
  },
  {
    name: 'tls-and-sasl',
    classes: [
      ...api(
        'SslConsumerTest SslProducerSendTest SaslPlaintextConsumerTest SaslSslConsumerTest SaslMultiMechanismConsumerTest SaslClientsWithInvalidCredentialsTest SaslSslAdminIntegrationTest',
      ),
      ...server(
        'SaslApiVersionsRequestTest MultipleListenersWithDefaultJaasContextTest MultipleListenersWithAdditionalJaasContextTest',
      ),
      ...tools('consumer.group.ConsumerGroupCommandSaslAuthenticationTest'),
    ],
  },
  {
    name: 'credentials',
    classes: [
      ...server(
        'AlterUserScramCredentialsRequestTest AlterUserScramCredentialsRequestNotAuthorizedTest DescribeUserScramCredentialsRequestNotAuthorizedTest GssapiAuthenticationTest',
      ),
      ...api('SslAdminIntegrationTest'),
      'integration.kafka.api.ClientOAuthIntegrationTest',
    ],
  },
  {
    name: 'reconfiguration',
    classes: [
      ...server('DynamicBrokerReconfigurationTest'),
      'kafka.network.DynamicConnectionQuotaTest',
    ],
  },
  {
    name: 'delegation-tokens',
    classes: [
      ...server('DelegationTokenRequestsTest DelegationTokenRequestsWithDisableTokenFeatureTest'),
      ...api(
        'DelegationTokenEndToEndAuthorizationTest DelegationTokenEndToEndAuthorizationWithOwnerTest',
      ),
    ],
  },
  {
    name: 'quotas',
    classes: [
      ...api('ClientIdQuotaTest UserQuotaTest UserClientIdQuotaTest'),
      ...server('ControllerMutationQuotaTest RequestQuotaTest'),
    ],
  },
  {
    name: 'streams',
    classes: streams(
      'KStreamAggregationIntegrationTest RegexSourceIntegrationTest GlobalKTableEOSIntegrationTest StandbyTaskEOSIntegrationTest PurgeRepartitionTopicIntegrationTest',
    ),
    iterations: [
      ...firstOf(
        'String',
        'shouldBeAbleToRunWithEosEnabled shouldCommitCorrectOffsetIfInputTopicIsTransactional shouldBeAbleToRestartAfterClose shouldBeAbleToCommitToMultiplePartitions shouldBeAbleToCommitMultiplePartitionOffsets shouldBeAbleToRunWithTwoSubtopologies shouldBeAbleToRunWithTwoSubtopologiesAndMultiplePartitions shouldBeAbleToPerformMultipleTransactions',
      ),
      ...firstOf(
        'String,boolean',
        'shouldNotViolateEosIfOneTaskFails shouldNotViolateEosIfOneTaskGetsFencedUsingIsolatedAppInstances',
      ),
      ...firstOf(
        'String,boolean,boolean',
        'shouldNotViolateEosIfOneTaskFailsWithState shouldWriteLatestOffsetsToCheckpointOnShutdown',
      ),
    ],
  },
  {
    name: 'connect',
    classes: ['org.apache.kafka.connect.integration.ExactlyOnceSourceIntegrationTest'],
  },
]
