package io.barnabas.protocol.generator;

import java.util.List;

/** Generates the class that finds the codec of a metadata record. Two schemas with one id do not compile. */
final class RecordTypesEmitter {
    private RecordTypesEmitter() {}

    static String source(List<Schemas.Message> records) {
        var out = new Source();
        out.line("package io.barnabas.protocol.metadata;").line("");
        out.line("import io.barnabas.protocol.wire.ApiMessage;");
        out.line("import io.barnabas.protocol.wire.WireReader;").line("");
        out.line("/** Kafka's metadata records and ours, by id. Generated from their schemas. */");
        out.line("public final class MetadataRecordTypes {");
        out.line("private MetadataRecordTypes() {}").line("");
        out.line("/** -1 if there is no such type. */");
        out.line("public static int highestVersion(int id) {");
        select(out, records, "HIGHEST_VERSION", "-1");
        out.line("/** Null if there is no such type. */");
        out.line("public static ApiMessage read(int id, WireReader reader, short version) {");
        select(out, records, "read(reader, version)", "null");
        return out.line("}").toString();
    }

    private static void select(Source out, List<Schemas.Message> records, String member, String otherwise) {
        out.line("return switch (id) {");
        records.forEach(record -> out.line("case " + record.apiKey() + " -> " + record.name() + "." + member + ";"));
        out.line("default -> " + otherwise + ";").line("};").line("}").line("");
    }
}
