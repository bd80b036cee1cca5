package io.barnabas.broker.web;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.barnabas.broker.testing.CapturedLog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Sends the same requests to the web page of a node as a browser. */
final class PageClient {
    private static final long DEADLINE_S = 60;
    private static final String BEFORE_URL = "/readyz are at ";

    private final HttpClient http = HttpClient.newHttpClient();
    private final ObjectMapper json = new ObjectMapper();
    private final String url;

    private PageClient(String url) {
        this.url = url;
    }

    static PageClient at(int port) {
        return new PageClient("http://127.0.0.1:" + port);
    }

    /** Waits until a node has logged the address of its page. */
    static PageClient of(CapturedLog log, int which) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_S);
        while (log.lines(BEFORE_URL).size() <= which) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("No admin endpoint was opened: " + log.lines());
            }
            TimeUnit.MILLISECONDS.sleep(10);
        }
        String line = log.lines(BEFORE_URL).get(which);
        return new PageClient(line.substring(line.indexOf(BEFORE_URL) + BEFORE_URL.length()));
    }

    HttpResponse<String> get(String path, String... headers) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(url + path));
        return http.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** @param parameters name, value, name, value … */
    JsonNode ask(int status, String question, String... parameters) throws Exception {
        var query = new StringBuilder("/api/").append(question);
        for (int i = 0; i < parameters.length; i += 2) {
            query.append(i == 0 ? '?' : '&')
                    .append(parameters[i])
                    .append('=')
                    .append(URLEncoder.encode(parameters[i + 1], UTF_8));
        }
        var response = get(query.toString());
        assertEquals(status, response.statusCode(), response.body());
        return json.readTree(response.body());
    }

    /** Repeats a request until the response is as expected. */
    JsonNode await(Predicate<JsonNode> expected, String question, String... parameters) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_S);
        while (true) {
            var answer = ask(200, question, parameters);
            if (expected.test(answer)) {
                return answer;
            }
            if (System.nanoTime() > deadline) {
                throw new AssertionError(question + " still answers " + answer);
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    /**
     * Returns the status line of the response to a request with this Host header. Java's HTTP client cannot set that
     * header.
     */
    String statusFor(String host) throws IOException {
        return status("GET /api/cluster HTTP/1.1", host);
    }

    /** @param request the first line of the request */
    String status(String request, String host) throws IOException {
        var answer = response(request, host);
        return answer.substring(0, answer.indexOf("\r\n"));
    }

    /** The whole response, with its status line and headers. */
    String response(String request, String host) throws IOException {
        var address = URI.create(url);
        try (var socket = new Socket(address.getHost(), address.getPort())) {
            socket.getOutputStream()
                    .write((request + "\r\nHost: " + host + "\r\nConnection: close\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    static JsonNode find(JsonNode all, String key, String value) {
        for (var one : all) {
            if (one.get(key).asText().equals(value)) {
                return one;
            }
        }
        throw new AssertionError("There is no " + value + " in " + all);
    }
}
