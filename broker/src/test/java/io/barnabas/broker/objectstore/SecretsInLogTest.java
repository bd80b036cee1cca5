package io.barnabas.broker.objectstore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;

import io.barnabas.broker.logging.Logging;
import io.barnabas.harness.TestProcesses;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

import static io.barnabas.broker.objectstore.ScriptedServer.error;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The SDK and its HTTP client log what they send. The set-up of a broker's log needs a process of its own. */
@Tag("slow")
class SecretsInLogTest {
    private static final String SECRET = "hunter2";
    private static final String ASSUMED_ROLE = """
            <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
              <AccessKeyId>assumed</AccessKeyId><SecretAccessKey>hunter2-key</SecretAccessKey>
              <SessionToken>hunter2-session</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
            </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>""";

    @Test
    void theFinestRootLevelShowsNoSecret(@TempDir Path directory) throws IOException {
        var token = Files.writeString(directory.resolve("token"), SECRET + "-of-the-pod");
        try (var server = new ScriptedServer(exchange -> {
            boolean asksForRole = exchange.head().startsWith("POST / ");
            exchange.answer(asksForRole ? 200 : 403, asksForRole ? ASSUMED_ROLE : error("AccessDenied"));
        })) {
            var log = TestProcesses.succeed(
                    TestProcesses.ofJdk("java"),
                    "-XX:TieredStopAtLevel=1",
                    "-cp",
                    System.getProperty("java.class.path"),
                    Puts.class.getName(),
                    server.endpoint(),
                    token.toString());

            assertEquals(
                    3,
                    log.lines().filter(line -> line.contains("DEBUG Refused")).count(),
                    log);
            assertTrue(server.exchanges().stream().anyMatch(sent -> sent.head().contains(SECRET + "-session")));
            assertFalse(log.contains(SECRET), log);
            assertFalse(log.contains("Signature="), log);
        }
    }

    /** Logs a refused put for each source of credentials that has a secret of ours. */
    static final class Puts {
        private Puts() {}

        public static void main(String[] arguments) {
            Logging.start();
            Logging.setLevel(Logging.ROOT, Level.FINEST);
            var environment = Map.of(
                    "AWS_ACCESS_KEY_ID",
                    "id",
                    "AWS_SECRET_ACCESS_KEY",
                    SECRET,
                    "AWS_SESSION_TOKEN",
                    SECRET,
                    "AWS_ROLE_ARN",
                    "arn:aws:iam::1:role/broker",
                    "AWS_ENDPOINT_URL_STS",
                    arguments[0],
                    "AWS_WEB_IDENTITY_TOKEN_FILE",
                    arguments[1]);
            for (var source : List.of(
                    Map.of(StoreKeys.ACCESS_KEY, "id", StoreKeys.SECRET_KEY, SECRET),
                    Map.of(StoreKeys.CREDENTIALS, "environment"),
                    Map.of(StoreKeys.CREDENTIALS, "web-identity"))) {
                var settings = new HashMap<>(source);
                settings.put(StoreKeys.URL, "s3://bucket");
                settings.put(StoreKeys.ENDPOINT, arguments[0]);
                settings.put(StoreKeys.REGION, "eu-west-1");
                try (var store = Stores.open(settings, environment)) {
                    store.put("a", new byte[1]);
                } catch (IOException e) {
                    LoggerFactory.getLogger(Puts.class).debug("Refused", e);
                }
            }
            Logging.flush();
        }
    }
}
