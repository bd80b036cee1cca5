package io.barnabas.broker.client.schema.codec;

import java.io.IOException;

import io.barnabas.broker.client.schema.SchemaType;

/** The work of one language of schemas. {@link GuardedCodecs} explains its failures. */
interface FormatCodec {
    SchemaType type();

    String decode(byte[] data) throws IOException;

    byte[] encode(JsonInput input) throws IOException;
}
