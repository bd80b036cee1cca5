package io.barnabas.broker.client.security;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The signed statement with which a client proves itself to a token endpoint in place of a secret (RFC 7523): ready in
 * a file, or signed here. The files are read each time, because platforms replace them.
 */
final class ClientAssertions {
    private static final String PREFIX = "sasl.oauthbearer.assertion.";
    private static final String READY = PREFIX + "file";
    private static final String PRIVATE_KEY = PREFIX + "private.key.file";
    private static final String TEMPLATE = PREFIX + "template.file";
    private static final String ALLOWED_FILES = "org.apache.kafka.sasl.oauthbearer.allowed.files";

    private final SecuritySettings settings;

    ClientAssertions(SecuritySettings settings) {
        this.settings = settings;
        try {
            next();
        } catch (IOException e) {
            throw new SettingsException("The keys " + PREFIX + "* cannot be used. " + e.getMessage(), e);
        }
    }

    static boolean areConfigured(SecuritySettings settings) {
        return settings.text(READY)
                .or(() -> settings.text(PREFIX + "claim.iss"))
                .isPresent();
    }

    String next() throws IOException {
        if (settings.text(READY).isPresent()) {
            return read(READY).trim();
        }
        var algorithm = settings.text(PREFIX + "algorithm").orElse("RS256").toUpperCase(Locale.ROOT);
        var header = new HashMap<String, Object>();
        var claims = new HashMap<String, Object>();
        for (var name : List.of("aud", "iss", "sub")) {
            settings.text(PREFIX + "claim." + name).ifPresent(value -> claims.put(name, value));
        }
        if (settings.text(TEMPLATE).isPresent()) {
            var template = JsonWebTokens.object(read(TEMPLATE))
                    .orElseThrow(() -> new IOException("The file in " + TEMPLATE + " has no JSON object."));
            copy(template.get("header"), header);
            copy(template.get("payload"), claims);
        }
        header.putAll(Map.of("alg", algorithm, "typ", "JWT"));
        long now = System.currentTimeMillis() / 1000;
        claims.put("iat", now);
        claims.put("exp", now + settings.number(PREFIX + "claim.exp.seconds", 300));
        claims.put("nbf", now - settings.number(PREFIX + "claim.nbf.seconds", 60));
        if (settings.flag(PREFIX + "claim.jti.include", false)) {
            claims.put("jti", UUID.randomUUID().toString());
        }
        var content = JsonWebTokens.content(header, claims);
        return content + "." + JsonWebTokens.encode(sign(algorithm, content));
    }

    private static void copy(Object from, Map<String, Object> to) {
        if (from instanceof Map<?, ?> members) {
            members.forEach((name, value) -> to.put(name.toString(), value));
        }
    }

    private byte[] sign(String algorithm, String content) throws IOException {
        boolean isRsa = algorithm.equals("RS256");
        if (!isRsa && !algorithm.equals("ES256")) {
            throw new SettingsException(settings.nameOf(PREFIX + "algorithm") + " must be RS256 or ES256.");
        }
        var passphrase = PREFIX + "private.key.passphrase";
        var key = new PemContent(read(PRIVATE_KEY), "The file in " + settings.nameOf(PRIVATE_KEY))
                .privateKey(isRsa ? "RSA" : "EC", settings.password(passphrase), settings.nameOf(passphrase));
        try {
            var signature = Signature.getInstance(isRsa ? "SHA256withRSA" : "SHA256withECDSAinP1363Format");
            signature.initSign(key);
            signature.update(content.getBytes(UTF_8));
            return signature.sign();
        } catch (GeneralSecurityException e) {
            throw new IOException("The key in " + settings.nameOf(PRIVATE_KEY) + " cannot sign with " + algorithm, e);
        }
    }

    private String read(String key) throws IOException {
        var name = settings.nameOf(key);
        var file = Path.of(
                        settings.text(key).orElseThrow(() -> new SettingsException("An assertion needs " + name + ".")))
                .toAbsolutePath();
        if (!JvmLists.contains(ALLOWED_FILES, file.toString())) {
            throw new SettingsException("The file in " + name + " is not allowed. Add " + file + " to -D"
                    + ALLOWED_FILES + "=FILE,FILE in KAFKA_OPTS.");
        }
        return OAuthUrl.read(file);
    }
}
