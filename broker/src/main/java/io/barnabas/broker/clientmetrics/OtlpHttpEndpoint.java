package io.barnabas.broker.clientmetrics;

import java.io.IOException;
import java.util.Map;

import io.barnabas.broker.client.http.BoundedHttpClient;
import io.barnabas.broker.client.http.CallLimits;
import io.barnabas.broker.client.http.NoResponseException;
import io.barnabas.broker.client.http.OutgoingRequest;
import io.barnabas.broker.client.http.ReceivedResponse;
import io.barnabas.broker.client.http.ResponseTooLargeException;
import io.barnabas.broker.config.OtlpUrl;

/** Sends OTLP over HTTP, on one connection. */
public final class OtlpHttpEndpoint implements OtlpEndpoint {
    private static final int MAX_RESPONSE_BYTES = 64 << 10;
    private static final String PROTOBUF = "application/x-protobuf";

    private final OtlpUrl url;
    private final BoundedHttpClient http =
            new BoundedHttpClient(CallLimits.of(OtlpExporter.TIMEOUT_MS, MAX_RESPONSE_BYTES));

    public OtlpHttpEndpoint(OtlpUrl url) {
        this.url = url;
    }

    @Override
    public OtlpResponse post(byte[] body) throws IOException {
        var login =
                url.authorization().map(value -> Map.of("Authorization", value)).orElse(Map.of());
        ReceivedResponse response;
        try {
            response = http.send(OutgoingRequest.of("POST", url.target(), PROTOBUF)
                    .withHeaders(login)
                    .withBody(PROTOBUF, body));
        } catch (ResponseTooLargeException e) {
            // The status still says whether the metrics were taken.
            response = e.beginning();
        } catch (NoResponseException e) {
            throw new IOException(e.discreetReason(), e.getCause());
        }
        return OtlpResponse.of(response.status(), response.header("Retry-After").orElse(null), response.body());
    }

    @Override
    public void abort() {
        http.abort();
    }

    @Override
    public String toString() {
        return url.toString();
    }
}
