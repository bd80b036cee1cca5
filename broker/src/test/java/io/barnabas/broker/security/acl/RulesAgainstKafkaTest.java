package io.barnabas.broker.security.acl;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

import com.sun.management.ThreadMXBean;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclRules;
import io.barnabas.protocol.acl.ClientHost;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Compares {@link AclRules} with Kafka's StandardAuthorizer while ACLs come and go. {@code -Dacl.seeds=N} runs more. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RulesAgainstKafkaTest {
    private static final String LETTERS = "aaab*. !#$\0\ud83d\ude00\uffff";
    private static final List<String> PRINCIPALS =
            List.of("User:a", "User:ab", "User:a:b", "User:", "Group:a", "Group:*", "User:root");
    private static final List<String> ADDRESSES =
            List.of("10.0.0.1", "10.0.0.10", "10.0.1.1", "127.0.0.1", "::1", "2001:db8::1");
    private static final List<String> HOSTS = List.of(
            "10.0.0.1",
            "10.0.0.0/24",
            "10.0.0.9/29",
            "10.0.0.1/32",
            "10.0.0.1/33",
            "0.0.0.0/0",
            "010.0.0.1",
            "10.0.0.256/8",
            "localhost",
            "::1",
            "0:0:0:0:0:0:0:1",
            "::1/128",
            "2001:db8::/32",
            "::/0",
            "::ffff:10.0.0.0/104",
            "/",
            "");
    private static final List<ResourceType> TYPES = List.of(ResourceType.TOPIC, ResourceType.TOPIC, ResourceType.USER);
    private static final List<AclOperation> OPERATIONS =
            List.of(AclOperation.values()).subList(3, AclOperation.values().length);
    private static final byte WRITE = AclOperation.WRITE.code();
    private static final byte TOPIC = ResourceType.TOPIC.code();

    @Test
    @Tag("slow")
    void decisionsAreKafkas() throws IOException {
        int[] outcomes = new int[2];
        for (int seed = 0; seed < Integer.getInteger("acl.seeds", 30); seed++) {
            try (var metrics = new Metrics();
                    var kafka = new StandardAuthorizer()) {
                kafka.configure(Map.of("super.users", "User:root", "allow.everyone.if.no.acl.found", seed % 2 == 0));
                kafka.withPluginMetrics(new PluginMetricsImpl(metrics, Map.of()));
                kafka.completeInitialLoad();
                compare(seed, kafka, outcomes);
            }
        }
        assertTrue(outcomes[0] > outcomes[1] / 5 && outcomes[1] > outcomes[0] / 5, "both outcomes are common");
    }

    private static void compare(int seed, StandardAuthorizer kafka, int[] outcomes) throws IOException {
        var random = new SplittableRandom(seed);
        var empty = AclRules.of(Set.of("User:root"), seed % 2 == 0);
        var rules = empty;
        var present = new LinkedHashMap<AclBinding, Uuid>();
        for (int step = 0; step < 80; step++) {
            var rule = present.isEmpty() || random.nextInt(4) > 0
                    ? rule(random)
                    : pick(random, List.copyOf(present.keySet()));
            if (present.containsKey(rule)) {
                kafka.removeAcl(present.remove(rule));
                rules = rules.changed(List.of(rule), List.of());
            } else {
                present.put(rule, new Uuid(seed, step));
                kafka.addAcl(present.get(rule), ofKafka(rule));
                rules = rules.with(List.of(rule));
            }
            var fresh = empty.with(present.keySet());
            for (int question = 0; question < 10; question++) {
                var principal = pick(random, PRINCIPALS);
                var address = InetAddress.getByName(pick(random, ADDRESSES));
                var operation = operation(random);
                var type = pick(random, TYPES);
                var name = name(random, 0, 4);
                var client = client(principal, address);
                var host = new ClientHost(address);
                var about = List.of(seed, step, principal, address, operation, type, name, present.keySet());
                var resource = new ResourcePattern(type, safeForKafka(name), PatternType.LITERAL);
                boolean allowed = kafka.authorize(client, List.of(new Action(operation, resource, 1, false, false)))
                                .get(0)
                        == AuthorizationResult.ALLOWED;
                outcomes[allowed ? 1 : 0]++;
                for (var ours : List.of(rules, fresh)) {
                    var decision = ours.decide(principal, host, operation.code(), type.code(), name);
                    assertEquals(allowed, decision.allows(), about::toString);
                    assertTrue(!(decision instanceof AclBinding) || present.containsKey(decision), about::toString);
                }
                assertEquals(
                        kafka.authorizeByResourceType(client, operation, type) == AuthorizationResult.ALLOWED,
                        rules.allowsAny(principal, host, operation.code(), type.code()),
                        about::toString);
            }
        }
    }

    private static AclBinding rule(SplittableRandom random) {
        return new AclBinding(
                pick(random, TYPES).code(),
                random.nextInt(12) == 0 ? "*" : name(random, 1, 3),
                (random.nextBoolean() ? PatternType.LITERAL : PatternType.PREFIXED).code(),
                random.nextInt(4) == 0 ? "User:*" : pick(random, PRINCIPALS),
                random.nextBoolean() ? "*" : pick(random, HOSTS),
                (random.nextInt(4) == 0 ? AclOperation.ALL : operation(random)).code(),
                (random.nextInt(4) == 0 ? AclPermissionType.DENY : AclPermissionType.ALLOW).code());
    }

    private static AclOperation operation(SplittableRandom random) {
        return pick(random, random.nextBoolean() ? OPERATIONS : List.of(AclOperation.WRITE, AclOperation.DESCRIBE));
    }

    private static String name(SplittableRandom random, int least, int most) {
        var name = new StringBuilder();
        for (int left = random.nextInt(least, most + 1); left > 0; left--) {
            name.append(LETTERS.charAt(random.nextInt(random.nextBoolean() ? 4 : LETTERS.length())));
        }
        return name.toString();
    }

    private static <T> T pick(SplittableRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /**
     * Kafka gets other letters for those up to the asterisk. Its search may not end for a name that begins with one of
     * them, and it misses the wildcard for a name that begins with an asterisk.
     */
    private static String safeForKafka(String name) {
        var safe = new StringBuilder();
        name.chars().forEach(letter -> safe.append((char) (letter <= '*' ? letter + 0x4000 : letter)));
        return safe.toString();
    }

    private static StandardAcl ofKafka(AclBinding rule) {
        return new StandardAcl(
                ResourceType.fromCode(rule.resourceType()),
                rule.resourceName().equals("*") && !rule.isPrefixed() ? "*" : safeForKafka(rule.resourceName()),
                PatternType.fromCode(rule.patternType()),
                rule.principal(),
                rule.host(),
                AclOperation.fromCode(rule.operationCode()),
                AclPermissionType.fromCode(rule.permissionType()));
    }

    private static RequestContext client(String principal, InetAddress address) {
        var parts = principal.split(":", 2);
        return new RequestContext(
                new RequestHeader(ApiKeys.METADATA, (short) 12, "", 1),
                "",
                address,
                new KafkaPrincipal(parts[0], parts[1]),
                new ListenerName("PLAINTEXT"),
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                false);
    }

    private static AclBinding mayWrite(String principal, String prefix) {
        return new AclBinding(
                TOPIC, prefix, PatternType.PREFIXED.code(), principal, "*", WRITE, AclPermissionType.ALLOW.code());
    }

    @Test
    void anAclThatWasAddedTwiceAppliesUntilBothAreRemoved() {
        var host = new ClientHost(InetAddress.getLoopbackAddress());
        var acl = List.of(mayWrite("User:a", "t"));
        var once = AclRules.of(Set.of(), false).with(acl).with(acl).changed(acl, List.of());
        assertTrue(once.decide("User:a", host, WRITE, TOPIC, "t").allows());
        assertFalse(once.changed(acl, List.of())
                .decide("User:a", host, WRITE, TOPIC, "t")
                .allows());
    }

    @Test
    void aDecisionAllocatesNothing() {
        var acls = new ArrayList<AclBinding>();
        IntStream.range(0, 10_000).forEach(i -> acls.add(mayWrite("User:" + i % 100, "topic-" + i)));
        var rules = AclRules.of(Set.of("User:root"), true).with(acls);
        var host = new ClientHost(InetAddress.getLoopbackAddress());
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        int decisions = 10_000;
        long bytes = 0;
        // The first round loads classes.
        for (int round = 0; round < 2; round++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < decisions; i++) {
                assertTrue(rules.decide("User:7", host, AclOperation.DESCRIBE.code(), TOPIC, "topic-9907")
                        .allows());
                assertFalse(
                        rules.decide("User:6", host, WRITE, TOPIC, "topic-9907").allows());
            }
            bytes = threads.getCurrentThreadAllocatedBytes() - before;
        }
        assertTrue(bytes < decisions, bytes + " bytes");
    }
}
