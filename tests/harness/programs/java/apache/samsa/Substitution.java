package samsa;

import static net.bytebuddy.matcher.ElementMatchers.isConstructor;
import static net.bytebuddy.matcher.ElementMatchers.isMethod;
import static net.bytebuddy.matcher.ElementMatchers.isPublic;
import static net.bytebuddy.matcher.ElementMatchers.isStatic;
import static net.bytebuddy.matcher.ElementMatchers.nameMatches;
import static net.bytebuddy.matcher.ElementMatchers.nameStartsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static net.bytebuddy.matcher.ElementMatchers.not;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.KeyPair;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import net.bytebuddy.agent.ByteBuddyAgent;
import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.implementation.bytecode.assign.Assigner;
import org.apache.kafka.clients.admin.AlterConfigsResult;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Runs a node of Samsa for each broker and controller of a test. Apache's harnesses still choose the configurations and format the
 * directories. Only the methods of the servers that they create are replaced.
 */
public final class Substitution implements LauncherSessionListener {
    /** Methods that only return what a server was constructed with. */
    private static final String UNCHANGED = "clusterId|bootstrapMetadata|sharedServer|time|socketServerFirstBoundPortFuture|log(ger|Ident).*|.*\\$.*";

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        new AgentBuilder.Default()
            .type(namedOneOf("kafka.server.BrokerServer", "kafka.server.ControllerServer")).transform((builder, type, loader, module, domain) -> builder
                .visit(Advice.to(Constructed.class).on(isConstructor()))
                .visit(Advice.to(Replaced.class).on(isMethod().and(isPublic()).and(not(isStatic())).and(not(nameMatches(UNCHANGED))))))
            .type(named("kafka.server.SharedServer")).transform((builder, type, loader, module, domain) ->
                builder.visit(Advice.to(Replaced.class).on(namedOneOf("loader", "raftManager", "controllerServerMetrics", "snapshotEmitter"))))
            .type(named("org.apache.kafka.common.test.KafkaClusterTestKit")).transform((builder, type, loader, module, domain) ->
                builder.visit(Advice.to(Closing.class).on(named("close"))))
            .type(nameStartsWith("org.apache.kafka.server.ServerSocketFactory$")).transform((builder, type, loader, module, domain) ->
                builder.visit(Advice.to(OnLoopback.class).on(named("openServerSocket"))))
            .type(named("org.apache.kafka.test.TestSslUtils")).transform((builder, type, loader, module, domain) ->
                builder.visit(Advice.to(ReusedKeys.class).on(named("generateKeyPair"))))
            .type(named("kafka.utils.TestUtils$")).transform((builder, type, loader, module, domain) ->
                builder.visit(Advice.to(Awaited.class).on(named("incrementalAlterConfigs"))))
            .type(nameStartsWith("org.apache.kafka.clients.consumer.ShareConsumer")).transform((builder, type, loader, module, domain) -> builder
                .visit(Advice.to(DeadLetterMeter.class).on(named("dlqMeterCount")))
                .visit(Advice.to(RenewalMeter.class).on(named("verifyYammerMetricCount"))))
            .installOn(ByteBuddyAgent.install());
    }

    public static final class Constructed {
        @Advice.OnMethodExit
        public static void exit(@Advice.This Object server) throws Exception {
            Servers.add(server);
        }
    }

    public static final class Replaced {
        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        public static boolean enter(@Advice.This Object server) {
            return Servers.isReplaced(server);
        }

        @Advice.OnMethodExit
        public static void exit(@Advice.Enter boolean isReplaced, @Advice.This Object server, @Advice.Origin Method method,
                @Advice.AllArguments Object[] arguments,
                @Advice.Return(readOnly = false, typing = Assigner.Typing.DYNAMIC) Object result) throws Exception {
            if (isReplaced) result = Servers.answer(server, method, arguments);
        }
    }

    public static final class Closing {
        @Advice.OnMethodEnter
        public static void enter(@Advice.FieldValue("brokers") Map<?, ?> brokers, @Advice.FieldValue("controllers") Map<?, ?> controllers) {
            Servers.kill(brokers.values());
            Servers.kill(controllers.values());
        }
    }

    public static final class ReusedKeys {
        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        public static KeyPair enter(@Advice.Argument(0) String algorithm) throws Exception {
            return algorithm.equals("RSA") ? KeyPairs.next() : null;
        }

        @Advice.OnMethodExit
        public static void exit(@Advice.Enter KeyPair reused, @Advice.Return(readOnly = false) KeyPair result) {
            if (reused != null) result = reused;
        }
    }

    /** A test stops its brokers without waiting for this change, and expects it after their restart. */
    public static final class Awaited {
        @Advice.OnMethodExit(suppress = ExecutionException.class)
        public static void exit(@Advice.Return AlterConfigsResult result) throws Exception {
            result.all().get();
        }
    }

    /** These tests read the meters of share groups from the registry of their own JVM. */
    public static final class DeadLetterMeter {
        @Advice.OnMethodEnter
        public static void enter(@Advice.Argument(0) String name, @Advice.Argument(1) String group) {
            ShareMeters.mirror(name, "group", group);
        }
    }

    public static final class RenewalMeter {
        @Advice.OnMethodEnter
        public static void enter() {
            ShareMeters.mirror("RecordAcknowledgementsPerSec", "ackType", "Renew");
        }
    }

    /** The test kit reserves ports on all interfaces. */
    public static final class OnLoopback {
        @Advice.OnMethodEnter
        public static void enter(@Advice.Argument(value = 1, readOnly = false) InetSocketAddress address) {
            address = new InetSocketAddress(InetAddress.getLoopbackAddress(), address.getPort() == 0 ? Ports.free() : address.getPort());
        }
    }
}
