package io.barnabas.broker.tool.balance;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.broker.client.Addresses;
import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.MoveNotes;
import io.barnabas.broker.client.OwnConfigs;
import io.barnabas.broker.client.OwnConfigs.Setting;
import io.barnabas.broker.client.Reassignments;
import io.barnabas.broker.client.TopicAdmin;
import io.barnabas.broker.client.balance.Move;
import io.barnabas.broker.client.balance.Plan;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.broker.tool.command.Commands;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeAclsRequest;
import io.barnabas.protocol.message.DescribeAclsResponse;
import io.barnabas.storage.testing.RoomyFolder;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The commands that move replicas, on three nodes that have a throttle of their administrator. */
@Tag("slow")
class MoverIT {
    private static final MoveOptions FAST = new MoveOptions(true, false, OptionalLong.empty());
    /** The records of {@link #fill} take minutes at this rate. */
    private static final MoveOptions SLOW = new MoveOptions(true, false, OptionalLong.of(16 << 10));

    private static final String LEADER_RATE = Throttle.RATES.get(0);
    private static final String FOLLOWER_RATE = Throttle.RATES.get(1);

    private static final String CORDON = "cordoned.log.dirs";
    private static final Setting CORDON_OF_1 = Setting.ofBroker(1, CORDON);

    @TempDir(factory = RoomyFolder.class)
    static Path dir;

    private static TestCluster cluster;
    private static Client client;
    private static Admin admin;
    private static KafkaProducer<byte[], byte[]> producer;

