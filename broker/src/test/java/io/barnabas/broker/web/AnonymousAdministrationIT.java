package io.barnabas.broker.web;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.http.auth.VisitorAuthenticator;
import io.barnabas.broker.testing.AdminPages;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.broker.testing.TestCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What a web UI without a login may change. */
class AnonymousAdministrationIT {
    private static final String KEY = "admin.page.allow.anonymous.administration";
    private static final String USER = "user=billing&password=secret";
    private static final String BROKER_CONFIG =
            "type=broker&name=default&confirm=default&config=log.retention.ms&value=1h";
    private static final Map<String, String> ACLS = Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:ANONYMOUS");
    private static final Map<String, String> SASL_BESIDE_PLAINTEXT = Map.of(
            "listeners", "PLAINTEXT://127.0.0.1:0,CLIENTS://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
            "advertised.listeners", "PLAINTEXT://127.0.0.1:0,CLIENTS://127.0.0.1:0",
            "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CLIENTS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
            "sasl.enabled.mechanisms", "SCRAM-SHA-512",
            "admin.page.listener.name", "PLAINTEXT");

    private final AdminPages pages = new AdminPages();
    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    private Path home;

    private TestBroker broker;

    @AfterEach
    void stop() {
        if (broker != null) {
            broker.close();
        }
        pages.close();
    }

    private void start(Map<String, String> security, String allowsAnonymous) throws Exception {
        var settings = new HashMap<>(security);
        settings.putAll(Map.of("admin.listeners", AdminPages.ANY_PORT, "admin.page.actions", "all"));
        if (allowsAnonymous != null) {
            settings.put(KEY, allowsAnonymous);
        }
        broker = TestBroker.start(home, settings);
    }

    private String post(int status, String action, String form) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(pages.url() + PageActions.PATH + action))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .header(VisitorAuthenticator.SESSION, "none")
                .POST(HttpRequest.BodyPublishers.ofString(form));
        var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertEquals(status, response.statusCode(), action + " " + response.body());
        return response.body();
    }

    private void assertOff(String action, String form) throws Exception {
        var refusal = post(403, action, form);
        assertTrue(refusal.contains(KEY + "=true"), refusal);
    }

    private void assertAdministers() throws Exception {
        post(200, "add-user", USER);
        post(200, "set-config", BROKER_CONFIG);
        assertFalse(pages.get("/api/features").body().contains(KEY));
    }

    @Test
    void onASecuredClusterItWorksOnlyWithTopicsAndGroups() throws Exception {
        start(SASL_BESIDE_PLAINTEXT, null);

        for (var action : List.of(
                "add-user",
                "set-password",
                "remove-user",
                "add-acls",
                "remove-acl",
                "register-schema",
                "delete-schema",
                "set-compatibility",
                "set-default-compatibility")) {
            assertOff(action, USER);
        }
        assertOff("set-config", BROKER_CONFIG);
        assertOff("preview/set-config", BROKER_CONFIG);
        assertFalse(pages.get("/api/access").body().contains("billing"));
        assertTrue(pages.get("/api/features").body().contains(KEY));

        post(200, "create-topic", "topic=orders");
        post(200, "set-config", "type=topic&name=orders&confirm=orders&config=retention.ms&value=1h");
        post(200, "preview/empty-topic", "topic=orders");
        post(200, "reset-group", "group=g&confirm=g&offsets=orders:0%3D0");
        post(200, "delete-group", "group=g&confirm=g");
    }

    @Test
    @Tag("slow")
    void aclsAloneSecureACluster() throws Exception {
        start(ACLS, null);
        assertOff("add-acls", "permission=allow&user=v&confirm=v&operation=all&resource=cluster");
    }

    @Test
    @Tag("slow")
    void aSecuredListenerOfAnotherBrokerCountsToo() throws Exception {
        try (var cluster = TestCluster.start(home, Map.of())) {
            var secured = new HashMap<>(SASL_BESIDE_PLAINTEXT);
            secured.put("listeners", secured.get("advertised.listeners"));
            cluster.addBroker(4, secured);
            cluster.addBroker(5, Map.of("admin.listeners", AdminPages.ANY_PORT, "admin.page.actions", "all"));
            assertOff("add-user", USER);
        }
    }

    @Test
    @Tag("slow")
    void theSettingAllowsTheRest() throws Exception {
        start(ACLS, "true");
        assertAdministers();
    }

    @Test
    @Tag("slow")
    void aNodeWithoutSecurityNeedsNoSetting() throws Exception {
        start(Map.of(), null);
        assertAdministers();
    }
}
