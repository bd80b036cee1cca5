package io.barnabas.broker.tool.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.harness.FreePorts;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.SchemaRegistryCallRequest;
import io.barnabas.protocol.message.SchemaRegistryCallResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** {@code barnabas schema}, {@code produce} and {@code consume} with the built-in registry, as users with ACLs. */
@Tag("slow")
class SchemaCommandsIT {
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final String ID = "{'name':'id','type':'long'}";
    private static final String CITY = ID + ",{'name':'city','type':'string'}";
    private static final String OPTIONAL_CITY = ID + ",{'name':'city','type':'string','default':''}";

    @TempDir
    static Path dir;

    private static TestBroker broker;
    private static String server;

    @BeforeAll
    static void start() throws Exception {
        server = "127.0.0.1:" + FreePorts.take(1).get(0);
        var listeners = "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://" + server;
        broker = TestBroker.start(
                dir.resolve("data"),
                Map.of(
                        "listeners", listeners + ",CONTROLLER://127.0.0.1:0",
                        "advertised.listeners", listeners,
                        "listener.security.protocol.map",
                                "PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                        "sasl.enabled.mechanisms", "PLAIN",
                        "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                                PLAIN + "user_admin=secret user_ci=secret;",
                        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users", "User:ANONYMOUS;User:admin",
                        "schema.registry.listeners", "http://127.0.0.1:0"));
        var login = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=" + PLAIN
                + "password=secret username=";
        file("admin", login + "admin;");
        file("ci", login + "ci;");
        file("elsewhere", login + "admin;\nschema.registry.url=x");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static Path file(String name, String text) throws IOException {
        return Files.writeString(dir.resolve(name), OnOneBroker.json(text));
    }

    private static Path avro(String name, String fields) throws IOException {
        return file(name + ".avsc", "{'type':'record','name':'Order','fields':[" + fields + "]}");
    }

    /** Checks the exit code, and that these texts are printed. Returns the standard output. */
    private static String runAs(String user, String input, int code, String command, String... texts) {
        var answer = new Running(server, input, command + " --command-config " + dir.resolve(user)).answer();
        assertEquals(code, answer.code(), answer::toString);
        assertTrue(
                Stream.of(texts).map(OnOneBroker::json).allMatch((answer.out() + answer.err())::contains),
                answer::toString);
        return answer.out();
    }

    private static String run(int code, String command, String... texts) {
        return runAs("admin", "", code, command, texts);
    }

    @Test
    void aSubjectIsRegisteredShownAndDeleted() throws IOException {
        var subject = ":.eu:a/b+ü";
        var first = avro("first", ID);
        run(0, "schema register " + subject + "=" + first, "Registered version 1");
        run(0, "schema register " + subject + "=" + first, "already version 1");
        run(2, "schema register " + subject + "=" + avro("second", CITY), "city");
        run(0, "schema register --json " + subject + "=" + avro("second", OPTIONAL_CITY), "'version':2,'id':2");
        assertEquals(Files.readString(first) + "\n", run(0, "schema show --version 1 " + subject));
        assertEquals(run(0, "schema show " + subject, "city"), run(0, "schema show --id 2 " + subject));

        run(0, "schema delete " + subject, "would delete all 2 versions", "--yes");
        run(1, "schema delete --permanent " + subject, "without --permanent first");
        run(1, "schema delete --yes --version -1 " + subject, "begin with 1");
        run(0, "schema delete --yes --version 2 " + subject, "Deleted version 2");
        run(
                0,
                "schema list --deleted --json " + subject,
                "'id':1,'schemaType':'AVRO','state':'live'",
                "'id':2,'schemaType':'AVRO','state':'deleted'");
        run(0, "schema delete --yes " + subject);
        run(0, "schema list --deleted --json", subject + "','state':'deleted'");
        run(0, "schema delete --yes --permanent " + subject);
        assertFalse(run(0, "schema list --deleted").contains(subject));
    }

    @Test
    void aCheckRespectsATransitiveLevelAndChangesNothing() throws IOException {
        run(0, "schema register " + avro("levels", ID));
        run(0, "schema register " + avro("levels", OPTIONAL_CITY));
        var check = "schema check " + avro("levels", CITY);

        run(0, check, "is compatible with levels (BACKWARD)");
        run(0, "schema compatibility levels --set backward-transitive", "BACKWARD_TRANSITIVE");
        run(2, check, "Order.city", "READER_FIELD_MISSING_DEFAULT_VALUE");
        run(1, check + " absent.avsc --json", "'result':'incompatible'", "'result':'unchecked'");
        run(1, "schema check levels=" + file("broken.avsc", "{"), "could not be checked");
        run(1, "schema compatibility levels --set sideways");
        assertEquals("BACKWARD\n", run(0, "schema compatibility levels --reset"));
        run(0, "schema show levels", "version 2");
    }

    @Test
    void whatCannotBeCheckedNeverPasses() throws IOException {
        var check = "schema check " + file("unknown.schema.json", "{'type':'string'}");

        run(1, check, "There is no subject unknown.", "--allow-new");
        run(0, check + " --allow-new", "would be the first version");
        run(1, "schema check --allow-new " + file("invalid.proto", "message {"), "could not be checked");
        run(1, "schema check --allow-new " + file("untyped.txt", "{}"), "--type");
        run(1, "schema check --allow-new " + file("blank.avsc", "\n"), "blank.avsc is empty");
        run(1, check + " --allow-new --schema-registry " + broker.broker().schemaRegistryUrl());
    }

    @Test
    void anAvroRecordMayBeInAJsonFile() throws IOException {
        var register = "schema register " + Files.copy(avro("named", ID), dir.resolve("named.json"));

        run(1, register + " --type json", "invalid");
        run(0, register);
        run(0, "schema show named", "Its type is AVRO");
        run(0, "schema register " + file("nested.json", "{'const':{'type':'record'}}"));
        run(0, "schema show nested", "Its type is JSON");
    }

    @Test
    void eachFileGetsTheReferencesThatItNames() throws IOException {
        var money = file("money.avsc", "{'type':'fixed','name':'shop.Money','size':8}");
        var bill = file("bill.avsc", "{'type':'record','name':'shop.Bill','fields':[{'name':'sum','type':'Money'}]}");
        var other = avro("other", ID);
        run(0, "schema register " + money);
        run(0, "schema register " + other);
        run(1, "schema register " + bill, "Money");
        run(0, "schema register --reference shop.Money=money " + bill);

        run(0, "schema show bill", "shop.Money=money@1");
        run(
                0,
                "schema check --reference shop.Money=money@1 " + money + " " + bill + " " + other,
                "1 of money",
                "1 of bill",
                "1 of other");
    }

    @Test
    void thePermissionsOfTheConnectionApply() throws IOException {
        run(0, "acl allow ci describe topic:shown");
        run(0, "schema register " + avro("shown-value", ID));
        run(0, "schema register " + avro("hidden-value", ID));
        var next = avro("shown-value", OPTIONAL_CITY);

        runAs("ci", "", 0, "schema check " + next);
        runAs("ci", "", 1, "schema register " + next, "WRITE");
        runAs("ci", "", 1, "schema check --allow-new hidden-value=" + next, "DESCRIBE");
        assertFalse(runAs("ci", "", 0, "schema list", "shown-value").contains("hidden"));
    }

    @Test
    void aMalformedCallIsRefusedAndOtherClientsAreNotToldOfTheApi() throws IOException {
        try (var client = new RawClient(broker.port())) {
            for (var target : List.of("/a b", "/%", "opaque:x")) {
                var response = client.call(
                        new SchemaRegistryCallRequest().method("GET").target(target),
                        0,
                        SchemaRegistryCallResponse.class);
                assertEquals(ErrorCode.INVALID_REQUEST.code(), response.errorCode(), target);
            }
            assertTrue(client.call(new ApiVersionsRequest(), 0, ApiVersionsResponse.class).apiKeys().stream()
                    .noneMatch(api -> api.apiKey() == ApiKey.SCHEMA_REGISTRY_CALL.id()));
        }
    }

    @Test
    void recordsAreConvertedWhereTheTopicHasASubject() throws IOException {
        var line = "{\"id\":7}\n";
        run(0, "schema register " + avro("orders-value", ID));
        runAs("admin", "text\n", 1, "produce orders", "Line 1", "--schema-registry none");
        runAs("admin", line, 0, "produce orders");

        assertEquals(line, run(0, "consume orders"));
        var bytes = run(0, "consume orders --schema-registry none");
        assertTrue(bytes.startsWith("\0"), bytes);
        assertEquals(bytes, runAs("elsewhere", "", 0, "consume orders"));
        runAs("elsewhere", line, 1, "produce orders", "The built-in registry has the subject orders-value");

        run(0, "topic create copies");
        runAs("admin", run(0, "consume orders --export"), 0, "produce copies --import");
        runAs("admin", "text\n", 0, "produce copies");
        assertEquals(bytes + "text\n", run(0, "consume copies", "--schema-registry cluster"));
        assertEquals(line + "text\n", run(0, "consume copies --schema-registry cluster --subject orders-value"));
    }
}
