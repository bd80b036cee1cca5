package io.barnabas.broker.schema;

import java.io.IOException;
import java.util.function.LongConsumer;

import io.barnabas.broker.client.LibraryFolder;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Loads the package {@code codec} and its libraries, when the first schema is parsed. Thread-safe. */
public final class SchemaLibraries {
    private static final String PACKAGE = SchemaLibraries.class.getPackageName() + ".codec.";
    private static final String FOLDER = "schemas";

    private static SchemaParser parser;

    /** Implemented in {@code codec}, which has its own class loader. */
    public interface SchemaParser {
        SchemaCodec parse(SchemaSource source);

        SchemaCodec parseAvroFiles(SchemaSource files);

        ParsedSchema parseForRegistry(SchemaSource source, boolean isNew, LongConsumer admit);

        long parsedBytes(SchemaSource source);
    }

    private SchemaLibraries() {}

    /** Throws {@link SchemaException} if the schema is invalid or too large. */
    public static SchemaCodec parse(SchemaSource source) {
        return parser().parse(withinLimit(source));
    }

    /** Like {@link #parse}, but the schema is whichever of the texts uses all others. */
    public static SchemaCodec parseAvroFiles(SchemaSource files) {
        return parser().parseAvroFiles(withinLimit(files));
    }

    /** Parses a schema that is to be registered. Throws {@link SchemaException} if it is invalid or too large. */
    public static ParsedSchema parseNew(SchemaSource source) {
        return parseNew(source, bytes -> {});
    }

    /** The same, but first tells {@code admit} the size of each form that it builds. That may throw. */
    public static ParsedSchema parseNew(SchemaSource source, LongConsumer admit) {
        var schema = parser().parseForRegistry(withinLimit(source), true, admit);
        // It is the canonical text that is stored and parsed again, and that can be longer than the source.
        var stored = schema.canonicalText();
        if (!UTF_8.newEncoder().canEncode(stored)) {
            throw new SchemaException("The schema is invalid: it has half of a surrogate pair.");
        }
        if (!stored.equals(source.text())) {
            parseStored(new SchemaSource(source.type(), stored, source.references()), admit);
        }
        return schema;
    }

    /**
     * Like {@link #parseNew}, but tolerates what other registries have accepted, such as Avro's invalid names and
     * defaults. Where both succeed, they give the same texts.
     */
    public static ParsedSchema parseStored(SchemaSource source) {
        return parseStored(source, bytes -> {});
    }

    /** The same, with {@code admit} as in {@link #parseNew(SchemaSource, LongConsumer)}. */
    public static ParsedSchema parseStored(SchemaSource source, LongConsumer admit) {
        return parser().parseForRegistry(withinLimit(source), false, admit);
    }

    /** An estimate from above of the heap that the result of {@link #parseStored} holds. */
    public static long parsedBytes(SchemaSource source) {
        return parser().parsedBytes(source);
    }

    private static SchemaSource withinLimit(SchemaSource source) {
        if (source.chars() > SchemaSource.MAX_CHARS) {
            throw new SchemaException(
                    "A schema and its references may have " + SchemaSource.MAX_CHARS + " characters.");
        }
        return source;
    }

    private static synchronized SchemaParser parser() {
        try {
            if (parser == null) {
                parser = new LibraryFolder(FOLDER, SchemaLibraries.class, PACKAGE)
                        .open("org/apache/avro/Schema.class")
                        .orElseThrow(() -> new SchemaException("The libraries for schemas are missing. The distribution"
                                + " has them in libs/" + FOLDER
                                + "; a broker that is embedded in a test needs schemaRegistry = true."))
                        .loadClass(PACKAGE + "GuardedCodecs")
                        .asSubclass(SchemaParser.class)
                        .getConstructor()
                        .newInstance();
            }
            return parser;
        } catch (IOException | ReflectiveOperationException | LinkageError e) {
            throw new SchemaException("The libraries in libs/" + FOLDER + " cannot be loaded (" + e + ").");
        }
    }
}
