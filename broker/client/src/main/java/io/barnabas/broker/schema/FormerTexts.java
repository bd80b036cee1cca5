package io.barnabas.broker.schema;

import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Recognizes the texts that release 0.5.0 stored where Confluent's registry may have stored another one. */
public final class FormerTexts {
    /** A record of {@code _schemas} has this field if its text is newer, and only looks like such a text. */
    public static final String MARK = "barnabasNewLayout";

    private static final Pattern NUMBER = Pattern.compile("\\d[\\d.E-]*+");

    /** That release wrote maps, names of types, options, reserved numbers and the syntax in its own way. */
    private static final Pattern RESPELLED =
            Pattern.compile("map<|[ (]\\.\\w|\\[|option |reserved |\"proto2\"|^edition");

    private FormerTexts() {}

    /** The suppliers give the forms of this text. */
    public static boolean mayDiffer(
            SchemaType type, String text, Supplier<String> canonical, Supplier<String> normalized) {
        return switch (type) {
            case PROTOBUF -> RESPELLED.matcher(text).find() && canonical.get().equals(text);
            case AVRO ->
                (text.contains("\"double\"") || text.contains("\"float\""))
                        && text.contains("\"default\"")
                        && lacksOnlyFractions(text, normalized.get());
            case JSON -> false;
        };
    }

    private static boolean lacksOnlyFractions(String text, String normalized) {
        return !text.equals(normalized) && withoutNumbers(text).equals(withoutNumbers(normalized));
    }

    private static String withoutNumbers(String json) {
        return NUMBER.matcher(json).replaceAll("0");
    }
}
