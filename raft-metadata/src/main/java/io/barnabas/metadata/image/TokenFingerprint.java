package io.barnabas.metadata.image;

import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.protocol.metadata.ConfigRecord;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Stores the fingerprint of the secret with which the newest delegation token was issued. Like the {@link History}, it is
 * a config of a resource that no request can name, so that earlier releases keep it.
 */
public final class TokenFingerprint {
    private static final ResourceType TYPE = ResourceType.BROKER_LOGGER;
    private static final String RESOURCE = "delegation-tokens";
    private static final String KEY = "fingerprint";

    private TokenFingerprint() {}

    /** Null if Barnabas has not issued a token yet. */
    public static String of(MetadataImage image) {
        return image.configs().of(TYPE, RESOURCE).get(KEY);
    }

    public static ConfigRecord toRecord(String fingerprint) {
        return new ConfigRecord()
                .resourceType(TYPE.id())
                .resourceName(RESOURCE)
                .name(KEY)
                .value(fingerprint);
    }

    /** Whether a record holds the fingerprint, which only Barnabas uses. */
    public static boolean isOwn(ApiMessage record) {
        return record instanceof ConfigRecord config
                && config.resourceType() == TYPE.id()
                && config.resourceName().equals(RESOURCE);
    }
}
