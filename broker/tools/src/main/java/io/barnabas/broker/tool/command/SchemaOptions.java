package io.barnabas.broker.tool.command;

import java.io.IOException;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

import io.barnabas.broker.schema.JsonForm;
import io.barnabas.broker.schema.RecordDecoder;
import io.barnabas.broker.schema.RecordPart;
import io.barnabas.broker.schema.RegisteredSchema;
import io.barnabas.broker.schema.RegistryClient;
import io.barnabas.broker.schema.SchemaCodec;
import io.barnabas.broker.schema.SchemaException;
import io.barnabas.broker.schema.SchemaFinder;
import io.barnabas.broker.schema.SchemaFrame;
import io.barnabas.broker.schema.SchemaRegistry;
import io.barnabas.broker.schema.SubjectName;
import io.barnabas.broker.text.Table;
import joptsimple.OptionParser;

/** The options with which {@code produce} and {@code consume} use schemas. */
final class SchemaOptions {
    private static final String REGISTRY = RegistryChoice.OPTION;
    private static final String AVRO = "avro-schema";
    private static final String PROTO = "proto";
    private static final String MESSAGE = "message";
    private static final String SUBJECT = "subject";
    private static final String KEY_SUBJECT = "key-subject";
    private static final String NO_PATH = "no-message-path";
    private static final String NO_ID = "no-schema-id";
    private static final String FORM = "json-form";
    private static final String FILES_REGISTRY = "the registry at the client file's " + RegistryChoice.URL_KEY;
    private static final String BY_DEFAULT =
            ". \"cluster\" is the built-in registry, and \"none\" is none. If not given, a topic with a subject uses the client file's "
                    + RegistryChoice.URL_KEY + ", or else the built-in one";

    private final Call call;
    private final Optional<SchemaRegistry> registry;
    private final JsonForm form;
    private final RegistryChoice choice;
    /** Whether no option asks for a schema, so that the registry counts only where it has the topic's subject. */
    private final boolean isImplied;

    /**
     * Whether only the client file names the registry. Applications share such files with scripts that cannot reach it,
     * so its silence is no obstacle. Once it has answered, even with a refusal, it counts like any other.
     */
    private final boolean isOptional;

    /** Decided once, so that no command converts only a part of its records. */
    private Optional<Boolean> isSilent = Optional.empty();

    /** Turns JSON into the bytes of a key or value. */
    interface PartEncoder {
        byte[] encode(String json, Consumer<String> warnings);
    }

    /** Takes whether the command copies whole records, for which no registry is implied. */
    SchemaOptions(Call call, boolean keepsBytes) {
        this.call = call;
        if (call.has(AVRO) && call.has(PROTO)) {
            throw new IllegalArgumentException("Give either --" + AVRO + " or --" + PROTO + ".");
        }
        choice = new RegistryChoice(call);
        boolean usesDefault =
                !keepsBytes && !call.has(AVRO) && !call.has(PROTO) && !call.has(REGISTRY) && choice.exists();
        isImplied = usesDefault
                && Stream.of(SUBJECT, KEY_SUBJECT, MESSAGE, NO_PATH, FORM).noneMatch(call::has);
        isOptional = isImplied && choice.ofClientFile().isPresent();
        var place = usesDefault ? Optional.of(choice.place()) : call.value(REGISTRY);
        registry = place.filter(text -> !text.equals(RegistryChoice.NONE))
                .flatMap(text -> isOptional ? ifValid(text) : Optional.of(choice.lookups(text)));
        require(FORM, isUsed(), REGISTRY + ", --" + AVRO + " or --" + PROTO);
        form = call.value(FORM).map(SchemaOptions::formNamed).orElse(JsonForm.AUTO);
    }

    private Optional<SchemaRegistry> ifValid(String urls) {
        try {
            return Optional.of(choice.lookups(urls));
        } catch (SchemaException invalidUrl) {
            return Optional.empty();
        }
    }

    /** Whether the command goes on without the client file's registry. */
    private boolean isSilent(String subject) {
        if (isSilent.isEmpty()) {
            isSilent = Optional.of(isOptional
                    && (registry.isEmpty() || choice.client(choice.place()).isSilentOn(subject)));
        }
        return isSilent.get();
    }

