package io.barnabas.broker.security.sasl.mechanism;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.request.ClientPrincipal.Proof;
import io.barnabas.broker.security.token.TokenSecret;
import io.barnabas.metadata.image.MetadataHistory;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.metadata.UserScramCredentialRecord;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Finds the users and delegation tokens of one SCRAM mechanism in the metadata. A name that does not exist gets a salt
 * as well, the same one on each node and at each attempt, so that nobody can probe for names. Any thread.
 */
final class ScramAccounts {
    private static final int MAX_CACHED_TOKENS = 1_000;
    /** Kafka's tools make a salt from this many random bits, which they write as digits and small letters. */
    private static final int TEXT_SALT_BITS = 130;

    private static final int MAX_USERS_FOR_MODEL = 16;

    /**
     * Stands in for the id of an era until the cluster has one. A user's keys must not: the salts would then let anybody
     * guess that user's password offline.
     */
    private static final String SECRET_OF_PROCESS = HexFormat.of().formatHex(ScramAlgorithm.newSalt());

    private final ScramAlgorithm scram;
    private final TokenSecret tokenSecret;
    /** The keys of a token take milliseconds to derive. The token that was used longest ago comes first. */
    private final Map<String, UserScramCredentialRecord> ofTokens = new LinkedHashMap<>(16, 0.75f, true);

    /**
     * What a name stands for.
     *
     * @param principal null if nobody can log in with this name
     * @param description for the log
     */
    record Account(UserScramCredentialRecord keys, ClientPrincipal principal, long expiresAtMs, String description) {
        static Account closed(UserScramCredentialRecord keys, String why) {
            return new Account(keys, null, 0, why);
        }
    }

    /** Takes null for the secret if delegation tokens are off. */
    ScramAccounts(ScramAlgorithm scram, TokenSecret tokenSecret) {
        this.scram = scram;
        this.tokenSecret = tokenSecret;
    }

    Account user(MetadataImage image, String name) {
        // Made in any case, so that both cases take the same time.
        var decoy = decoy(image, name);
        var keys = image.scram().credential(name, scram.type());
        if (keys == null) {
            // An unknown name stays out of the log, because it may be a password in the wrong place.
            return Account.closed(
                    decoy,
                    image.scram().users().contains(name)
                            ? "the user " + name + " has a password only for the other SCRAM mechanism"
                            : "there is no SCRAM user of this name");
        }
        if (keys.iterations() < ScramAlgorithm.MIN_ITERATIONS
                || keys.storedKey().length == 0
                || keys.serverKey().length == 0) {
            return Account.closed(decoy, "the stored password of the user " + name + " is too weak; set it again");
        }
        return new Account(keys, ClientPrincipal.user(name, Proof.CREDENTIALS), Long.MAX_VALUE, "the user " + name);
    }

    Account token(MetadataImage image, String id, long nowMs) {
        var salt = asText(seed(image, "token:" + id));
        var decoy = withoutPassword(salt, ScramAlgorithm.MIN_ITERATIONS);
        var token = image.tokens().byId(id);
        if (tokenSecret == null) {
            return Account.closed(decoy, "it has a delegation token, but this node has no " + TokenSecret.KEY);
        }
        if (token == null) {
            return Account.closed(decoy, "there is no delegation token with this id");
        }
        var description = "the delegation token " + id;
        if (token.expirationTimestamp() <= nowMs) {
            return Account.closed(decoy, description + " has expired");
        }
        // As in Kafka, the holder is a User, whatever type the owner has.
        var holder = ClientPrincipal.user(ClientPrincipal.nameOf(token.owner()), Proof.DELEGATION_TOKEN);
        return new Account(keysOfToken(id, salt), holder, token.expirationTimestamp(), description);
    }

    private synchronized UserScramCredentialRecord keysOfToken(String id, byte[] salt) {
        var keys = ofTokens.computeIfAbsent(id, absent -> {
            var salted = scram.saltedPassword(tokenSecret.password(id), salt, ScramAlgorithm.MIN_ITERATIONS);
            return new UserScramCredentialRecord()
                    .salt(salt)
                    .iterations(ScramAlgorithm.MIN_ITERATIONS)
                    .storedKey(scram.storedKey(salted))
                    .serverKey(scram.serverKey(salted));
        });
        if (ofTokens.size() > MAX_CACHED_TOKENS) {
            ofTokens.remove(ofTokens.keySet().iterator().next());
        }
        return keys;
    }

    /** Has the iterations and the kind of salt of a real user, because both depend on the tool that made the users. */
    private UserScramCredentialRecord decoy(MetadataImage image, String name) {
        var seed = seed(image, "user:" + name);
        var model = image.scram().users().stream()
                .limit(MAX_USERS_FOR_MODEL)
                .map(user -> image.scram().credential(user, scram.type()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseGet(() -> withoutPassword(asText(seed), ScramAlgorithm.MIN_ITERATIONS));
        var salt =
                isText(model.salt()) ? asText(seed) : Arrays.copyOf(seed, Math.min(seed.length, model.salt().length));
        return withoutPassword(salt, Math.max(ScramAlgorithm.MIN_ITERATIONS, model.iterations()));
    }

    private byte[] seed(MetadataImage image, String name) {
        var era = image.history().oldestEra();
        var secret = era.equals(MetadataHistory.FIRST_ERA) ? SECRET_OF_PROCESS : era;
        return ScramAlgorithm.SHA_512.hmac(secret.getBytes(UTF_8), (scram.mechanism() + name).getBytes(UTF_8));
    }

    private UserScramCredentialRecord withoutPassword(byte[] salt, int iterations) {
        var noKey = new byte[scram.keyBytes()];
        return new UserScramCredentialRecord()
                .salt(salt)
                .iterations(iterations)
                .storedKey(noKey)
                .serverKey(noKey);
    }

    private static byte[] asText(byte[] seed) {
        return new BigInteger(1, seed)
                .shiftRight(seed.length * Byte.SIZE - TEXT_SALT_BITS)
                .toString(Character.MAX_RADIX)
                .getBytes(UTF_8);
    }

    private static boolean isText(byte[] salt) {
        return IntStream.range(0, salt.length).allMatch(i -> Character.digit(salt[i], Character.MAX_RADIX) >= 0);
    }
}
