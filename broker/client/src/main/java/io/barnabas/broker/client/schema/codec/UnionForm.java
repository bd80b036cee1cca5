package io.barnabas.broker.client.schema.codec;

import java.util.stream.Collectors;

import org.apache.avro.Schema;

/** How JSON shows an Avro union: as its plain value, or as {"TYPE": value} where that would fit two branches. */
enum UnionForm {
    PLAIN,
    /** JSON has NaN and the infinities only as strings. */
    NAMED_IF_NOT_FINITE,
    NAMED;

    private enum JsonKind {
        NULL,
        BOOLEAN,
        NUMBER,
        STRING,
        ARRAY,
        OBJECT
    }

    static UnionForm of(Schema union) {
        var kinds = union.getTypes().stream().map(UnionForm::kindOf).collect(Collectors.toSet());
        if (kinds.size() < union.getTypes().size()) {
            return NAMED;
        }
        boolean hasReal = union.getTypes().stream()
                .anyMatch(branch -> branch.getType() == Schema.Type.FLOAT || branch.getType() == Schema.Type.DOUBLE);
        if (!hasReal || !kinds.contains(JsonKind.STRING)) {
            return PLAIN;
        }
        // A plain map or record could look like a named NaN.
        return kinds.contains(JsonKind.OBJECT) ? NAMED : NAMED_IF_NOT_FINITE;
    }

    private static JsonKind kindOf(Schema branch) {
        return switch (branch.getType()) {
            case RECORD, MAP, UNION -> JsonKind.OBJECT;
            case INT, LONG, FLOAT, DOUBLE -> AvroTime.of(branch).isPresent() ? JsonKind.STRING : JsonKind.NUMBER;
            case BYTES, FIXED -> AvroToJson.decimalOf(branch).isPresent() ? JsonKind.NUMBER : JsonKind.STRING;
            case STRING, ENUM -> JsonKind.STRING;
            case ARRAY -> JsonKind.ARRAY;
            case BOOLEAN -> JsonKind.BOOLEAN;
            case NULL -> JsonKind.NULL;
        };
    }
}
