package io.barnabas.broker.tool.command;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import com.sun.net.httpserver.HttpServer;
import io.barnabas.broker.schema.RegistryUrls;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The credentials of a client file reach only the registry that they are for. */
@Tag("slow")
class RegistryCredentialsIT extends OnOneBroker {
    private static final String NONE = "no credentials";
    private static final String TOKEN = "bearer.auth.token=secret";

    /** The paths and credentials that the server has seen. */
    private final Set<String> paths = ConcurrentHashMap.newKeySet();

    private final Set<String> seen = ConcurrentHashMap.newKeySet();
    private HttpServer server;
    private String url;

    @BeforeEach
    void startServerThatRedirects() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        url = "http://127.0.0.1:" + server.getAddress().getPort();
        server.createContext("/", exchange -> {
            paths.add(exchange.getRequestURI().getPath());
            seen.add(Objects.toString(exchange.getRequestHeaders().getFirst("Authorization"), NONE));
            exchange.getResponseHeaders().add("Location", url + "/moved");
            exchange.sendResponseHeaders(307, -1);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
        assertEquals(List.of(), paths.stream().filter("/moved"::equals).toList(), "A redirect was followed");
    }

    @ParameterizedTest
    @ValueSource(strings = {TOKEN, "basic.auth.user.info=a:b", "schema.registry.basic.auth.user.info=a:b"})
    void anotherServerGetsNone(String credentials) throws IOException {
        var options = " --schema-registry " + url + " --command-config "
                + file(credentials + "\nschema.registry.url=" + url.replace("http", "https"));
        run(0, "\0\0\0\0\1\2\n", "produce framed");

        run(1, "", "schema list" + options, "does not get the client file's credentials");
        run(1, "1\n", "produce framed" + options);
        run(2, "", "consume framed" + options);

        assertEquals(Set.of(NONE), seen);
    }

    @Test
    void aFileWithThisServerOrWithNoneGivesThem() throws IOException {
        for (var own : List.of("", "\nschema.registry.url=" + url + "/contexts/.eu")) {
            run(1, "", "schema list --schema-registry " + url + " --command-config " + file(TOKEN + own));
        }
        assertEquals(Set.of("Bearer secret"), seen);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            https://a.example         | HTTPS://A.example:443/x   | true
            http://a:1,http://b_c:1   | http://u:p@b_c:1          | true
            http://localhost:1        | http://127.0.0.1:1        | true
            https://a:1               | http://a:1                | false
            http://a:1                | http://a:2                | false
            http://a:1                | http://a:1,http://b:1     | false
            http://a:1                | http://a:1@b:1            | false
            a:1                       | http://a:1                | false
            """)
    void aServerIsItsSchemeHostAndPort(String known, String urls, boolean isIncluded) {
        assertEquals(isIncluded, RegistryUrls.include(known, urls));
    }
}
