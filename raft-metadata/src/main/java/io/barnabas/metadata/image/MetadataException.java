package io.barnabas.metadata.image;

import io.barnabas.protocol.wire.ApiMessage;

/**
 * Thrown for a metadata record that contradicts earlier records, or has a type that this version cannot keep. Applying
 * a committed record must never fail, so a node that sees this has to stop.
 */
public final class MetadataException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MetadataException(String message) {
        super(message);
    }

    static MetadataException unsupported(ApiMessage record) {
        return new MetadataException(
                "The metadata log holds a " + record.getClass().getSimpleName()
                        + ", which this version does not support. Start the version that wrote it.");
    }
}
