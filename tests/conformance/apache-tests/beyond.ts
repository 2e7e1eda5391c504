/**
 * Why a test fails on Samsa. The glue itself skips tests that configure a Java class for a broker
 * or call its objects.
 */
const reasons: Readonly<Record<string, string>> = {
  "it blocks the thread of a controller's event queue, and Samsa has no such queue":
    'KRaftClusterTest.testTimedOutHeartbeats',
  'it counts the threads of a pool in its own JVM': `
    KRaftClusterTest.testStartupWithNonDefaultKControllerDynamicConfiguration
    DynamicBrokerReconfigurationTest.testThreadPoolResize DynamicBrokerReconfigurationTest.testLogCleanerConfig
  `,
  'it counts acceptor objects; packages/server/broker/test/dynamic-listeners.test.ts adds and removes listeners': `
    DynamicBrokerReconfigurationTest.testReconfigureRemovedListener
  `,
  'at its end it reads the limit of connections from a private field': `
    BootstrapControllersIntegrationTest.testIncrementalAlterConfigs BootstrapControllersIntegrationTest.testIncrementalAlterConfigsByControllers
    BootstrapControllersIntegrationTest.testIncrementalAlterConfigsBySingleControllerWithDynamicQuorum
    BootstrapControllersIntegrationTest.testIncrementalAlterConfigsByAllControllersWithDynamicQuorum
  `,
  'it sets a property of its own JVM while the brokers run':
    'AlterConfigsIntegrationTest.testAlterConfigsRespectsConfigProviderAllowlist',
  'it blocks the updates of its own Java authorizer with a semaphore': `
    SslAdminIntegrationTest.testAsynchronousAuthorizerAclUpdatesDontBlockRequestThreads
    SslAdminIntegrationTest.testAclUpdatesUsingAsynchronousAuthorizer SslAdminIntegrationTest.testAclUpdatesUsingSynchronousAuthorizer
    SslAdminIntegrationTest.testSynchronousAuthorizerAclUpdatesBlockRequestThreads
  `,
  'its brokers start with a Java class as an assignor; streams-custom-assignor selects one that is a module': `
    StreamsGroupHeartbeatRequestTest.testAlterStreamsAssignorNameGroupConfigWithCustomAssignor
    ConsumerIntegrationTest.testRackAwareAssignment ShareConsumerRackAwareTest.testShareConsumerWithRackAwareAssignor
  `,
  'it loads a Java class as a metrics reporter into running brokers':
    'DynamicBrokerReconfigurationTest.testMetricsReporterUpdate',
  'it loads Java classes as a config provider and a reporter; Samsa also resolves only secrets in dynamic values (docs/operate/authorization.md)': `
    DynamicBrokerReconfigurationTest.testUpdatesUsingConfigProvider
  `,
  'it sets the levels of the loggers of its own class, which no node has':
    'KRaftClusterTest.testSetLog4jConfigurations',
  'a race in the test itself: it creates a topic and then waits for its absence, so it passes only if the creation is slow': `
    ProducerFailureHandlingTest.testCannotSendToInternalTopic
  `,
}

/**
 * It is not run: it tests only Java's client, by a connection to an address outside the machine.
 */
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
export const expectedFailure = (test: string): string | undefined => byTest.get(test)
