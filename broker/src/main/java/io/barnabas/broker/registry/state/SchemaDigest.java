package io.barnabas.broker.registry.state;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The digests of a schema with its references, metadata and rules. Both are stored, so they must never change. */
public final class SchemaDigest {
    private final MessageDigest digest;
    private final boolean hasSeparators;

    private SchemaDigest(String algorithm, boolean hasSeparators) {
        try {
            this.digest = MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
        this.hasSeparators = hasSeparators;
    }

    /** The GUID as Confluent computes it. Different schemas can have the same, because its input has no separators. */
    public static UUID guid(SchemaContent content) {
        return new SchemaDigest("MD5", false).of(content);
    }

    /** Equal only for equal schemas. */
    public static UUID fingerprint(SchemaContent content) {
        var digest = new SchemaDigest("SHA-256", true);
        digest.text(content.type());
        return digest.of(content);
    }

    /** Reads the field {@code md5} of a record, which is hexadecimal or Base64. */
    static Optional<UUID> stored(String md5) {
        var digits = md5.replace("-", "");
        try {
            var bytes = digits.length() == 32
                    ? HexFormat.of().parseHex(digits)
                    : Base64.getDecoder().decode(md5);
            return bytes.length == 16 ? Optional.of(asUuid(bytes)) : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static UUID asUuid(byte[] bytes) {
        var buffer = ByteBuffer.wrap(bytes);
        return new UUID(buffer.getLong(), buffer.getLong());
    }

    private UUID of(SchemaContent content) {
        text(content.text());
        each(content.references(), reference -> {
            text(reference.name());
            text(reference.subject());
            number(reference.version());
        });
        flag(content.metadata() != null);
        if (content.metadata() != null) {
            metadata(content.metadata());
        }
        flag(content.ruleSet() != null);
        if (content.ruleSet() != null) {
            SchemaContent.RULE_LISTS.forEach(list -> each(content.ruleSet().objects(list), this::rule));
            fields(content.ruleSet(), "enableAt");
        }
        return asUuid(digest.digest());
    }

    private void metadata(JsonFields metadata) {
        var tags = metadata.objectOrEmpty("tags");
        each(tags.sortedNames(), path -> {
            text(path);
            each(tags.sortedTexts(path), this::text);
        });
        pairs(metadata.objectOrEmpty("properties"));
        each(metadata.sortedTexts("sensitive"), this::text);
    }

    private void rule(JsonFields rule) {
        fields(rule, "name", "doc", "kind", "mode", "type");
        each(rule.sortedTexts("tags"), this::text);
        pairs(rule.objectOrEmpty("params"));
        fields(rule, "expr", "onSuccess", "onFailure");
        flag(rule.flag("disabled"));
    }

    private void fields(JsonFields json, String... names) {
        for (var name : names) {
            text(json.text(name, ""));
        }
    }

    private void pairs(JsonFields json) {
        each(json.sortedNames(), name -> {
            text(name);
            text(json.text(name));
        });
    }

    private <T> void each(List<T> items, Consumer<T> add) {
        separator(items.size());
        items.forEach(add);
    }

    private void text(String text) {
        separator(text.length());
        digest.update(text.getBytes(UTF_8));
    }

    private void flag(boolean isSet) {
        if (isSet || hasSeparators) {
            digest.update((byte) (isSet ? 1 : 0));
        }
    }

    private void separator(int length) {
        if (hasSeparators) {
            number(length);
        }
    }

    private void number(int value) {
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
    }
}
