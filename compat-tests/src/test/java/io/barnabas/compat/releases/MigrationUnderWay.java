package io.barnabas.compat.releases;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.mirror.Side;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A migration with a topic at each stage. The source is a node of the release, which starts faster than Kafka. */
final class MigrationUnderWay implements ReleasedState {
    static final String COPYING = "from-copying";
    static final String MOVED = "from-moved";

    private static final String DETACHED = "from-detached";
    /** The cut-over of these two was killed after it had set the fence. */
    private static final String FENCED = "from-fenced";

    private static final String CANCELLED = "from-fenced-too";
    private static final String LATER = "from-later";
    private static final List<String> TOPICS = List.of(COPYING, MOVED, DETACHED, FENCED, CANCELLED);
    private static final String GROUP = "of-the-source";
    private static final TopicPartition READ = new TopicPartition(COPYING, 0);
    private static final AclBinding COPIED_ACL = reads("User:of-the-source");

    /** It changes no permission, so the command lines of the release must pass without --accept. */
    private static final AclBinding OWN_ACL = new AclBinding(
            COPIED_ACL.pattern(),
            new AccessControlEntry("User:of-the-target", "*", AclOperation.READ, AclPermissionType.DENY));

    private final Side target;
    private final Side source;

    MigrationUnderWay(Side target, Build release, Path home) throws IOException {
        this.target = target;
        var settings = new HashMap<>(ReleasedStates.AUTHORIZER);
        settings.put("offsets.topic.num.partitions", "1");
        var node = new ChildBroker(Product.BARNABAS, home, settings, List.of("-XX:TieredStopAtLevel=1"));
        node.install(release.distribution());
        source = new Side(List.of(node), node.bootstrapServers(), Map.of());
    }

    String sourceServers() {
        return source.servers();
    }

    ChildBroker sourceNode() {
        return source.node(1);
    }

    /** Tells the mirror another address of its source. */
    void redirect(BuildCommands commands, String host) throws Exception {
        commands.succeed(
                "mirror start --yes --from " + host + ":" + sourceNode().port());
    }

    @Override
    public void create(BuildCommands release) throws Exception {
        source.node(1).start();
        for (var topic : TOPICS) {
            source.createTopic(topic, 1, Map.of());
            source.write(topic, 0, 10);
        }
        source.admin().createAcls(List.of(COPIED_ACL)).all().get();
        commitAtSource(3);
        release.succeed("mirror start --topics from-.* --rate 50M --yes --from " + source.servers());
        target.admin().createAcls(List.of(OWN_ACL)).all().get();
        for (var topic : TOPICS) {
            awaitCopy(topic);
        }
        release.succeed("mirror sync");
        release.succeed("mirror cut-over --fence acl --yes --topics " + MOVED);
        release.succeed("mirror detach --yes --topics " + DETACHED);
        target.write(MOVED, 0, 5);
        target.write(DETACHED, 0, 5);
        killCutOver(release);
    }

    /** The command waits for the member to leave. */
    private void killCutOver(BuildCommands release) throws Exception {
        // A release without this flag always blocks at once.
        var atOnce =
                release.output("mirror cut-over --help").contains("refused-writes") ? " --accept refused-writes" : "";
        try (var member = source.consumer(Map.of("group.id", "still-reading", "enable.auto.commit", false))) {
            member.subscribe(List.of(FENCED));
            Side.await("a member reads at the source", () -> {
                member.poll(Duration.ofMillis(50));
                return !member.assignment().isEmpty();
            });
            release.interrupt(
                    "mirror cut-over --fence acl --yes --topics " + FENCED + ".*" + atOnce,
                    out -> true,
                    () -> fencedAtSource().containsAll(List.of(FENCED, CANCELLED)));
        }
    }

    @Override
    public void assertIntact(BuildCommands commands) throws Exception {
        source.write(COPYING, 0, 5);
        awaitCopy(COPYING);
        var status = commands.succeed("mirror status");
        var states = new TreeMap<String, String>();
        for (var topic : status.path("topics")) {
            var fence = topic.path("fence").asText().equals("none") ? "" : ", fenced";
            states.put(topic.path("topic").asText(), topic.path("state").asText() + fence);
        }
        assertEquals(
                Map.of(
                        COPYING, "copying",
                        MOVED, "moved, fenced",
                        DETACHED, "detached",
                        FENCED, "copying, fenced",
                        CANCELLED, "copying, fenced"),
                states);
        assertEquals(50L << 20, status.path("rateBytes").asLong());
        assertEquals(3, target.committed(GROUP).get(READ).offset());
        assertTrue(acls(target).containsAll(List.of(COPIED_ACL, OWN_ACL)));
    }

    @Override
    public void finish(BuildCommands today) throws Exception {
        syncGoesOn(today);

        today.succeed("mirror cancel --yes --topics " + CANCELLED);
        today.succeed("mirror back --yes --topics " + MOVED);
        assertEquals(Set.of(FENCED), fencedAtSource());
        assertEquals(Map.of(0, 15L), source.ends(MOVED));

        today.succeed("mirror recopy " + MOVED + " " + DETACHED + " --yes");
        today.succeed("mirror cut-over --fence acl --yes");
        assertTrue(today.succeed("mirror verify --full").path("equal").asBoolean());
        assertTrue(today.succeed("mirror finish --yes").path("finished").asBoolean());
        for (var topic : List.of(COPYING, MOVED, DETACHED, FENCED, CANCELLED, LATER)) {
            assertEquals(source.read(topic, false), target.read(topic, false), topic);
            target.write(topic, 0, 5);
        }
        assertFalse(today.succeed("mirror status").path("exists").asBoolean(true));
    }

    /** A sync still knows which topics to add, and which ACLs it has brought. */
    private void syncGoesOn(BuildCommands today) throws Exception {
        source.admin().deleteAcls(List.of(COPIED_ACL.toFilter())).all().get();
        source.createTopic(LATER, 1, Map.of());
        source.createTopic("left-out", 1, Map.of());
        source.write(LATER, 0, 10);
        commitAtSource(8);
        today.succeed("mirror sync");
        awaitCopy(LATER);
        assertFalse(target.admin().listTopics().names().get().contains("left-out"));
        assertEquals(8, target.committed(GROUP).get(READ).offset());
        Side.await("the copied ACL is removed", () -> !acls(target).contains(COPIED_ACL));
        assertTrue(acls(target).contains(OWN_ACL));
    }

    private void commitAtSource(long offset) throws Exception {
        source.admin()
                .alterConsumerGroupOffsets(GROUP, Map.of(READ, new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    private void awaitCopy(String topic) {
        Side.await(topic + " is copied", () -> source.ends(topic).equals(target.ends(topic)));
    }

    private Set<String> fencedAtSource() throws Exception {
        return acls(source).stream()
                .filter(acl -> acl.entry().permissionType() == AclPermissionType.DENY)
                .map(acl -> acl.pattern().name())
                .collect(Collectors.toSet());
    }

    private static Set<AclBinding> acls(Side side) throws Exception {
        return Set.copyOf(
                side.admin().describeAcls(AclBindingFilter.ANY).values().get());
    }

    private static AclBinding reads(String principal) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, COPYING, PatternType.LITERAL),
                new AccessControlEntry(principal, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    @Override
    public void close() {
        source.close();
    }
}