    /** The option that decodes a record with a schema id. */
    String decodingOption() {
        return "--" + REGISTRY + " " + (isImplied && !isOptional ? RegistryChoice.BUILT_IN : "URL");
    }

    /** Begins a sentence about what happens if nothing is decoded. */
    String withoutRegistry() {
        return "With --" + REGISTRY + " " + RegistryChoice.NONE;
    }

    /** Whether there is a registry or a schema file. */
    boolean isUsed() {
        return registry.isPresent() || call.has(AVRO) || call.has(PROTO);
    }

    /** The option with which {@code consume} leaves this part undecoded. */
    static String rawOption(RecordPart part) {
        return "raw-" + part.word() + "s";
    }

    private static JsonForm formNamed(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "plain" -> JsonForm.PLAIN;
            case "plain-0.4" -> JsonForm.PLAIN_0_4;
            case "standard" -> JsonForm.STANDARD;
            default ->
                throw new IllegalArgumentException(
                        "--" + FORM + " is plain-0.4, plain or standard, not " + Table.visible(name) + ".");
        };
    }

    static void ofConsume(OptionParser parser) {
        parser.accepts(REGISTRY, "decodes keys and values to JSON; the client file has its credentials" + BY_DEFAULT)
                .withRequiredArg()
                .describedAs("URL");
        parser.accepts(SUBJECT, "the subject whose context has the values' schemas; TOPIC-value if not given")
                .withRequiredArg()
                .describedAs("NAME");
        parser.accepts(KEY_SUBJECT, "the subject whose context has the keys' schemas; TOPIC-key if not given")
                .withRequiredArg()
                .describedAs("NAME");
        for (var part : RecordPart.values()) {
            parser.accepts(rawOption(part), "does not decode the " + part.word() + "s");
        }
        ofFiles(parser, "decodes");
        parser.accepts(NO_ID, "decodes each whole value, and looks for no schema id");
    }

    static void ofProduce(OptionParser parser) {
        parser.accepts(REGISTRY, "encodes each line, which is JSON, with the latest schema of a subject" + BY_DEFAULT)
                .withRequiredArg()
                .describedAs("URL");
        parser.accepts(SUBJECT, "the subject of the values; TOPIC-value if not given")
                .withRequiredArg()
                .describedAs("NAME");
        parser.accepts(KEY_SUBJECT, "the subject of the keys; if not given, TOPIC-key if it exists")
                .withRequiredArg()
                .describedAs("NAME");
        parser.accepts(rawOption(RecordPart.KEY), "writes the keys as they are, even if they have a subject");
        parser.accepts(NO_PATH, "leaves out the path of a Protobuf message, as the serializer of KafkaJS does");
        ofFiles(parser, "encodes");
    }

    private static void ofFiles(OptionParser parser, String verb) {
        parser.accepts(AVRO, verb + " the values with this Avro schema; repeat it for the files whose types it uses")
                .withRequiredArg()
                .describedAs("FILE");
        parser.accepts(PROTO, verb + " the values with this Protobuf schema")
                .withRequiredArg()
                .describedAs("FILE");
        parser.accepts(FORM, "plain, plain-0.4, or standard for the JSON of Avro's and Protobuf's own libraries")
                .withRequiredArg()
                .describedAs("FORM");
        parser.accepts(MESSAGE, "the Protobuf message, if it is not the first")
                .withRequiredArg()
                .describedAs("NAME");
    }

    /** Returns what makes the decoder of a topic. */
    Function<String, RecordDecoder> decoders() throws IOException {
        require(SUBJECT, registry.isPresent(), REGISTRY);
        require(KEY_SUBJECT, registry.isPresent(), REGISTRY);
        require(MESSAGE, call.has(PROTO) || (registry.isPresent() && !call.has(AVRO)), PROTO + " or --" + REGISTRY);
        require(NO_ID, call.has(AVRO) || call.has(PROTO), AVRO + " or --" + PROTO);
        var ofFile = ofFile().map(call.has(NO_ID) ? RecordDecoder::unframed : RecordDecoder::framedOrNot);
        return topic -> {
            var byId = registry.isPresent()
                    ? RecordDecoder.through(new TopicSchemaFinder(topic))
                    : RecordDecoder.WITHOUT_REGISTRY;
            return isImplied && registry.isPresent()
                    ? whereSubjectExists(topic, byId)
                    : ofFile.map(byId::withValuesOf).orElse(byId);
        };
    }

    /** Binary data can begin like a schema id, and a topic of it must stay readable when the cluster gets a registry. */
    private RecordDecoder whereSubjectExists(String topic, RecordDecoder byId) {
        var subjects = Map.of(
                RecordPart.KEY, subject(topic, RecordPart.KEY), RecordPart.VALUE, subject(topic, RecordPart.VALUE));
        var unanswered = EnumSet.noneOf(RecordPart.class);
        return (record, part) -> SchemaFrame.of(record, part).flatMap(frame -> {
            var subject = subjects.get(part);
            if (isSilent(subject) && unanswered.add(part)) {
                say("Warning: The " + part.word() + "s are not decoded, because " + FILES_REGISTRY
                        + " does not say whether it has the subject " + subject + ".");
            }
            boolean isRaw = isSilent(subject) || presence(subject) == SubjectPresence.MISSING;
            return (isRaw ? RecordDecoder.WITHOUT_REGISTRY : byId).decode(record, part);
        });
    }

    private final class TopicSchemaFinder implements SchemaFinder {
        private final String keySubject;
        private final String valueSubject;
        private boolean lacksKeySubject;

        TopicSchemaFinder(String topic) {
            keySubject = subject(topic, RecordPart.KEY);
            valueSubject = subject(topic, RecordPart.VALUE);
        }

        @Override
        public RegisteredSchema schema(String id, RecordPart part) {
            boolean isKey = part == RecordPart.KEY;
            var schema = registry.orElseThrow()
                    .byId(id, isKey ? keySubject : valueSubject)
                    .await();
            return schema.ofMessage(isKey ? null : call.value(MESSAGE).orElse(null), true)
                    .inForm(form);
        }

        @Override
        public boolean lacksKeySubject() {
            if (!lacksKeySubject && !call.has(KEY_SUBJECT) && presence(keySubject) == SubjectPresence.MISSING) {
                lacksKeySubject = true;
                say("The registry has no subject " + keySubject + ", so a key of 8 bytes is taken for a long unless"
                        + " it fits a schema for keys. Give --" + rawOption(RecordPart.KEY) + " if all are longs, or --"
                        + KEY_SUBJECT + " NAME if none is.");
            }
            return lacksKeySubject;
        }
    }

    /** The default subject of the keys is in the context of the values' subject. */
    private String subject(String topic, RecordPart part) {
        var ofValues = SubjectName.parse(call.value(SUBJECT).orElse(""));
        return call.value(part == RecordPart.KEY ? KEY_SUBJECT : SUBJECT)
                .orElse(new SubjectName(ofValues.context(), part.subject(topic)).toString());
    }

    /** The subject of this part, if the registry has it. */
    Optional<String> expectedSubject(String topic, RecordPart part) {
        var subject = subject(topic, part);
        return registry.filter(known -> !isSilent(subject) && presence(subject) == SubjectPresence.PRESENT)
                .map(known -> subject);
    }

    /** Refuses the options of {@code produce} that need a schema, if there is none. */
    void requireOptionsOfValues() {
        require(SUBJECT, registry.isPresent(), REGISTRY);
        require(NO_PATH, registry.isPresent(), REGISTRY);
        require(MESSAGE, registry.isPresent() || call.has(PROTO), PROTO + " or --" + REGISTRY);
    }

    /** Empty if the values stay as they are. Data of a schema file has no id before it. */
    Optional<PartEncoder> valueEncoder(String topic) throws IOException {
        requireOptionsOfValues();
        var subject = subject(topic, RecordPart.VALUE);
        if (registry.isEmpty() || isSilent(subject)) {
            checkWithoutId(subject);
            return ofFile().map(codec -> codec::encode);
        }
        if (call.has(AVRO) || call.has(PROTO)) {
            throw new IllegalArgumentException("Take the schema either from --" + REGISTRY + " or from a file.");
        }
        return isImplied
                ? ifSubjectExists(subject, RecordPart.VALUE)
                : Optional.of(ofSubject(subject, call.value(MESSAGE).orElse(null)));
    }

    /** Plain text would break the topic's consumers, so only the registry's word that the subject is missing allows it. */
    private Optional<PartEncoder> ifSubjectExists(String subject, RecordPart part) throws IOException {
        var otherwise = part == RecordPart.KEY
                ? " --" + rawOption(part) + " writes the keys as they are."
                : " --" + REGISTRY + " " + RegistryChoice.NONE + " writes the lines as they are.";
        try {
            var encoder = ofSubject(subject, null);
            say("The " + part.word() + "s are encoded with the subject " + subject + "." + otherwise);
            return Optional.of(encoder);
        } catch (SchemaException e) {
            if (e.isMissing()) {
                return Optional.empty();
            }
            throw new IOException(Table.visible(e.getMessage()) + otherwise, e);
        }
    }

    /** Empty if the keys stay as they are. */
    Optional<PartEncoder> keyEncoder(String topic, boolean hasKeys) throws IOException {
        var raw = rawOption(RecordPart.KEY);
        require(KEY_SUBJECT, registry.isPresent(), REGISTRY);
        require(KEY_SUBJECT, hasKeys, "key-separator");
        if (call.has(KEY_SUBJECT) && call.has(raw)) {
            throw new IllegalArgumentException("Give either --" + KEY_SUBJECT + " or --" + raw + ".");
        }
        if (call.has(KEY_SUBJECT) || !hasKeys || call.has(raw)) {
            return call.value(KEY_SUBJECT).map(subject -> ofSubject(subject, null));
        }
        var subject = subject(topic, RecordPart.KEY);
        return registry.isEmpty() || isSilent(subject) ? Optional.empty() : ifSubjectExists(subject, RecordPart.KEY);
    }

    /** Warns if the client file's registry may expect a schema id, which the values will not have. */
    private void checkWithoutId(String subject) throws IOException {
        if (call.has(REGISTRY) || choice.ofClientFile().isEmpty()) {
            return;
        }
        var presence = isOptional ? SubjectPresence.UNKNOWN : presenceAt(choice.place(), subject);
        if (isOptional
                && RegistryClient.isBuiltInUsed(call.client())
                && !choice.client(RegistryChoice.BUILT_IN).isSilentOn(subject)) {
            requireMissingInBuiltIn(subject);
        }
        if (presence != SubjectPresence.MISSING) {
            say("Warning: The values are written " + (isOptional ? "as plain text" : "without a schema id")
                    + ", although " + FILES_REGISTRY + (presence == SubjectPresence.PRESENT ? " has" : " may have")
                    + " the subject " + subject + ".");
        }
    }

    private void requireMissingInBuiltIn(String subject) throws IOException {
        var presence = presenceAt(RegistryChoice.BUILT_IN, subject);
        if (presence != SubjectPresence.MISSING) {
            throw new IOException("The built-in registry " + (presence == SubjectPresence.PRESENT ? "has" : "may have")
                    + " the subject " + Table.visible(subject) + ", and " + FILES_REGISTRY + " does not answer. Give --"
                    + REGISTRY + " " + RegistryChoice.BUILT_IN + ", or " + RegistryChoice.NONE
                    + " to write the lines as they are.");
        }
    }

    private SubjectPresence presence(String subject) {
        return SubjectPresence.of(registry.orElseThrow(), subject);
    }

    private SubjectPresence presenceAt(String place, String subject) {
        return ifValid(place).map(known -> SubjectPresence.of(known, subject)).orElse(SubjectPresence.UNKNOWN);
    }

    private void say(String sentence) {
        call.streams().err().println(Table.visible(sentence));
    }

    private PartEncoder ofSubject(String subject, String message) {
        return registry.orElseThrow()
                .latest(subject)
                .await()
                .ofMessage(message, !call.has(NO_PATH))
                .inForm(form)::encode;
    }

    private void require(String option, boolean isPossible, String needed) {
        if (call.has(option) && !isPossible) {
            throw new IllegalArgumentException("--" + option + " needs --" + needed + ".");
        }
    }

    private Optional<SchemaCodec> ofFile() throws IOException {
        if (!call.has(AVRO) && !call.has(PROTO)) {
            return Optional.empty();
        }
        var codec = call.has(AVRO)
                ? SchemaFiles.avro(call.values(AVRO))
                : SchemaFiles.proto(call.value(PROTO).orElseThrow());
        return Optional.of(
                codec.ofMessage(call.value(MESSAGE).orElse(null), false).inForm(form));
    }
}
