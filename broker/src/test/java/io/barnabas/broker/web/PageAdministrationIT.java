package io.barnabas.broker.web;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.barnabas.broker.http.auth.VisitorAuthenticator;
import io.barnabas.broker.testing.AdminPages;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.TestBroker;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The actions on configs, records, groups, schemas, users and ACLs. Bob has only the ACLs that a test gives him. */
@Tag("slow")
class PageAdministrationIT {
    private static final String SECRET = "never-shown";
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static CapturedLog log;
    private static TestBroker broker;
    private static String url;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        log = CapturedLog.of("io.barnabas");
        try (var pages = new AdminPages()) {
            broker = TestBroker.start(
                    dir,
                    Map.of(
                            "listeners", "PLAINTEXT://127.0.0.1:0,CLIENTS://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                            "advertised.listeners", "PLAINTEXT://127.0.0.1:0,CLIENTS://127.0.0.1:0",
                            "listener.security.protocol.map",
                                    "PLAINTEXT:PLAINTEXT,CLIENTS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                            "sasl.enabled.mechanisms", "PLAIN",
                            "listener.name.clients.plain.sasl.jaas.config",
                                    "org.apache.kafka.common.security.plain.PlainLoginModule required user_admin=pw user_bob=pw user_ann=pw;",
                            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                            "super.users", "User:ANONYMOUS;User:admin",
                            "admin.listeners", AdminPages.ANY_PORT,
                            "admin.page.actions", "local",
                            "schema.registry.listeners", "http://127.0.0.1:0"));
            url = pages.url();
        }
    }

    @AfterAll
    static void stop() {
        broker.close();
        log.close();
    }

    private static JsonNode send(int status, String user, HttpRequest.Builder request) throws Exception {
        request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString((user + ":pw").getBytes(UTF_8)));
        var response = HTTP.send(request.build(), BodyHandlers.ofString());
        assertEquals(status, response.statusCode(), () -> response.uri().getPath() + " " + response.body());
        assertFalse(response.body().contains(SECRET), response.body());
        return new ObjectMapper().readTree(response.body());
    }

    private static JsonNode post(int status, String user, String action, String form) throws Exception {
        return send(
                status,
                user,
                HttpRequest.newBuilder(URI.create(url + PageActions.PATH + action))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .header(VisitorAuthenticator.SESSION, "none")
                        .POST(BodyPublishers.ofString(form)));
    }

    private static JsonNode act(String action, String form) throws Exception {
        return post(200, "admin", action, form);
    }

    private static JsonNode get(String path) throws Exception {
        return send(200, "admin", HttpRequest.newBuilder(URI.create(url + "/api/" + path)));
    }

    /** First without the confirmation and without the permission, which must change nothing. */
    private static JsonNode actGuarded(String action, String form, String confirm) throws Exception {
        assertHas(post(400, "admin", action, form), "confirm");
        post(403, "bob", action, form + "&confirm=" + confirm);
        return act(action, form + "&confirm=" + confirm);
    }

    private static void assertHas(JsonNode answer, String part) {
        assertTrue(answer.toString().contains(part), answer::toString);
    }

    @Test
    void aConfigHasUnitsAndALossIsToldFirst() throws Exception {
        act("create-topic", "topic=kept&configs=retention.ms%3D30d");
        act("write-record", "topic=kept&value=1");
        var shown = PageClient.find(get("configs?type=topic&name=kept").get("configs"), "name", "retention.ms");
        assertEquals("30 days", shown.get("inWords").asText());
        assertEquals("7 days", shown.get("defaultInWords").asText());
        var form = "type=topic&name=kept&config=";

        assertHas(act("preview/set-config", form + "cleanup.policy&value=compact"), "all but the newest record");
        assertHas(actGuarded("set-config", form + "retention.ms&value=9d", "kept"), "from 30 days to 9 days");
        assertHas(act("set-config", form + "retention.ms&reset=yes&confirm=kept"), "to 7 days (default)");
        assertHas(post(400, "admin", "preview/set-config", form + "retention.mss&reset=yes"), "Did you mean");
    }

    @Test
    void eachConfigThatCanBeChangedHasADescription() throws Exception {
        act("create-topic", "topic=described");
        var missing = new ArrayList<String>();
        for (var resource : List.of("topic&name=described", "broker&name=1")) {
            for (var config : get("configs?type=" + resource).get("configs")) {
                if (!config.get("readOnly").asBoolean()
                        && config.get("description").isNull()) {
                    missing.add(config.get("name").asText());
                }
            }
        }
        assertEquals(List.of(), missing);
    }

    @Test
    void aSecretOfABrokerIsNeitherShownNorLogged() throws Exception {
        var form = "type=broker&name=1&config=ssl.key.password&value=" + SECRET;

        assertHas(act("preview/set-config", form), "Change ssl.key.password.");
        post(400, "admin", "set-config", form + "&confirm=1");
        assertHas(
                actGuarded("set-config", "type=broker&name=default&config=message.max.bytes&value=2MiB", "default"),
                "to 2 MiB");

        assertEquals(List.of(), log.lines(SECRET));
        assertEquals(1, log.lines("config=ssl.key.password").size());
    }

    @Test
    void aPreviewIsNotRemembered() throws Exception {
        act("create-topic", "topic=previewed&partitions=1");
        var form = "topic=previewed&attempt=1";
        assertHas(act("preview/empty-topic", form), "\"partitions\":[]");
        act("write-record", "topic=previewed&value=1");
        assertHas(act("preview/empty-topic", form), "\"after\":\"1\"");
    }

    @Test
    void onlyTheBeginningOfALongResultIsRemembered() throws Exception {
        act("create-topic", "topic=wordy&partitions=1");
        var form = "type=topic&name=wordy&confirm=wordy&attempt=1&config=leader.replication.throttled.replicas&value="
                + "0:1,".repeat(2_000) + "0:1";
        var first = act("set-config", form).get("done").asText();
        var repeated = act("set-config", form).get("done").asText();
        assertTrue(first.length() > 8_000, first);
        assertEquals(first.substring(0, 500) + "...", repeated);
    }

    @Test
    void emptyingDeletesOnlyWhatThePreviewShowed() throws Exception {
        act("create-topic", "topic=emptied&partitions=1");
        act("write-record", "topic=emptied&value=old");
        var preview = act("preview/empty-topic", "topic=emptied");
        assertHas(preview, "\"before\":\"0\",\"after\":\"1\"");
        act("write-record", "topic=emptied&value=new");
        var form = "topic=emptied&topicId=" + preview.get("topicId").asText() + "&offsets=0%3D";

        post(400, "admin", "empty-topic", form + "9&confirm=emptied");
        actGuarded("empty-topic", form + "1", "emptied");
        assertHas(act("preview/empty-topic", "topic=emptied"), "\"before\":\"1\",\"after\":\"2\"");

        act("delete-topic", "topic=emptied&confirm=emptied");
        act("create-topic", "topic=emptied&partitions=1");
        act("write-record", "topic=emptied&value=other");
        assertHas(post(400, "admin", "empty-topic", form + "1&confirm=emptied"), "created anew");
    }

    @Test
    void aGroupIsResetWholeOrNotAtAllAndThenDeleted() throws Exception {
        for (var topic : List.of("one", "two")) {
            act("create-topic", "partitions=1&topic=" + topic);
            act("write-record", "value=1&topic=" + topic);
            act("reset-offsets", "group=whole&offsets=0%3D0&topic=" + topic + "&confirm=" + topic);
        }
        act("add-acls", "permission=allow&user=bob&confirm=bob&operation=read&resource=group:whole%0Atopic:one");
        act("add-acls", "permission=allow&user=bob&confirm=bob&operation=describe&resource=topic:two");
        var form = "group=whole&offsets=one:0%3D1%0Atwo:0%3D1";
        var preview = "offsets-preview?group=whole&all=yes&to=end";

        post(403, "bob", "reset-group", form + "&confirm=whole");
        assertHas(get(preview), "{\"topic\":\"one\",\"partition\":0,\"before\":\"0\",\"after\":\"1\"}");
        actGuarded("reset-group", form, "whole");
        assertHas(get(preview), "{\"topic\":\"two\",\"partition\":0,\"before\":\"1\",\"after\":\"1\"}");
        actGuarded("delete-group", "group=whole", "whole");
        post(404, "admin", "delete-group", "group=whole&confirm=whole");
    }

    @Test
    void schemasAreCheckedRegisteredAndDeleted() throws Exception {
        var form = "subject=s-value&schemaType=AVRO&schema=";
        assertHas(act("preview/register-schema", form + "%22int%22"), "first version");
        post(403, "bob", "register-schema", form + "%22int%22");
        act("register-schema", form + "%22int%22");
        assertHas(act("preview/register-schema", form + "%22boolean%22"), "is incompatible");
        post(400, "admin", "register-schema", form + "%22boolean%22");

        post(403, "bob", "set-compatibility", "subject=s-value&level=NONE");
        post(403, "bob", "set-default-compatibility", "level=NONE");
        post(400, "admin", "set-compatibility", "subject=&level=NONE");
        act("set-compatibility", "subject=s-value&level=NONE");
        act("register-schema", form + "%22boolean%22");
        assertHas(get("schemas?details="), "\"schemaType\":\"AVRO\",\"version\":2,\"compatibility\":\"NONE\"");
        assertHas(act("set-compatibility", "subject=s-value&level=default"), "is BACKWARD now");

        actGuarded("delete-schema", "subject=s-value&version=2", "s-value");
        assertHas(get("schemas?details="), "\"version\":1");
        act("delete-schema", "subject=s-value&confirm=s-value");
        assertHas(get("schemas"), "\"subjects\":[]");
    }

    @Test
    void aUserComesAndGoesWithoutItsPasswordInTheLog() throws Exception {
        var form = "user=carl&password=" + SECRET;
        post(403, "bob", "add-user", form);
        post(400, "admin", "add-user", form + "%0A");
        assertEquals(act("add-user", form + "&attempt=1"), act("add-user", form + "&attempt=1"));
        post(409, "admin", "add-user", form);
        actGuarded("set-password", form + "2", "carl");
        actGuarded("add-acls", "permission=allow&user=carl&operation=consumer&resource=topic:a*", "carl");
        actGuarded(
                "remove-acl", "permission=allow&user=User:carl&operation=read&resource=topic:a*&host=*", "User:carl");

        assertHas(actGuarded("remove-user", "user=carl&withAcls=yes", "carl"), "allow User:carl describe topic:a*");
        assertFalse(get("access").toString().contains("carl"));
        assertHas(post(400, "admin", "remove-user", "user=admin&confirm=admin"), "You are logged in as admin.");
        assertEquals(List.of(), log.lines(SECRET));
        assertEquals(
                1,
                log.lines("add-user on the web UI by admin from 127.0.0.1: done")
                        .size());
    }

    @Test
    void aVisitorIsWarnedBeforeLockingThemselvesOut() throws Exception {
        var acl = "permission=allow&user=User:ann&confirm=User:ann&operation=alter&resource=cluster&host=*";
        act("add-acls", acl);

        assertHas(post(200, "ann", "preview/remove-acl", acl), "ALTER on the cluster from you");
        assertHas(act("preview/remove-acl", acl), "\"warnings\":[]");
        assertHas(get("access"), "User:ann");
    }
}
