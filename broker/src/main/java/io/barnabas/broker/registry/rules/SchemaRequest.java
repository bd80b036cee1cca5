package io.barnabas.broker.registry.rules;

import io.barnabas.broker.registry.state.SchemaContent;

/**
 * A schema that a client registers, looks up or checks.
 *
 * @param id not positive if the registry is to choose it
 * @param version likewise
 */
public record SchemaRequest(SchemaContent content, int id, int version, boolean normalize) {
    public static SchemaRequest of(SchemaContent content) {
        return new SchemaRequest(content, 0, 0, false);
    }
}
