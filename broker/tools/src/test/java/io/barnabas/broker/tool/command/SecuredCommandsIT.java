package io.barnabas.broker.tool.command;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;

import io.barnabas.broker.security.acl.MoodySettings;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.broker.tool.Launcher;
import io.barnabas.broker.tool.command.Running.Answer;
import io.barnabas.broker.tool.launch.LauncherInvocation;
import io.barnabas.broker.tool.security.ClientFile;
import io.barnabas.harness.FreePorts;
import io.barnabas.protocol.ErrorCode;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The commands and scripts at a broker with TLS, SCRAM and ACLs. Only its PLAINTEXT listener needs no login. */
@Tag("slow")
class SecuredCommandsIT {
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required";

    @TempDir
    static Path folder;

    private static TestBroker broker;
    private static String secured;

    @BeforeAll
    static void start() throws Exception {
        var authority = new TestAuthority(folder);
        var ports = FreePorts.take(2);
        secured = "127.0.0.1:" + ports.get(1);
        var listeners = "PLAINTEXT://127.0.0.1:" + ports.get(0) + ",SASL_SSL://" + secured;
        var settings = new HashMap<>(authority.node("CN=broker").keys(Format.PKCS12));
        settings.put("listeners", listeners + ",CONTROLLER://127.0.0.1:0");
        settings.put("advertised.listeners", listeners);
        settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512");
        settings.put("listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config", SCRAM + ";");
        settings.put("listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config", SCRAM + ";");
        settings.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:admin; User:ANONYMOUS");
        settings.put("delegation.token.secret.key", "key");
        settings.put("offsets.topic.replication.factor", "1");
        settings.put("offsets.topic.num.partitions", "1");
        settings.put("group.initial.rebalance.delay.ms", "0");
        broker = TestBroker.start(folder.resolve("data"), settings);
        var connection = new HashMap<>(authority.trust(Format.PEM));
        connection.put("security.protocol", "SASL_SSL");
        write("admin", connection);
        var added = new Running(broker.bootstrapServers(), "", "user add admin --write-java " + file("admin")).answer();
        assertEquals(0, added.code(), added::toString);
        eventually("admin", "topic list", 0);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static Path file(String user) {
        return folder.resolve(user + ".properties");
    }

    private static void write(String user, Map<String, String> settings) throws IOException {
        Files.writeString(
                file(user),
                settings.entrySet().stream().map(entry -> entry + "\n").collect(Collectors.joining()));
    }

    private static Answer as(String user, String input, String command) {
        return new Running(secured, input, command + " --command-config " + file(user)).answer();
    }

    private static String done(String user, String command) {
        var answer = as(user, "", command);
        assertEquals(0, answer.code(), () -> command + ": " + answer);
        return answer.out();
    }

    /** A broker applies a change a moment after the controller has confirmed it. */
    private static Answer eventually(String user, String command, int code) {
        return await().atMost(Running.PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(() -> as(user, "", command), answer -> answer.code() == code);
    }

    private static void shows(String command, String pattern) {
        await().atMost(Running.PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(() -> as("admin", "", command).out(), text -> text.matches("(?s).*" + pattern + ".*"));
    }

    private static void addUser(String user) {
        done("admin", "user add " + user + " --write-java " + file(user));
        eventually(user, "topic list", 0);
    }

    private static void assertSays(String text, Answer answer) {
        assertTrue(answer.err().contains(text), answer::toString);
    }

    private static void fails(String input, String command, String text) {
        var answer = as("admin", input, command);
        assertEquals(1, answer.code(), answer::toString);
        assertSays(text, answer);
    }

    private static Answer status(String user) {
        var out = new ByteArrayOutputStream();
        var printer = new PrintStream(out, true, StandardCharsets.UTF_8);
        var environment = Map.of(ClientFile.VARIABLE, file(user).getFileName().toString());
        int code = Launcher.run(
                List.of("cluster", "status", "--server", secured),
                new LauncherInvocation(folder, folder, environment, printer, printer, false));
        return new Answer(code, "", out.toString(StandardCharsets.UTF_8));
    }

    @Test
    void everyCommandAndScriptLogsIn() {
        done("admin", "kafka-topics --create --topic all");
        assertEquals(0, as("admin", "a\n", "produce all").code());
        assertEquals(
                0,
                as("admin", "b\n", "kafka-console-producer --topic all --sync").code());
        assertEquals("a\nb\n", done("admin", "consume all --group all"));
        assertEquals("a\nb\n", done("admin", "kafka-console-consumer --topic all --from-beginning --max-messages 2"));
        assertEquals("all:0:2\n", done("admin", "kafka-get-offsets --topic all"));
        for (var command :
                List.of("topic list", "group list", "group rebalances", "groups", "kafka-consumer-groups --list")) {
            assertTrue(done("admin", command).contains("all"), command);
        }
        done("admin", "config set topic all retention.ms=9000000");
        shows("kafka-configs --describe --topic all", "retention.ms=9000000");
        assertTrue(done("admin", "kafka-broker-api-versions").startsWith(secured));
        assertTrue(done("admin", "kafka-cluster cluster-id").startsWith("Cluster ID: "));
        var quorum = "kafka-metadata-quorum --command-config " + file("admin") + " --bootstrap-server " + secured;
        var described = new Running(secured, "", quorum + " describe --status").answer();
        assertTrue(described.out().contains("LeaderId"), described::toString);
        assertEquals(0, status("admin").code(), () -> status("admin").err());
    }

    @Test
    void aHiddenLagIsUnknown() {
        addUser("lister");
        done("admin", "topic create private");
        done("admin", "group reset private private --to 0 --yes");
        shows("group list", "private +Empty +classic +0");
        done("admin", "acl allow lister describe cluster");
        done("admin", "acl allow lister describe topic:private");
        eventually("lister", "topic describe private", 0);

        var listed = as("lister", "", "group list --json");
        assertEquals(0, listed.code(), listed::toString);
        assertTrue(listed.out().matches("(?s).*\"private\"[^}]*\"lag\":null.*"), listed::toString);
        assertSays("is unknown: Group authorization failed", listed);
        assertSays("DESCRIBE_CONFIGS on the cluster", as("lister", "", "quota list"));
    }

    @Test
    void aMissingRightIsNamed() {
        addUser("guest");
        done("admin", "topic create seen");
        done("admin", "acl allow guest describe topic:seen");
        var listed = eventually("guest", "topic describe seen", 0);
        assertTrue(listed.out().endsWith(" -\n"), "The size is unknown, not 0: " + listed);
        Map.ofEntries(
                        Map.entry("produce seen", "WRITE on the topic"),
                        Map.entry("kafka-console-producer --topic seen", "WRITE on the topic"),
                        Map.entry("consume seen --follow", "READ on the topic"),
                        Map.entry("consume seen --group g", "READ on the group"),
                        Map.entry("kafka-console-consumer --topic seen", "READ on the topic"),
                        Map.entry("kafka-console-consumer --topic hidden", "READ on the topic"),
                        Map.entry("topic describe hidden", "DESCRIBE on the topic"),
                        Map.entry("topic create new", "CREATE on the topic"),
                        Map.entry("kafka-topics --delete --topic seen", "DELETE on the topic"),
                        Map.entry("config show topic seen", "DESCRIBE_CONFIGS on the topic"),
                        Map.entry("group describe g", "DESCRIBE on the group"),
                        Map.entry("kafka-consumer-groups --delete --group g", "DELETE on the group"),
                        Map.entry("user add other --generate", "ALTER on the cluster"),
                        Map.entry("topic strays", "ALTER on the cluster"),
                        Map.entry("topic restore gone", "ALTER on the cluster"),
                        Map.entry("kafka-acls --list", "DESCRIBE on the cluster"))
                .forEach((command, right) -> assertSays(right, as("guest", "a\n", command)));
        assertSays("all of its topics", status("guest"));
        done("admin", "acl allow guest describe,describe-configs topic:*");
        await().atMost(Running.PATIENCE).untilAsserted(() -> assertSays("DESCRIBE on the cluster", status("guest")));
        done("admin", "acl allow guest describe cluster");
        await().atMost(Running.PATIENCE).until(() -> status("guest").code() == 0);
        done("admin", "acl deny guest describe topic:seen");
        eventually("guest", "topic describe seen", 1);
        assertSays("may not describe seen", status("guest"));
    }

    @Test
    void aUserIsAddedChangedAndRemoved() throws Exception {
        var password = "ä \"b\" \\c=#${d}";
        var forLibrdkafka = folder.resolve("ann.conf");
        var files = " --write-java " + file("ann") + " --write-librdkafka " + forLibrdkafka;
        assertEquals(
                0,
                as("admin", password + "\r\n", "user add ann --password-stdin" + files)
                        .code());
        eventually("ann", "topic list", 0);
        assertTrue(Files.readAllLines(forLibrdkafka).contains("sasl.password=" + password));
        for (var written : List.of(file("ann"), forLibrdkafka)) {
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(written)));
        }
        var forKafka = new Properties();
        try (var in = Files.newInputStream(file("ann"))) {
            forKafka.load(in);
        }
        try (var admin = Admin.create(forKafka)) {
            assertEquals(1, admin.describeCluster().nodes().get().size());
        }

        done("admin", "kafka-configs --alter --user ann --add-config producer_byte_rate=20000000");
        done("admin", "kafka-configs --alter --user ann --client app --add-config request_percentage=12.5");
        shows("user list", "\nann +SCRAM-SHA-256,SCRAM-SHA-512 +- +producer_byte_rate=20000000\nann .* app +request_");
        shows("user list --json", "\"clientId\":\"app\",\"quotas\":\\{\"request_percentage\":12.5}");

        var old = new HashMap<>(ClientFile.properties(file("ann").toString()));
        old.put("sasl.mechanism", "SCRAM-SHA-256");
        old.replaceAll((key, value) -> ClientFile.escaped(value));
        write("old", old);
        done("old", "topic list");
        assertFalse(done("admin", "user password ann" + files).matches("(?s).*[0-9a-f]{32}.*"));
        eventually("ann", "topic list", 0);
        eventually("old", "topic list", 1);

        done("admin", "acl allow ann all topic:ann");
        shows("acl list ann", "topic:ann");
        assertTrue(done("admin", "user remove ann --with-acls").contains("Removed: allow User:ann all topic:ann"));
        assertSays("uthentication failed", eventually("ann", "topic list", 1));
    }

    @Test
    void aPasswordThatMayHaveTakenEffectIsNotLost() throws Exception {
        addUser("dee");
        var before = Files.readString(file("dee"));
        var own = Files.createDirectory(folder.resolve("dee"));
        var written = Files.copy(file("dee"), own.resolve("client.properties"));
        var change = "user password dee --write-java " + written;

        var refused = withErrors(change, ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
        assertFalse(refused.err().contains("may have"), refused::toString);
        assertEquals(List.of(written), filesIn(own));

        var printed = withErrors("user password dee --generate", ErrorCode.REQUEST_TIMED_OUT);
        assertSays("may have taken effect", printed);
        assertTrue(printed.out().matches("[0-9a-f]{32}\n"), printed::toString);

        var half = withErrors(change, ErrorCode.NONE, ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
        assertSays("may have taken effect", half);
        assertEquals(before, Files.readString(written));
        var draft = filesIn(own).stream()
                .filter(file -> !file.equals(written))
                .findFirst()
                .orElseThrow();
        assertSays(draft.toString(), half);
        Files.copy(draft, file("draft"));
        eventually("draft", "topic list", 0);
    }

    @Test
    void aRepeatCompletesAUserThatGotOnlyOneMechanism() throws IOException {
        var half = withErrors("user add hal --generate", ErrorCode.REQUEST_TIMED_OUT);
        assertSays("Repeat the command", half);
        shows("user list", "\nhal +SCRAM-SHA-512");

        addUser("hal");
        shows("user list", "\nhal +SCRAM-SHA-256, ?SCRAM-SHA-512");
        fails("", "user add hal --generate", "exists already");

        done("admin", "user add one --generate --mechanism SCRAM-SHA-512");
        fails("", "user add one --generate", "exists already");
    }

    @Test
    void theTokensOfAUserEndWithIt() throws Exception {
        addUser("tom");
        addUser("una");
        var ofTom = createToken("tom", "una");
        var ofUna = createToken("una", "tom");
        eventually("token-of-tom", "topic list", 0);

        var removed = as("admin", "", "user remove tom");
        assertEquals(0, removed.code(), removed::toString);
        assertTrue(removed.out().contains("Removed the delegation token " + ofTom), removed::toString);
        assertSays(ofUna + " of another user", removed);
        assertSays("uthentication failed", eventually("token-of-tom", "topic list", 1));
        eventually("token-of-una", "topic list", 0);
    }

    /** Returns the id, and writes the client file token-of-OWNER. */
    private static String createToken(String owner, String renewer) throws Exception {
        var settings = new HashMap<>(ClientFile.properties(file(owner).toString()));
        settings.put("bootstrap.servers", secured);
        try (var admin = Admin.create(new HashMap<String, Object>(settings))) {
            var options = new CreateDelegationTokenOptions().renewers(List.of(new KafkaPrincipal("User", renewer)));
            var token = admin.createDelegationToken(options).delegationToken().get();
            var id = token.tokenInfo().tokenId();
            settings.put(
                    "sasl.jaas.config",
                    SCRAM + " tokenauth=true username=\"" + id + "\" password=\"" + token.hmacAsBase64String() + "\";");
            var properties = new Properties();
            properties.putAll(settings);
            try (var out = Files.newOutputStream(file("token-of-" + owner))) {
                properties.store(out, null);
            }
            return id;
        }
    }

    private static Answer withErrors(String command, ErrorCode... errors) throws IOException {
        try (var proxy = new ScramErrors(broker.bootstrapServers(), List.of(errors))) {
            var answer = new Running(proxy.address(), "", command).answer();
            assertEquals(1, answer.code(), answer::toString);
            return answer;
        }
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.toList();
        }
    }

    @Test
    void mistakesAboutUsersChangeNothing() throws Exception {
        var before = Files.readString(file("admin"));
        fails("", "user add admin --generate", "exists already");
        fails("", "user password amdin --generate", "Did you mean admin?");
        fails("", "user remove admin", "You are logged in as admin");
        fails("", "user add * --generate", "cannot be *");
        fails("", "user add bo --generate --mechanism PLAIN", "must be SCRAM-SHA-256");
        fails("", "user add bo --write-java " + file("admin"), "is not the client file of bo");
        fails("", "user add bo --write-librdkafka " + file("admin"), "is not the client file of bo");
        fails("", "user add bo --write-java " + folder.resolve("no/such"), "cannot be written");
        fails("\n", "user add bo --password-stdin", "is empty");
        fails("a\nb\n", "user add bo --password-stdin", "several lines");
        fails("a \n", "user add bo --password-stdin", "ends with a blank");
        assertEquals(before, Files.readString(file("admin")));
        assertFalse(done("admin", "user list").contains("\nbo "));
        assertTrue(done("admin", "user add cy --generate --mechanism scram-sha-256")
                .matches("[0-9a-f]{32}\n"));
    }

    @Test
    void theCheckNamesTheRuleThatTheBrokerFollows() {
        addUser("shop");
        done("admin", "topic create shop-a shop-b");
        done("admin", "acl allow shop producer,consumer topic:shop-* group:shop");
        done("admin", "acl deny shop producer topic:shop-b");
        done("admin", "acl deny User:* read topic:shop-b --host 127.0.0.0/8 --host ::1");
        shows("acl list shop --on topic:shop-b", "deny +User:\\* +read +topic:shop-b +0:0:0:0:0:0:0:1");

        assertEquals(
                "User:shop may write topic:shop-a. This ACL decides: allow User:shop write topic:shop-*\n",
                done("admin", "acl check shop write topic:shop-a"));
        assertEquals(0, as("shop", "a\n", "produce shop-a").code());
        assertEquals("a\n", done("shop", "consume shop-a --group shop"));
        assertEquals(
                new Answer(
                        2,
                        "User:shop may not write topic:shop-b. This ACL decides: deny User:shop write topic:shop-b\n",
                        ""),
                as("admin", "", "acl check shop write topic:shop-b"));
        assertEquals(1, as("shop", "a\n", "produce shop-b").code());
        assertTrue(done("admin", "acl check shop read topic:shop-b").contains("may depend on --host"));
        assertEquals(
                2,
                as("admin", "", "acl check shop read topic:shop-b --host 127.0.0.1")
                        .code());
        assertEquals(1, as("shop", "", "consume shop-b --follow").code());
        assertTrue(done("admin", "acl check shop describe group:shop")
                .contains("included in this ACL: allow User:shop read"));
        assertEquals(
                "{\"allowed\":false,\"decidedBy\":\"DEFAULT_DENY\",\"acl\":null,\"notes\":[]}\n",
                as("admin", "", "acl check shop alter cluster --json").out());
        assertTrue(done("admin", "acl check admin alter cluster").contains("super.users"));

        assertEquals(
                2, done("admin", "acl check shop consumer topic:shop-a").lines().count());
        var producer = as("admin", "", "acl check shop producer topic:shop-b");
        assertEquals(2, producer.code());
        assertTrue(producer.out().matches("(?s).*may not write.* may describe.*"), producer::out);
        var doubtful = as("admin", "", "acl deny shpo read topic:shop-.*").err();
        assertTrue(doubtful.contains("no SCRAM user shpo") && doubtful.contains("'topic:shop-*'"), doubtful);

        fails("", "acl remove shop write topic:shop-b", "--deny removes one that denies");
        assertEquals(
                2,
                done("admin", "acl remove * read topic:shop-b --deny").lines().count());
        eventually("admin", "acl check shop read topic:shop-b --host 127.0.0.1", 0);
        fails("", "acl allow shop read orders", "such as topic:orders");
        fails("", "acl deny shop read topic:*-private", "A star counts only at the end");
        fails("", "acl deny shop read topic:a --host localhost", "must be an IP address");
        fails("", "acl allow shop write group:g", "A group has no operation write");
    }

    @Test
    void theCheckKnowsBrokersThatAreOpen() throws Exception {
        var open = Map.of(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found", "true");
        for (var settings : List.of(open, Map.<String, String>of())) {
            try (var other = TestBroker.start(folder.resolve("open-" + settings.size()), settings)) {
                var answer = new Running(other.bootstrapServers(), "", "acl check x read topic:t --json").answer();
                assertEquals(0, answer.code(), answer::toString);
                assertTrue(answer.out().contains(settings.isEmpty() ? "NO_AUTHORIZER" : "DEFAULT_ALLOW"), answer::out);
            }
        }
    }

    @Test
    void clientFilesMayHaveVariablesAndMistakesAreNamed() throws Exception {
        var own = ClientFile.properties(file("admin").toString());
        var indirect = new HashMap<>(own);
        indirect.put("config.providers", "file");
        indirect.put("config.providers.file.class", "org.apache.kafka.common.config.provider.FileConfigProvider");
        indirect.put("sasl.jaas.config", "${file:" + file("admin") + ":sasl.jaas.config}");
        write("indirect", indirect);
        assertEquals("", as("indirect", "", "kafka-topics --list").err());
        done("indirect", "user list");

        write("other", Map.of("security.protocol", "SASL_SSL", "sasl.username", "admin"));
        assertSays("is a setting of librdkafka", as("other", "", "topic list"));
        assertSays("There is no file", as("none", "", "topic list"));
        var foreign = new HashMap<>(own);
        foreign.putAll(new TestAuthority(folder, "CN=Other").trust(Format.PEM));
        write("foreign", foreign);
        assertSays("certificate", as("foreign", "", "kafka-get-offsets"));
    }

    @Test
    void aclCheckDoesNotGuessWhatAPluginDecides(@TempDir Path home) throws Exception {
        try (var other = TestBroker.start(home.resolve("data"), MoodySettings.of(home))) {
            var answer = new Running(other.bootstrapServers(), "", "acl check shop read topic:orders").answer();
            assertEquals(1, answer.code(), answer::toString);
            assertTrue(answer.toString().contains("MoodyAuthorizer has rules of its own"), answer::toString);
        }
    }
}
