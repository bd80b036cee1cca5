package io.barnabas.protocol.generator;

import java.util.List;

/** Generates Java expressions for a field: its default value, and a test whether it has another value. */
final class Values {
    /** Parts of the names of fields that hold secrets. */
    private static final List<String> SECRETS =
            List.of("password", "hmac", "authbytes", "salt", "storedkey", "serverkey");

    private Values() {}

    static String defaultOf(Schemas.Field field) {
        var text = field.defaultText();
        if (field.defaultsToNull()) {
            return "null";
        }
        boolean given = text != null && !text.isEmpty();
        return switch (field.type().kind()) {
            case BOOL -> given ? text.toLowerCase(java.util.Locale.ROOT) : "false";
            case INT8 -> "(byte) " + (given ? Long.decode(text) : 0);
            case INT16 -> "(short) " + (given ? Long.decode(text) : 0);
            case UINT16, INT32 -> String.valueOf(given ? Long.decode(text) : 0);
            case UINT32, INT64 -> (given ? Long.decode(text) : 0) + "L";
            case FLOAT64 -> given ? String.valueOf(Double.parseDouble(text)) : "0.0";
            case UUID -> "Uuid.ZERO";
            case STRING -> '"' + (given ? text : "") + '"';
            case BYTES -> "WireReader.NO_BYTES";
            case BUFFER -> "WireReader.NO_BUFFER";
            case RECORDS -> "null";
            case STRUCT -> "new " + field.type().struct() + "()";
            case ARRAY -> "new ArrayList<>()";
        };
    }

    static String isNotDefault(Schemas.Field field) {
        var value = "this." + field.name();
        var standard = defaultOf(field);
        if (standard.equals("null")) {
            return value + " != null";
        }
        return switch (field.type().kind()) {
            case BOOL, INT8, INT16, UINT16, INT32, UINT32, INT64, FLOAT64 -> value + " != " + standard;
            case UUID, STRING, STRUCT ->
                "!" + (standard.startsWith("new") ? "(" + standard + ")" : standard) + ".equals(" + value + ")";
            case BYTES -> "(" + value + " == null || " + value + ".length != 0)";
            case BUFFER -> "(" + value + " == null || " + value + ".hasRemaining())";
            case ARRAY -> "(" + value + " == null || !" + value + ".isEmpty())";
            case RECORDS -> throw new IllegalArgumentException("the default of records is null");
        };
    }

    static String areEqual(Schemas.Field field) {
        var name = field.name();
        return switch (field.type().kind()) {
            case BOOL, INT8, INT16, UINT16, INT32, UINT32, INT64 -> name + " == that." + name;
            case FLOAT64 -> "Double.compare(" + name + ", that." + name + ") == 0";
            case BYTES -> "Arrays.equals(" + name + ", that." + name + ")";
            default -> "Objects.equals(" + name + ", that." + name + ")";
        };
    }

    static String hashOf(Schemas.Field field) {
        var name = field.name();
        return switch (field.type().kind()) {
            case BOOL -> "Boolean.hashCode(" + name + ")";
            case INT8, INT16, UINT16, INT32 -> name;
            case UINT32, INT64 -> "Long.hashCode(" + name + ")";
            case FLOAT64 -> "Double.hashCode(" + name + ")";
            case BYTES -> "Arrays.hashCode(" + name + ")";
            default -> "Objects.hashCode(" + name + ")";
        };
    }

    /** The expression for toString, which shows only the size of a payload and hides secrets. */
    static String shown(Schemas.Message message, Schemas.Field field) {
        var name = field.name();
        if (isSecret(message, field)) {
            return "(" + name + " == null ? \"null\" : \"hidden\")";
        }
        return switch (field.type().kind()) {
            case BYTES -> "(" + name + " == null ? \"null\" : " + name + ".length + \" bytes\")";
            case BUFFER -> "(" + name + " == null ? \"null\" : " + name + ".remaining() + \" bytes\")";
            default -> name;
        };
    }

    /** Not even the size of such a field is shown: that of a PLAIN login tells how long the password is. */
    private static boolean isSecret(Schemas.Message message, Schemas.Field field) {
        var name = field.schemaName().toLowerCase(java.util.Locale.ROOT);
        if (name.equals("value")) {
            return message.name().contains("Config") || message.name().startsWith("CreateTopics");
        }
        return SECRETS.stream().anyMatch(name::contains);
    }
}
