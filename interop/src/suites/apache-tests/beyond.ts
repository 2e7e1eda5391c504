/** Why a test, or a whole class, fails on Samsa: by `Class.method` or `Class`. The glue itself skips tests that load Java classes into a broker or call its objects. */
const reasons: Readonly<Record<string, string>> = {
  'it pauses or counts the threads of a server': `
    KRaftClusterTest.testTimedOutHeartbeats KRaftClusterTest.testStartupWithNonDefaultKControllerDynamicConfiguration
    SslAdminIntegrationTest.testAsynchronousAuthorizerAclUpdatesDontBlockRequestThreads
    SslAdminIntegrationTest.testAclUpdatesUsingAsynchronousAuthorizer SslAdminIntegrationTest.testAclUpdatesUsingSynchronousAuthorizer
    SslAdminIntegrationTest.testSynchronousAuthorizerAclUpdatesBlockRequestThreads
    DynamicBrokerReconfigurationTest.testThreadPoolResize DynamicBrokerReconfigurationTest.testLogCleanerConfig
    DynamicBrokerReconfigurationTest.testReconfigureRemovedListener
  `,
  'it loads Java classes into a running broker': `
    StreamsGroupHeartbeatRequestTest.testAlterStreamsAssignorNameGroupConfigWithCustomAssignor
    DynamicBrokerReconfigurationTest.testMetricsReporterUpdate DynamicBrokerReconfigurationTest.testUpdatesUsingConfigProvider
  `,
  'it expects the broker to have the Log4j loggers and levels of the test': `
    KRaftClusterTest.testSetLog4jConfigurations ConfigCommandIntegrationTest.testBrokerLoggerConfigUpdate
  `,
  'it depends on how the network of the machine treats the address 10.200.20.100': `
    PlaintextAdminIntegrationTest.testAdminClientHandlingBadIPWithoutTimeout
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
export const expectedFailure = (className: string, test: string): string | undefined => byTest.get(test) ?? byTest.get(className)
