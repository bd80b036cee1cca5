package io.barnabas.broker.client.http;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.text.TextReader;

import static java.nio.charset.StandardCharsets.UTF_8;

/** What an HTTP server has responded. */
public final class ReceivedResponse {
    private final int status;
    private final Map<String, List<String>> headers;
    private final byte[] body;

    ReceivedResponse(int status, Map<String, List<String>> headers, byte[] body) {
        this.status = status;
        this.headers = headers;
        this.body = body;
    }

    public int status() {
        return status;
    }

    public Optional<String> header(String name) {
        return headers.entrySet().stream()
                .filter(header -> name.equalsIgnoreCase(header.getKey()))
                .flatMap(header -> header.getValue().stream())
                .findFirst();
    }

    public byte[] body() {
        return body;
    }

    public String text() throws IOException {
        return TextReader.decode(body, UTF_8);
    }
}
