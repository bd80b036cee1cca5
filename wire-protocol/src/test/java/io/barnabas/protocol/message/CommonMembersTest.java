package io.barnabas.protocol.message;

import java.util.List;

import io.barnabas.protocol.metadata.ConfigRecord;
import io.barnabas.protocol.metadata.UserScramCredentialRecord;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CommonMembersTest {
    private static final String SECRET = "open sesame";

    @Test
    void aThrottleTimeIsSetOnlyInVersionsThatHaveOne() {
        ApiMessage response = new MetadataResponse();
        response.throttle(70, (short) 3);
        assertEquals(70, response.throttleTimeMs());
        response.throttle(70, (short) 2);
        assertEquals(0, response.throttleTimeMs());

        ApiMessage without = new SaslHandshakeResponse();
        without.throttle(70, (short) 1);
        assertEquals(0, without.throttleTimeMs());
    }

    @Test
    void aChangedDefaultBelongsToOneMessage() {
        var changed = new FetchResponse.PartitionData();
        changed.divergingEpoch().epoch(3);
        changed.abortedTransactions().add(new FetchResponse.AbortedTransaction());
        assertTrue(changed.hasDivergingEpoch());
        assertEquals(1, changed.abortedTransactions().size());

        var other = new FetchResponse.PartitionData();
        assertEquals(-1, other.divergingEpoch().epoch());
        assertEquals(List.of(), other.abortedTransactions());
        assertFalse(other.hasDivergingEpoch());
        assertEquals(new FetchResponse.PartitionData(), other);
    }

    @Test
    void neitherSecretsNorTheirSizesAreShown() {
        byte[] secret = SECRET.getBytes(UTF_8);
        for (Object holder : List.of(
                new SaslAuthenticateRequest().authBytes(secret),
                new SaslAuthenticateResponse().authBytes(secret),
                new AlterUserScramCredentialsRequest.ScramCredentialUpsertion()
                        .salt(secret)
                        .saltedPassword(secret),
                new UserScramCredentialRecord().salt(secret).storedKey(secret).serverKey(secret),
                new ConfigRecord().value(SECRET),
                new RenewDelegationTokenRequest().hmac(secret),
                new CreateDelegationTokenResponse().hmac(secret),
                new AlterConfigsRequest.AlterableConfig().value(SECRET),
                new IncrementalAlterConfigsRequest.AlterableConfig().value(SECRET),
                new DescribeConfigsResponse.DescribeConfigsResourceResult().value(SECRET),
                new DescribeConfigsResponse.DescribeConfigsSynonym().value(SECRET),
                new CreateTopicsRequest.CreatableTopicConfig().value(SECRET))) {
            var shown = holder.toString();
            assertTrue(shown.contains("=hidden"), shown);
            assertFalse(shown.contains(SECRET) || shown.contains(secret.length + " bytes"), shown);
        }
    }
}
