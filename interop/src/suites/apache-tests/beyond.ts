/** Why a test, or a whole class, fails on Samsa: by `Class.method` or `Class`. The glue itself skips tests that load Java classes into a broker or call its objects. */
const reasons: Readonly<Record<string, string>> = {
  'share and streams groups': `
    ApiVersionsRequestTest.testApiVersionsRequest ApiVersionsRequestTest.testApiVersionsRequestIncludesUnreleasedApis
    ApiVersionsRequestTest.testApiVersionsRequestValidationV0 ApiVersionsRequestTest.testApiVersionsRequestThroughControllerListener
    SaslApiVersionsRequestTest.testApiVersionsRequestWithUnsupportedVersion
    SaslApiVersionsRequestTest.testApiVersionsRequestBeforeSaslHandshakeRequest
    AuthorizerIntegrationTest.testAuthorizationWithTopicExisting AuthorizerIntegrationTest.testAuthorizationWithTopicNotExisting
    BrokerApiVersionsCommandTest GroupsCommandTest.testGroupCommand
    GroupCoordinatorIntegrationTest.testCoordinatorFailoverAfterCompactingPartitionWithUpgradedSimpleStreamsGroup
    GroupCoordinatorIntegrationTest.testCoordinatorFailoverAfterCompactingPartitionWithUpgradedStreamsGroupAndTombstoneRemoved
    GroupCoordinatorIntegrationTest.testCoordinatorFailoverAfterCompactingPartitionWithUpgradedStreamsGroup
    PlaintextAdminIntegrationTest.testDeleteStreamsGroupOffsets PlaintextAdminIntegrationTest.testListStreamsGroupOffsets
    PlaintextAdminIntegrationTest.testDescribeStreamsGroups PlaintextAdminIntegrationTest.testDescribeStreamsGroupsForStatelessTopology
    PlaintextAdminIntegrationTest.testDescribeStreamsGroupsNotReady PlaintextAdminIntegrationTest.testDeleteStreamsGroups
    PlaintextAdminIntegrationTest.testAlterStreamsGroupOffsets PlaintextAdminIntegrationTest.testAlterShareGroupOffsets
    PlaintextAdminIntegrationTest.testShareGroups PlaintextAdminIntegrationTest.testDeleteShareGroupOffsets
    PlaintextAdminIntegrationTest.testListShareGroupOffsets PlaintextAdminIntegrationTest.testListGroups
  `,
  'the inside of a broker in the same process': `
    ProduceRequestTest.testCorruptLz4ProduceRequest ClientQuotasRequestTest.testAlterIpQuotasRequest
    PlaintextAdminIntegrationTest.testCreateTopicsReturnsConfigs
    KRaftClusterTest.testSnapshotCount KRaftClusterTest.testSetLog4jConfigurations KRaftClusterTest.testTimedOutHeartbeats
    KRaftClusterTest.testStartupWithNonDefaultKControllerDynamicConfiguration
    ConfigCommandIntegrationTest.testBrokerLoggerConfigUpdate
    ConfigCommandIntegrationTest.testUpdateBrokerConfigNotAffectedByInvalidConfig
    DynamicConfigChangeTest.testDynamicGroupCoordinatorConfigChange DynamicConfigChangeTest.testDynamicShareCoordinatorConfigChange
  `,
  'it counts the properties of the broker, to which the glue adds two for the metrics': `
    PlaintextAdminIntegrationTest.testDescribeAndAlterConfigs
  `,
  'it rewrites a segment under a running broker: Samsa sends the damaged bytes, so the error comes from the consumer and has another text': `
    PlaintextAdminIntegrationTest.testDeleteRecordsAfterCorruptRecords
  `,
  'it reads the maximum of a histogram, and one throttled request in more than a thousand is above the highest quantile of the metrics': `
    ClientIdQuotaTest.testQuotaOverrideDelete UserQuotaTest.testQuotaOverrideDelete UserClientIdQuotaTest.testQuotaOverrideDelete
  `,
  'a race in the test itself: it waits for a topic to be gone that it has just asked for': `
    ProducerFailureHandlingTest.testCannotSendToInternalTopic
  `,
}

const byTest: ReadonlyMap<string, string> = new Map(
  Object.entries(reasons).flatMap(([reason, tests]) =>
    tests
      .trim()
      .split(/\s+/)
      .map((test) => [test, reason] as const),
  ),
)

/** Why a test is expected to fail; undefined if it must pass. */
export const expectedFailure = (className: string, test: string): string | undefined =>
  /^AuthorizerIntegrationTest\..*(Share|Streams)/.test(test) ? 'share and streams groups' : (byTest.get(test) ?? byTest.get(className))
