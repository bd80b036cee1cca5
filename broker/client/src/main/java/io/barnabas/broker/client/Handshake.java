package io.barnabas.broker.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.ApiVersionsResponse.ApiVersion;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.WireReader;

/**
 * The requests with which a connection begins, and the versions on which they agree. It does no I/O: the connection
 * sends {@link #request} and passes each response to {@link #accept}, until the handshake {@link #isDone}.
 */
final class Handshake {
    /** Our own APIs have this key or a higher one. ApiVersions responses do not list them. */
    private static final int FIRST_OWN_KEY = 1_000;

    private final HostPort address;
    /** All brokers since Kafka 2.4 know this version, so most handshakes need one request. */
    private short version = 3;

    private ApiVersionsResponse supported;

    Handshake(HostPort address) {
        this.address = address;
    }

    boolean isDone() {
        return supported != null;
    }

    ApiMessage request() {
        return new ApiVersionsRequest().clientSoftwareName("barnabas-tool").clientSoftwareVersion("1");
    }

    /** The version of {@link #request}. */
    short version() {
        return version;
    }

    /** Takes the body of the response to {@link #request}. */
    void accept(ByteBuffer body) throws IOException {
        var error = ErrorCode.of(new WireReader(body.duplicate()).int16());
        if (error == ErrorCode.UNSUPPORTED_VERSION && version > 0) {
            // A broker that does not know the version answers in version 0, and may name those that it knows.
            var refusal = ApiVersionsResponse.read(new WireReader(body), (short) 0);
            int highest = find(refusal, ApiKey.API_VERSIONS)
                    .map(known -> (int) known.maxVersion())
                    .orElse(0);
            version = (short) Math.max(0, Math.min(version - 1, highest));
        } else if (error == ErrorCode.NONE) {
            supported = ApiVersionsResponse.read(new WireReader(body), version);
        } else {
            throw new IOException("it refuses ApiVersions requests with " + error);
        }
    }

    /** The node's response to ApiVersions. */
    ApiVersionsResponse supported() {
        return supported;
    }

    /**
     * The highest version of an API that both sides know.
     *
     * @throws ApiException if there is none
     */
    short versionOf(ApiKey api) {
        if (api.id() >= FIRST_OWN_KEY) {
            return api.highestVersion();
        }
        return find(supported, api)
                .filter(known ->
                        known.minVersion() <= api.highestVersion() && known.maxVersion() >= api.lowestVersion())
                .map(known -> (short) Math.min(known.maxVersion(), api.highestVersion()))
                .orElseThrow(() -> new ApiException(
                        ErrorCode.UNSUPPORTED_VERSION,
                        "The broker at " + address + " does not support " + api.title() + " requests."
                                + (find(supported, ApiKey.METADATA).isPresent()
                                        ? ""
                                        : " This port is for controllers. Use the port for clients.")));
    }

    private static Optional<ApiVersion> find(ApiVersionsResponse response, ApiKey api) {
        return response.apiKeys().stream()
                .filter(known -> known.apiKey() == api.id())
                .findFirst();
    }
}