    private Pace pace = Attempt.QUICK;
    private String topic;
    private Map<Setting, String> earlier;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.start(
                dir,
                Map.of(
                        "replica.fetch.max.bytes", "16384",
                        "auto.create.topics.enable", "false",
                        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "allow.everyone.if.no.acl.found", "true"));
        var servers = cluster.bootstrapServers();
        client = new Client(Addresses.parse(servers, 0), "test", 30_000, 30_000);
        admin = Admin.create(Map.<String, Object>of("bootstrap.servers", servers));
        producer = producer(Map.of("linger.ms", 0));
    }

    @BeforeEach
    void setTheAdministratorsThrottle() {
        new OwnConfigs(client)
                .write(Map.of(
                        Setting.ofAllBrokers(LEADER_RATE), Optional.of("777777777"),
                        Setting.ofAllBrokers(FOLLOWER_RATE), Optional.empty(),
                        Setting.ofBroker(2, FOLLOWER_RATE), Optional.of("888888888"),
                        Setting.ofBroker(3, LEADER_RATE), Optional.of("999999999")));
    }

    private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", cluster.bootstrapServers());
        return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    }

    @AfterAll
    static void stop() {
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
        client.close();
        cluster.close();
    }

    @AfterEach
    void nothingIsLeftBehind() {
        try {
            eventually(earlier, this::configs);
            assertEquals(Map.of(), new Reassignments(client).list());
            assertEquals(Optional.empty(), LeftThrottle.sentence(client));
        } finally {
            // So that one failure does not fail the other tests.
            new TopicAdmin(client).delete(topic);
            new OwnConfigs(client).write(Map.of(CORDON_OF_1, Optional.empty()));
            pace = Attempt.IMPATIENT;
            begin(FAST, Mover::cancel).assertEnd(Mover.Outcome.DONE, "");
        }
    }

    private static <T> void eventually(T expected, Supplier<T> actual) {
        await().atMost(Attempt.PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(ApiException.class)
                .untilAsserted(() -> assertEquals(expected, actual.get()));
    }

    private void create(String name, int partitions, List<Integer> replicas, String... keysAndValues) throws Exception {
        topic = name;
        Map<String, String> configs = new HashMap<>(Map.of(Throttle.LEADERS, "7:1,8:2"));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            configs.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        new TopicAdmin(client).create(name, -1, -1, Collections.nCopies(partitions, replicas), configs);
        cluster.awaitTopics(name);
        earlier = configs();
        assertEquals(3 + configs.size(), earlier.size(), earlier::toString);
    }

    /** All values that a command may change. */
    private Map<Setting, String> configs() {
        List<Setting> all = new ArrayList<>();
        for (var key : Throttle.RATES) {
            all.add(Setting.ofAllBrokers(key));
            cluster.running().keySet().forEach(id -> all.add(Setting.ofBroker(id, key)));
        }
        cluster.running().keySet().forEach(id -> all.add(Setting.ofBroker(id, CORDON)));
        List.of(MoveNotes.NOTE, MoveNotes.COMMANDS).forEach(key -> all.add(Setting.ofAllBrokers(key)));
        List.of(Throttle.LEADERS, Throttle.FOLLOWERS, Throttle.MIN_IN_SYNC)
                .forEach(key -> all.add(Setting.ofTopic(topic, key)));
        client.brokers();
        Map<Setting, String> own = new HashMap<>();
        new OwnConfigs(client).read(all).forEach((setting, value) -> {
            if (value.isOwn()) {
                own.put(setting, value.text());
            }
        });
        return own;
    }

    private void write(int partition, int records) throws Exception {
        var sent = IntStream.range(0, records)
                .mapToObj(i -> producer.send(new ProducerRecord<>(topic, partition, null, new byte[15_000])))
                .toList();
        for (var each : sent) {
            each.get(Attempt.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private void fill() throws Exception {
        write(0, 150);
    }

    private Attempt begin(MoveOptions options, Function<Mover, Mover.Outcome> action) {
        return new Attempt(cluster.bootstrapServers(), options, pace, action);
    }

    /** Gives partition 0 these replicas. */
    private Attempt move(MoveOptions options, Integer... target) {
        return move(options, Set.of(), target);
    }

    private Attempt move(MoveOptions options, Set<Integer> leaving, Integer... target) {
        var name = topic;
        var after = List.of(target);
        var job = new Job("test", leaving, layout -> {
            var moves = layout.partitions().stream()
                    .filter(p -> p.topic().equals(name)
                            && p.index() == 0
                            && !p.replicas().equals(after))
                    .map(p -> new Move(name, 0, p.replicas(), after, p.bytes(), "A test."))
                    .toList();
            return new Plan(moves, List.of(), List.of(), List.of());
        });
        return begin(options, mover -> mover.run(job));
    }

    private Attempt moveSlowly(Integer... target) {
        return move(SLOW, target).awaitOutput("0 of 1 move");
    }

    private static List<Look.Replicas> partitions(String name) {
        return List.copyOf(
                Look.partitions(client.metadata(List.of(name), false)).values());
    }

    private void assertReplicas(Integer... expected) {
        eventually(List.of(expected), () -> partitions(topic).get(0).all());
    }

    private static String command(int code, String line) {
        var out = new ByteArrayOutputStream();
        var print = new PrintStream(out, true, UTF_8);
        var words = List.of((line + " --server " + cluster.bootstrapServers()).split(" ", -1));
        int actual = Commands.run(words, new Streams(InputStream.nullInputStream(), print, print, false));
        assertEquals(code, actual, () -> out.toString(UTF_8));
        return out.toString(UTF_8);
    }

    private static void assertCommand(int code, String text, String line) {
        var output = command(code, line);
        assertTrue(output.contains(text), output);
    }

    @Test
    void balancesInPortionsAndElectsLeaders() throws Exception {
        create("uneven", 9, List.of(1, 2), Throttle.FOLLOWERS, "*");
        for (int partition = 0; partition < 9; partition++) {
            write(partition, 2);
        }
        begin(new MoveOptions(false, false, OptionalLong.empty()), mover -> mover.run(Balance.JOB))
                .assertEnd(Mover.Outcome.SHOWN, "Add --yes");
        partitions(topic).forEach(partition -> assertEquals(List.of(1, 2), partition.all()));

        var run = begin(new MoveOptions(true, true, OptionalLong.empty()), mover -> mover.run(Balance.JOB));
        run.assertEnd(Mover.Outcome.DONE, "\"outcome\":\"done\"");
        run.output().lines().forEach(line -> assertTrue(line.startsWith("{\"event\":"), line));
        eventually(Map.of(1, 6L, 2, 6L, 3, 6L), () -> partitions(topic).stream()
                .flatMap(partition -> partition.inSync().stream())
                .collect(Collectors.groupingBy(id -> id, Collectors.counting())));
        eventually(true, () -> partitions(topic).stream()
                .allMatch(partition -> partition.leader() == partition.all().get(0)));
        begin(FAST, mover -> mover.run(Balance.JOB)).assertEnd(Mover.Outcome.DONE, "No move was made.");
    }

    @Test
    void continuesAfterCtrlC() throws Exception {
        create("interrupted", 1, List.of(1));
        fill();
        var first = moveSlowly(2);
        assertEquals(Optional.empty(), LeftThrottle.sentence(client));
        first.interrupt().assertEnd(Mover.Outcome.STOPPED, "Still under way, with the throttle: 1 move.");

        eventually(true, () -> LeftThrottle.sentence(client).isPresent());
        var during = configs();
        assertEquals("16384", during.get(Setting.ofAllBrokers(FOLLOWER_RATE)));
        assertEquals("0:2", during.get(Setting.ofTopic(topic, Throttle.FOLLOWERS)));
        assertFalse(during.containsKey(Setting.ofBroker(2, FOLLOWER_RATE)));

        var second = move(FAST, 2);
        second.assertEnd(Mover.Outcome.DONE, "Continuing 1 move");
        second.assertPrinted("No other move is needed.");
        assertReplicas(2);
    }

    /** Begins to replace broker 1, the preferred leader of a partition on 1 and 2. */
    private Attempt removeSlowly() {
        return move(SLOW, Set.of(1), 3, 2).awaitOutput("0 of 1 move");
    }

    @Test
    void givesUpAnInterruptedRemovalInOneStep() throws Exception {
        create("kept", 1, List.of(1, 2));
        fill();
        removeSlowly().interrupt().assertEnd(Mover.Outcome.STOPPED, "Node 1 stays cordoned.");
        eventually("*", () -> configs().get(CORDON_OF_1));
        begin(new MoveOptions(false, false, OptionalLong.empty()), mover -> mover.run(Balance.JOB))
                .assertEnd(Mover.Outcome.SHOWN, "Broker 1 is cordoned");
        begin(new MoveOptions(false, true, OptionalLong.empty()), mover -> mover.run(Balance.JOB))
                .assertEnd(Mover.Outcome.SHOWN, "\"cordoned\":[1]");
        removeSlowly().interrupt().assertEnd(Mover.Outcome.STOPPED, "Node 1 stays cordoned.");
        begin(FAST, Mover::cancel).assertEnd(Mover.Outcome.DONE, "Node 1 is no longer cordoned.");
        assertReplicas(1, 2);
    }

    @Test
    void givesUpARemovalThatIsAtWork() throws Exception {
        create("atwork", 1, List.of(1, 2));
        fill();
        var removal = removeSlowly();
        begin(FAST, Mover::cancel).assertEnd(Mover.Outcome.DONE, "are cancelled");
        removal.assertEnd(Mover.Outcome.STOPPED, "Node 1 is no longer cordoned.");
        assertReplicas(1, 2);
    }

    @Test
    void theCordonOfARemovalOutlastsOtherCommands() throws Exception {
        create("emptied", 1, List.of(1));
        move(FAST, Set.of(1), 2).assertEnd(Mover.Outcome.DONE, "Node 1 is cordoned.");
        move(FAST, 3).assertEnd(Mover.Outcome.DONE, "Made 1 move");
        assertEquals("*", configs().get(CORDON_OF_1));
        assertEquals(Optional.empty(), LeftThrottle.sentence(client));
        begin(FAST, Mover::cancel).assertEnd(Mover.Outcome.DONE, "Node 1 is no longer cordoned.");
    }

    @Test
    void keepsTheCordonOfAnOperator() throws Exception {
        create("operated", 1, List.of(1, 2));
        fill();
        setByHand(CORDON_OF_1, "*");
        removeSlowly().interrupt().assertEnd(Mover.Outcome.STOPPED, "Still under way");
        begin(FAST, Mover::cancel).assertEnd(Mover.Outcome.DONE, "The moves under way are cancelled");
        assertReplicas(1, 2);
        assertEquals("*", configs().get(CORDON_OF_1));
    }

    @Test
    void cancelsAfterACrash() throws Exception {
        create("crashed", 1, List.of(1, 2));
        fill();
        moveSlowly(2, 3).crash();
        pace = Attempt.IMPATIENT;
        begin(FAST, Mover::cancel).assertEnd(Mover.Outcome.DONE, "sign of life");
        assertReplicas(1, 2);
    }

    @Test
    void takesOverAtOnceFromAProcessThatIsGone() throws Exception {
        create("gone", 1, List.of(1));
        new MoveNotes(client).enqueue(CommandId.create(false).replaceFirst("[0-9]+", "2147483647"));
        var run = move(FAST, 3);
        run.assertEnd(Mover.Outcome.DONE, "Made 1 move");
        assertFalse(run.output().contains("sign of life"), run::output);
    }

    @Test
    void aSecondCommandIsRefusedButMayCancel() throws Exception {
        create("contested", 1, List.of(1));
        fill();
        var first = moveSlowly(2);
        begin(FAST, mover -> mover.run(Balance.JOB)).assertEnd(null, "Another command is moving replicas");
        move(FAST, Set.of(1), 3).assertEnd(null, "Another command is moving replicas");
        assertFalse(configs().containsKey(CORDON_OF_1));
        begin(FAST, Mover::cancel).assertEnd(Mover.Outcome.DONE, "are cancelled");
        first.assertEnd(Mover.Outcome.STOPPED, "Stopped by");
        assertReplicas(1);
    }

    @Test
    void restoresWhatKafkasToolDeletesWhenItCancels() throws Exception {
        create("undone", 1, List.of(1));
        fill();
        var run = moveSlowly(2);
        Map<Setting, Optional<String>> cleared = new HashMap<>();
        List.of(Throttle.LEADERS, Throttle.FOLLOWERS)
                .forEach(key -> cleared.put(Setting.ofTopic(topic, key), Optional.empty()));
        // First with a command that has crashed, then with one that is watching.
        run.crash();
        pace = Attempt.IMPATIENT;
        new Reassignments(client).cancel(List.of(new TopicPartition(topic, 0)));
        new OwnConfigs(client).write(cleared);
        run = moveSlowly(2);

        new Reassignments(client).cancel(List.of(new TopicPartition(topic, 0)));
        run.assertEnd(Mover.Outcome.STOPPED, "Somebody else has cancelled or changed the move of undone-0.");
        assertReplicas(1);
    }

    @Test
    void waitsForTheReassignmentsOfOthers() throws Exception {
        create("foreign", 2, List.of(1), Throttle.FOLLOWERS, "1:3");
        write(1, 150);
        var rate = Setting.ofBroker(3, FOLLOWER_RATE);
        var other = new TopicPartition(topic, 1);
        new OwnConfigs(client).write(Map.of(rate, Optional.of("16384")));
        eventually("16384", () -> configs().get(rate));
        new Reassignments(client).start(Map.of(other, List.of(3)));

        var run = move(FAST, 2).awaitOutput("somebody else began: foreign-1");
        begin(FAST, Mover::cancel).assertEnd(Mover.Outcome.DONE, "Left alone: 1 reassignment");
        run.assertEnd(Mover.Outcome.STOPPED, "Stopped by");
        run = move(FAST, 2).awaitOutput("somebody else began: foreign-1");
        assertEquals(Set.of(other), new Reassignments(client).list().keySet());
        assertReplicas(1);

        new OwnConfigs(client).write(Map.of(rate, Optional.empty()));
        run.assertEnd(Mover.Outcome.DONE, "Made 1 move");
        assertReplicas(2);
        assertEquals(List.of(3), partitions(topic).get(1).all());
    }

    @Test
    void livesThroughTheLossOfTargetAndController() throws Exception {
        var quorum = admin.describeMetadataQuorum().quorumInfo().get();
        int target = quorum.leaderId();
        create("outage", 1, List.of((target % 3) + 1));
        fill();
        var run = moveSlowly(target);
        cluster.stop(target);
        try {
            run.awaitOutput("Stuck: outage-0, because broker " + target + " is down.");
        } finally {
            cluster.startAll();
        }
        eventually(3, () -> client.brokers().size());
        // So that the test need not wait for minutes.
        Throttle.RATES.forEach(key -> setByHand(Setting.ofAllBrokers(key), "100000000"));
        run.assertEnd(Mover.Outcome.DONE, "Made 1 move");
        assertReplicas(target);
        eventually(Set.of(), client::silentBrokers);
    }

    @Test
    void refusesOrRaisesARateBelowThatOfTheWrites() throws Exception {
        create("busy", 1, List.of(1));
        write(0, 30);
        var run = moveSlowly(2);
        writingUntil(() -> run.output().contains("Made 1 move"));
        run.assertEnd(Mover.Outcome.DONE, "so the moves would not finish at 16.0 KiB/s");

        // So that the producer knows the new leader before the command measures its rate.
        write(0, 1);
        var refused = move(SLOW, 3);
        writingUntil(() -> refused.output().contains("would not finish"));
        refused.assertEnd(null, "Use --rate");
        assertReplicas(2);
    }

    /** Writes less than a follower can copy in the small fetches of this cluster. */
    private void writingUntil(BooleanSupplier done) {
        await().atMost(Attempt.PATIENCE).pollInterval(Duration.ofMillis(100)).until(() -> {
            write(0, 1);
            return done.getAsBoolean();
        });
    }

    @Test
    void writesGoOnWhileATopicBelowItsMinimumGetsReplicas() throws Exception {
        create("thin", 1, List.of(1), Throttle.MIN_IN_SYNC, "2");
        fill();
        var run = moveSlowly(1, 2, 3);
        write(0, 1);
        assertEquals(List.of(1), partitions(topic).get(0).inSync());
        run.interrupt().assertEnd(Mover.Outcome.STOPPED, "min.insync.replicas stays lowered for thin");

        assertCommand(0, "Continuing 1 move", "topic replicate thin --replicas 3 --yes");
        eventually(3, () -> partitions(topic).get(0).inSync().size());
        eventually(earlier, this::configs);
        assertCommand(1, "promises more than 1 replica for thin", "topic replicate thin --replicas 1 --yes");
        assertCommand(0, "will fail while one replica is down", "topic replicate thin --replicas 2 --yes");
        eventually(2, () -> partitions(topic).get(0).all().size());
    }

    @Test
    void keepsAMinimumThatWasRaisedMeanwhile() throws Exception {
        create("raised", 1, List.of(1), Throttle.MIN_IN_SYNC, "2");
        fill();
        moveSlowly(1, 2, 3).interrupt().assertEnd(Mover.Outcome.STOPPED, "so that writes go on");
        setByHand(Setting.ofTopic(topic, Throttle.MIN_IN_SYNC), "3");
        begin(FAST, Mover::cancel).assertEnd(Mover.Outcome.DONE, "are cancelled");
    }

    /** Sets a value that must still be there at the end of the test. */
    private void setByHand(Setting setting, String value) {
        new OwnConfigs(client).write(Map.of(setting, Optional.of(value)));
        earlier.put(setting, value);
        eventually(value, () -> configs().get(setting));
    }

    @Test
    void keepsAThrottleThatWasChangedMeanwhile() throws Exception {
        create("changed", 1, List.of(1));
        fill();
        var run = moveSlowly(2);
        setByHand(Setting.ofTopic(topic, Throttle.LEADERS), "*");
        setByHand(Setting.ofBroker(3, LEADER_RATE), "555555555");
        Throttle.RATES.forEach(key -> setByHand(Setting.ofAllBrokers(key), "100000000"));
        run.assertEnd(Mover.Outcome.DONE, "Made 1 move");
        eventually(earlier, this::configs);
        run.assertPrinted("except for 4 values that somebody else has changed");
    }

    @Test
    void restoresAThrottleThatWasChangedBetweenTwoCommands() throws Exception {
        create("between", 1, List.of(1));
        fill();
        moveSlowly(2).crash();
        setByHand(Setting.ofTopic(topic, Throttle.FOLLOWERS), "*");
        setByHand(Setting.ofAllBrokers(FOLLOWER_RATE), "20000");
        pace = Attempt.IMPATIENT;
        move(FAST, 2).assertEnd(Mover.Outcome.DONE, "Continuing 1 move");
    }

    @Test
    void replicatesInternalTopicsWithTheirOwnMinimum() throws Exception {
        create("plain", 1, List.of(1));
        try (var transactional = producer(Map.of("transactional.id", "t"))) {
            transactional.initTransactions();
        }
        var state = "__transaction_state";
        cluster.awaitTopics(state);
        var minimum = Setting.ofTopic(state, Throttle.MIN_IN_SYNC);
        for (int replicas : List.of(3, 2)) {
            assertCommand(
                    0,
                    state + " gets min.insync.replicas=" + (replicas - 1),
                    "topic replicate --all --yes --replicas " + replicas);
            eventually(Set.of(replicas), () -> Stream.concat(partitions(state).stream(), partitions(topic).stream())
                    .map(partition -> partition.inSync().size())
                    .collect(Collectors.toSet()));
            eventually(Integer.toString(replicas - 1), () -> new OwnConfigs(client)
                    .read(List.of(minimum))
                    .get(minimum)
                    .text());
        }
    }

    @Test
    void answersMistakesAndMissingRights() throws Exception {
        create("guarded", 1, List.of(1));
        assertCommand(1, "either topics or --all", "topic replicate --replicas 2");
        assertCommand(1, "either topics or --all", "topic replicate guarded --all --replicas 2");
        assertCommand(1, "--replicas is missing", "topic replicate guarded");
        assertCommand(1, "needs 1 or more", "topic replicate guarded --replicas 0");
        assertCommand(1, "the cluster has 3", "topic replicate guarded --replicas 4");
        assertCommand(1, "There is no topic garded", "topic replicate garded --replicas 2");
        assertCommand(1, "\"a,b\" is not a valid name of a topic. Put spaces", "topic replicate a,b --replicas 2");
        assertCommand(1, "--rate needs", "topic replicate guarded --replicas 2 --rate fast");

        var line = "topic replicate --all --replicas 2 --yes";
        var mayLook = allow("ANONYMOUS", AclOperation.DESCRIBE_CONFIGS);
        var maySee = allow("ANONYMOUS", AclOperation.DESCRIBE);
        var ofOther = allow("other", AclOperation.ALL);
        try {
            setAcls(List.of(ofOther));
            assertCommand(1, "you may not see guarded", line);
            setAcls(List.of(ofOther, mayLook, maySee));
            assertCommand(1, "needs DESCRIBE and ALTER_CONFIGS on the topic", line);
            move(FAST, Set.of(1), 2).assertEnd(null, "Node 1 is no longer cordoned.");
        } finally {
            setAcls(List.of());
        }
        assertReplicas(1);
    }

    private AclBinding allow(String user, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    private void setAcls(List<AclBinding> acls) throws Exception {
        admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
        admin.createAcls(acls).all().get();
        for (var node : cluster.running().values()) {
            try (var one = new Client(Addresses.parse(node.bootstrapServers(), 0), "test", 0, 0)) {
                eventually(acls.size(), () -> {
                    DescribeAclsResponse found = one.ask(new DescribeAclsRequest()
                            .resourceTypeFilter((byte) 1)
                            .resourceNameFilter(null)
                            .patternTypeFilter((byte) 1)
                            .principalFilter(null)
                            .hostFilter(null)
                            .operation((byte) 1)
                            .permissionType((byte) 1));
                    return found.resources().stream()
                            .mapToInt(resource -> resource.acls().size())
                            .sum();
                });
            }
        }
    }
}
