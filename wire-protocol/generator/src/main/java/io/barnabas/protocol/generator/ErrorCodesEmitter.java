package io.barnabas.protocol.generator;

import java.util.function.Function;
import java.util.function.Predicate;

/** Generates the methods that visit all errors in a response: its own and those of its nested structs. */
final class ErrorCodesEmitter {
    private static final String ERROR_CODE = "ErrorCode";
    private static final String ERROR_MESSAGE = "ErrorMessage";

    private final Schemas.Message message;
    private final Source out;

    /** A method to generate. It runs a statement for each matching field, also in nested structs. */
    private record VisitingMethod(
            String name,
            String parameters,
            String arguments,
            Predicate<Schemas.Field> visits,
            Function<Schemas.Field, String> statement) {}

    ErrorCodesEmitter(Schemas.Message message, Source out) {
        this.message = message;
        this.out = out;
    }

    /** Generates nothing for a struct without error codes. */
    void emit(Schemas.Struct struct, boolean overrides) {
        emit(
                struct,
                overrides,
                new VisitingMethod(
                        "errorCodes",
                        "IntConsumer codes",
                        "codes",
                        ErrorCodesEmitter::isErrorCode,
                        field -> "codes.accept(this." + field.name() + ");"));
        emit(
                struct,
                overrides,
                new VisitingMethod(
                        "explainErrors",
                        "String text, short version",
                        "text, version",
                        field -> field.schemaName().equals(ERROR_MESSAGE),
                        field -> "this.errorMessage = " + field.versions().condition(message.versions())
                                + " ? text : this.errorMessage;"));
    }

    private void emit(Schemas.Struct struct, boolean overrides, VisitingMethod method) {
        if (!message.type().equals("response") || !has(struct, method)) {
            return;
        }
        out.line("");
        if (overrides) {
            out.line("@Override");
        } else {
            out.line("/** See {@link Message#" + method.name() + "}. */");
        }
        out.line("public void " + method.name() + "(" + method.parameters() + ") {");
        for (var field : struct.fields()) {
            if (method.visits().test(field)) {
                out.line(method.statement().apply(field));
            } else if (has(structOf(field.type()), method)) {
                emitNested(field, method.name() + "(" + method.arguments() + ");");
            }
        }
        out.line("}");
    }

    private void emitNested(Schemas.Field field, String call) {
        var value = "this." + field.name();
        out.line("if (" + value + " != null) {");
        if (field.type().kind() == FieldType.Kind.ARRAY) {
            out.line("for (int i = 0; i < " + value + ".size(); i++) {");
            out.line(value + ".get(i)." + call);
            out.line("}");
        } else {
            out.line(value + "." + call);
        }
        out.line("}");
    }

    private boolean has(Schemas.Struct struct, VisitingMethod method) {
        return struct != null
                && struct.fields().stream()
                        .anyMatch(field -> method.visits().test(field) || has(structOf(field.type()), method));
    }

    private static boolean isErrorCode(Schemas.Field field) {
        return field.schemaName().equals(ERROR_CODE) && field.type().kind() == FieldType.Kind.INT16;
    }

    /** The struct type of a field or of its array elements; null if there is none. */
    private Schemas.Struct structOf(FieldType type) {
        var held = type.kind() == FieldType.Kind.ARRAY ? type.element() : type;
        return held.kind() != FieldType.Kind.STRUCT
                ? null
                : message.nested().stream()
                        .filter(struct -> struct.name().equals(held.javaType()))
                        .findFirst()
                        .orElseThrow();
    }
}
