package io.barnabas.broker.security.sasl;

import java.nio.ByteBuffer;

import io.barnabas.broker.request.Connection;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.RequestHeader;
import io.barnabas.protocol.message.ResponseHeader;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.barnabas.protocol.wire.WireReader;
import io.barnabas.protocol.wire.WireWriter;

/**
 * A request of a client that logs in. Its methods throw {@link MalformedMessageException} for bytes that they cannot
 * read.
 */
record LoginRequest(RequestContext context, WireReader body, int sizeBytes) {
    /** The heap that a message may take beyond its own size. */
    private static final int EXTRA_HEAP_BYTES = 64 << 10;

    /** Reads the header. */
    static LoginRequest read(byte[] frame, Connection connection) {
        var start = new WireReader(ByteBuffer.wrap(frame));
        // The key stays out of the message: a client that skips the handshake has its password here.
        var api = ApiKey.of(start.int16()).orElseThrow(() -> new MalformedMessageException("its API key is unknown"));
        short version = start.int16();
        var reader = new WireReader(ByteBuffer.wrap(frame), (long) frame.length + EXTRA_HEAP_BYTES);
        var header = RequestHeader.read(reader, api.requestHeaderVersion(version));
        var clientId = header.clientId() == null ? "" : header.clientId();
        return new LoginRequest(
                new RequestContext(connection, api, version, header.correlationId(), clientId), reader, frame.length);
    }

    ApiKey api() {
        return context.api();
    }

    short version() {
        return context.apiVersion();
    }

    boolean hasKnownVersion() {
        return version() >= api().lowestVersion() && version() <= api().highestVersion();
    }

    /** Reads the body. Call it only once. */
    ApiMessage message() {
        if (!hasKnownVersion()) {
            throw new MalformedMessageException("this version of " + api() + " is unknown");
        }
        return api().readRequest(body, version());
    }

    /** Encodes a response, in version 0 if the version of the request is unknown. */
    ByteBuffer answer(ApiMessage response) {
        short version = hasKnownVersion() ? version() : 0;
        var writer = new WireWriter();
        new ResponseHeader().correlationId(context.correlationId()).write(writer, api().responseHeaderVersion(version));
        response.write(writer, version);
        return ByteBuffer.wrap(writer.toByteArray());
    }
}
