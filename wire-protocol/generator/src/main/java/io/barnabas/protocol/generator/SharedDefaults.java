package io.barnabas.protocol.generator;

import java.util.Set;

/**
 * Generates lists and structs that are allocated only when their getter is called. Until then, the field refers to a
 * constant that never leaves its class. Such a getter writes, so this is only for the messages of the data path, which
 * one thread uses at a time.
 */
final class SharedDefaults {
    private static final Set<String> MESSAGES =
            Set.of("FetchRequest", "FetchResponse", "ProduceRequest", "ProduceResponse");

    private final boolean isEnabled;
    private final Source out;

    SharedDefaults(Schemas.Message message, Source out) {
        this.isEnabled = MESSAGES.contains(message.name());
        this.out = out;
    }

    boolean covers(Schemas.Field field) {
        return isEnabled
                && !field.defaultsToNull()
                && (isStruct(field) || field.type().kind() == FieldType.Kind.ARRAY);
    }

    /** The expression for a field that nobody has set. */
    String initial(Schemas.Field field) {
        return covers(field) ? "DEFAULT_" + field.name() : Values.defaultOf(field);
    }

    String isNotDefault(Schemas.Field field) {
        return covers(field) && isStruct(field)
                ? "!Objects.equals(" + initial(field) + ", this." + field.name() + ")"
                : Values.isNotDefault(field);
    }

    void emitMembers(Schemas.Field field) {
        if (!covers(field)) {
            return;
        }
        out.line("")
                .line("private static final " + field.type().javaType() + " " + initial(field) + " = "
                        + Values.defaultOf(field) + ";");
        if (isStruct(field)) {
            out.line("").line("/** Whether the field differs from its default. Allocates nothing. */");
            out.line("public boolean has" + field.schemaName() + "() {");
            out.line("return " + isNotDefault(field) + ";").line("}");
        }
    }

    /** Begins a getter, whose caller may change what it gets. */
    void emitUnshare(Schemas.Field field) {
        if (covers(field)) {
            out.line("if (" + field.name() + " == " + initial(field) + ") {");
            out.line(field.name() + " = " + Values.defaultOf(field) + ";").line("}");
        }
    }

    private static boolean isStruct(Schemas.Field field) {
        return field.type().kind() == FieldType.Kind.STRUCT;
    }
}
