package io.barnabas.broker.tool.command;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import com.sun.net.httpserver.HttpServer;
import io.barnabas.harness.AcceptLoop;
import io.barnabas.harness.FreePorts;
import org.apache.commons.io.IOUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** {@code produce} and {@code consume} go on without the registry of a client file only if none answers. */
@Tag("slow")
class RegistryRefusalIT extends OnOneBroker {
    private static final String FRAMED = "\0\0\0\0\1\2\n";
    private static final String ANY_PATH = "";

    private record Reply(int status, String body) {}

    private final Map<String, Reply> replies = new ConcurrentHashMap<>();
    private HttpServer server;
    private String url;

    @BeforeEach
    void startRegistry() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        url = "http://127.0.0.1:" + server.getAddress().getPort();
        server.createContext("/", exchange -> {
            var reply = replies.getOrDefault(exchange.getRequestURI().getPath(), replies.get(ANY_PATH));
            exchange.sendResponseHeaders(reply.status(), 0);
            exchange.getResponseBody().write(json(reply.body()).getBytes(UTF_8));
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stopRegistry() {
        server.stop(0);
    }

    private static String with(String urls) throws IOException {
        return " --command-config " + file("schema.registry.url=" + urls);
    }

    private static String unusedAddress() {
        return "127.0.0.1:" + FreePorts.take(1).get(0);
    }

    private static void assertNothingIsWritten(String options, String notice) {
        run(1, "1|1\n", "produce refused --key-separator |" + options, notice);
        assertFalse(output("topic list").contains("refused"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            401 | {'error_code':401}
            403 | Forbidden
            302 | Log in
            429 | Slow down
            500 | Failed
            503 | {'error_code':50302}
            200 | {'id':1,'schema':'no schema'}
            """)
    void anAnswerIsNoSilence(int status, String body) throws IOException {
        replies.put(ANY_PATH, new Reply(status, body));
        var topic = "answered-" + status;
        run(0, FRAMED, "produce " + topic);

        assertNothingIsWritten(with(url + ",http://" + unusedAddress()), "--schema-registry none");
        run(2, "", "consume " + topic + with(url), "is not decoded");
    }

    /** The subject may be in another context. A user who may never list them has never been given its schema. */
    @ParameterizedTest
    @CsvSource({"429, 1", "500, 1", "503, 1", "403, 0", "404, 0", "501, 0"})
    void aPassingFailureToListTheContextsIsNoMissingSubject(int status, int exitCode) throws IOException {
        replies.put(ANY_PATH, new Reply(404, "{'error_code':40401}"));
        replies.put("/contexts", new Reply(status, "{'error_code':" + status + "}"));

        var topic = "contexts-" + status;
        run(exitCode, "1\n", "produce " + topic + with(url));

        assertEquals(exitCode == 0, output("topic list").contains(topic));
    }

    @Test
    void aGroupDoesNotPassWhatWasRefused() throws IOException {
        replies.put(ANY_PATH, new Reply(401, "{'error_code':401}"));
        run(0, FRAMED, "produce grouped");

        run(2, "", "consume grouped --group g" + with(url), "The registry refuses", "The group stops");

        assertEquals(FRAMED, output("consume grouped --group g"));
    }

    @Test
    void keysAreNotWrittenAsTextIfTheirSubjectIsRefused() throws IOException {
        replies.put(ANY_PATH, new Reply(403, "{'error_code':40301}"));
        for (var topic : List.of("refused", "raw")) {
            replies.put(
                    "/subjects/" + topic + "-value/versions/latest", new Reply(200, "{'id':1,'schema':'\\'int\\''}"));
        }

        assertNothingIsWritten(with(url), "--raw-keys");
        assertNothingIsWritten(" --schema-registry " + url, "--raw-keys");
        run(0, "1|1\n", "produce raw --key-separator | --raw-keys" + with(url));
        assertEquals("1\t" + FRAMED, output("consume raw --keys"));
    }

    @Test
    void aFailureOfTlsIsNoSilence() throws IOException {
        try (var listener =
                new AcceptLoop(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), IOUtils::closeQuietly)) {
            assertNothingIsWritten(with("https://127.0.0.1:" + listener.port()), "--schema-registry none");
        }
    }

    /** The file is that of an application, whose container has the truststore. */
    @Test
    void unusableCredentialsCountOnlyIfAServerIsThere() throws IOException {
        var keys = "\nschema.registry.ssl.truststore.location=/missing/trust.jks";
        run(0, "1\n", "produce without-keys" + with("https://" + unusedAddress() + keys), "written as plain text");
        try (var listener =
                new AcceptLoop(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), IOUtils::closeQuietly)) {
            assertNothingIsWritten(with("https://127.0.0.1:" + listener.port() + keys), "cannot be used");
        }
    }

    @ParameterizedTest
    @CsvSource({"404, http", "502, http", "503, https", "504, https"})
    void scriptsGoOnWhereNoRegistryAnswers(int statusOfProxy, String scheme) throws IOException {
        replies.put(ANY_PATH, new Reply(statusOfProxy, "Nothing here"));
        var topic = "silent-" + statusOfProxy;
        var options = with(url + "," + scheme + "://" + unusedAddress());

        run(0, "a|" + FRAMED, "produce " + topic + " --key-separator |" + options, "written as plain text");

        assertEquals(
                "a\t" + FRAMED,
                run(0, "", "consume " + topic + " --keys" + options, "are not decoded")
                        .out());
    }
}
