/** Why a test, or a whole class, fails on Samsa: by `Class.method` or `Class`. The glue itself skips tests that load Java classes into a broker or call its objects. */
const reasons: Readonly<Record<string, string>> = {
  'it pauses or counts the threads or acceptors of a server': `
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
  'it sets the level of a logger that only the JVM of the test has': `
    KRaftClusterTest.testSetLog4jConfigurations ConfigCommandIntegrationTest.testBrokerLoggerConfigUpdate
  `,
  'a race in the test itself: it creates a topic and then waits for its absence, so it passes only if the creation is slow': `
    ProducerFailureHandlingTest.testCannotSendToInternalTopic
  `,
}

/** It is not run: it tests only Java's client, by a connection to an address outside the machine. */
export const NOT_RUN = 'testAdminClientHandlingBadIPWithoutTimeout'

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
