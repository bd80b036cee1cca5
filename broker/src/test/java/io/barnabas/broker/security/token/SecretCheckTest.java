package io.barnabas.broker.security.token;

import java.util.List;
import java.util.Map;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.metadata.DelegationTokenRecord;
import io.barnabas.protocol.metadata.TokenFingerprintRecord;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SecretCheckTest {
    private static MetadataChange issued(MetadataImage before, String tokenId, String secret) {
        var records = List.of(
                new DelegationTokenRecord().tokenId(tokenId),
                new TokenFingerprintRecord().fingerprint(new TokenSecret(secret).fingerprint()));
        return MetadataChange.of(before, records, before.index() + 1);
    }

    private static String warning(String secret, MetadataChange change) {
        var config = BrokerConfig.of(Map.of(
                "process.roles",
                "broker,controller",
                "node.id",
                "1",
                "listeners",
                "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
                "controller.quorum.voters",
                "1@localhost:9093",
                "controller.listener.names",
                "CONTROLLER",
                TokenSecret.KEY,
                secret));
        return new SecretCheck(config).warning(change).orElse("");
    }

    @Test
    void aNodeWithAnotherSecretIsWarnedOnce() {
        var first = issued(MetadataImage.EMPTY, "a", "right");

        assertEquals("", warning("right", first));
        assertTrue(warning("wrong", first).contains("is not the one with which"));
        assertTrue(warning("", first).contains("is not set"));
        assertEquals("", warning("wrong", issued(first.after(), "b", "right")));
        assertTrue(warning("right", issued(first.after(), "b", "new")).contains("is not the one with which"));
    }
}
