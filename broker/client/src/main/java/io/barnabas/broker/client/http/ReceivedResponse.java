package io.barnabas.broker.client.http;

import java.io.IOException;
import java.net.http.HttpHeaders;
import java.util.Optional;

import io.barnabas.broker.text.TextReader;

import static java.nio.charset.StandardCharsets.UTF_8;

/** What an HTTP server has responded. */
public final class ReceivedResponse {
    private final int status;
    private final HttpHeaders headers;
    private final byte[] body;

    ReceivedResponse(int status, HttpHeaders headers, byte[] body) {
        this.status = status;
        this.headers = headers;
        this.body = body;
    }

    public int status() {
        return status;
    }

    public Optional<String> header(String name) {
        return headers.firstValue(name);
    }

    public byte[] body() {
        return body;
    }

    public String text() throws IOException {
        return TextReader.decode(body, UTF_8);
    }
}
