package io.barnabas.broker.security.sasl.mechanism;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Reads the two messages of a SCRAM client (RFC 5802, section 7). As in Kafka, there is no channel binding. */
final class ScramMessages {
    /** A login keeps the first message while it waits for the second one. */
    static final int MAX_FIRST_BYTES = 2 << 10;

    /** The last message can have the client's nonce twice. */
    static final int MAX_FINAL_BYTES = 3 * MAX_FIRST_BYTES;

    private static final String NAME = "(?:[^\\x00=,]++|=2C|=3D)++";
    private static final String NONCE = "[\\x21-\\x7E&&[^,]]++";
    private static final String EXTENSION = ",[A-Za-z]++=[^\\x00,]++";
    private static final String BASE64 = "[A-Za-z0-9+/]*+={0,2}";
    private static final Pattern FIRST = Pattern.compile("n,(?:a=(?<actsAs>" + NAME + "))?,(?<bare>n=(?<user>" + NAME
            + "),r=(?<nonce>" + NONCE + ")(?<extensions>(?:" + EXTENSION + ")*+))");
    private static final Pattern FINAL = Pattern.compile("(?<signed>c=(?<binding>" + BASE64 + "),r=(?<nonce>" + NONCE
            + ")(?:(?!,p=)" + EXTENSION + ")*+),p=(?<proof>" + BASE64 + ")");
    private static final Pattern OF_TOKEN = Pattern.compile(",tokenauth=(?i:true)(?:,|$)");

    private ScramMessages() {}

    /**
     * The first message.
     *
     * @param actsAs the authorization id; the user if there is none
     * @param isToken whether the user is the id of a delegation token
     * @param header what comes before the bare part
     * @param bare the part that the proof covers
     */
    record First(String user, String actsAs, String nonce, boolean isToken, String header, String bare) {
        /**
         * Whether the last message repeats the header. Some clients always repeat one without an authorization id, which
         * means the same, because the id must be that of the user.
         */
        boolean isBoundBy(Final last) {
            return Stream.of(header, "n,,")
                    .map(text -> Base64.getEncoder().encodeToString(text.getBytes(UTF_8)))
                    .anyMatch(last.binding()::equals);
        }
    }

    /**
     * The last message.
     *
     * @param binding the header of the first message, in Base64
     * @param signed the part that the proof covers
     */
    record Final(String binding, String nonce, ByteBuffer proof, String signed) {}

    /** Empty if the message is malformed or too long. */
    static Optional<First> first(byte[] message) {
        var parts = FIRST.matcher(message.length > MAX_FIRST_BYTES ? "" : new String(message, UTF_8));
        if (!parts.matches()) {
            return Optional.empty();
        }
        var user = unescape(parts.group("user"));
        return Optional.of(new First(
                user,
                parts.group("actsAs") == null ? user : unescape(parts.group("actsAs")),
                parts.group("nonce"),
                OF_TOKEN.matcher(parts.group("extensions")).find(),
                parts.group().substring(0, parts.start("bare")),
                parts.group("bare")));
    }

    /** Empty if the message is malformed or too long. */
    static Optional<Final> last(byte[] message) {
        var parts = FINAL.matcher(message.length > MAX_FINAL_BYTES ? "" : new String(message, UTF_8));
        return parts.matches()
                ? decode(parts.group("proof"))
                        .map(proof ->
                                new Final(parts.group("binding"), parts.group("nonce"), proof, parts.group("signed")))
                : Optional.empty();
    }

    private static String unescape(String name) {
        return name.replace("=2C", ",").replace("=3D", "=");
    }

    /**
     * Decodes through a stream, which is plain Java. For arrays, some JDKs use machine code that writes out of bounds
     * (CVE-2026-114938).
     */
    private static Optional<ByteBuffer> decode(String base64) {
        try (var in = Base64.getDecoder().wrap(new ByteArrayInputStream(base64.getBytes(UTF_8)))) {
            return Optional.of(ByteBuffer.wrap(in.readAllBytes()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
