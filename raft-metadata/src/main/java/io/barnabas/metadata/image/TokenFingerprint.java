package io.barnabas.metadata.image;

import java.util.List;

import io.barnabas.protocol.metadata.TokenFingerprintRecord;
import io.barnabas.protocol.wire.ApiMessage;

/** The fingerprint of the secret with which the newest delegation token was issued. */
public final class TokenFingerprint {
    private TokenFingerprint() {}

    /** Null if Barnabas has not issued a token yet. */
    public static String of(MetadataImage image) {
        return image.own().tokenFingerprint();
    }

    public static List<ApiMessage> records(MetadataImage image, String fingerprint) {
        return LegacyConfigRecords.ifNeeded(image, null, new TokenFingerprintRecord().fingerprint(fingerprint));
    }
}
