package io.barnabas.broker.testing;

import java.util.Base64;
import java.util.function.UnaryOperator;

import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.protocol.metadata.UserScramCredentialRecord;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The messages of a SCRAM client, which a test can bend.
 *
 * @param user as it stands in the message
 * @param extensions each begins with a comma
 */
public record ScramLogin(ScramAlgorithm scram, String user, String password, String extensions) {
    public static final String NONCE = "fyko+d2lbbFgONRv9qkxdawL";

    public ScramLogin(ScramAlgorithm scram, String user, String password) {
        this(scram, user, password, "");
    }

    /** What the metadata holds for this user. */
    public UserScramCredentialRecord record(byte[] salt, int iterations) {
        var salted = scram.saltedPassword(password, salt, iterations);
        return new UserScramCredentialRecord()
                .name(user.replace("=2C", ",").replace("=3D", "="))
                .mechanism(scram.type())
                .salt(salt)
                .iterations(iterations)
                .storedKey(scram.storedKey(salted))
                .serverKey(scram.serverKey(salted));
    }

    public byte[] first() {
        return ("n,," + bare()).getBytes(UTF_8);
    }

    public byte[] last(byte[] challenge) {
        return last(challenge, nonce -> nonce);
    }

    /** The last message, with a correct proof for a nonce that may be wrong. */
    public byte[] last(byte[] challenge, UnaryOperator<String> changeNonce) {
        var text = new String(challenge, UTF_8);
        var parts = text.split(",", -1);
        var salt = Base64.getDecoder().decode(parts[1].substring(2));
        var salted = scram.saltedPassword(password, salt, Integer.parseInt(parts[2].substring(2)));
        var start = "c=biws,r=" + changeNonce.apply(parts[0].substring(2));
        var proof = scram.hmac(scram.storedKey(salted), (bare() + "," + text + "," + start).getBytes(UTF_8));
        var clientKey = scram.clientKey(salted);
        for (int i = 0; i < proof.length; i++) {
            proof[i] ^= clientKey[i];
        }
        return (start + ",p=" + Base64.getEncoder().encodeToString(proof)).getBytes(UTF_8);
    }

    private String bare() {
        return "n=" + user + ",r=" + NONCE + extensions;
    }
}
