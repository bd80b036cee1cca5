package io.barnabas.broker.registry.rules;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;

import io.barnabas.broker.registry.state.JsonFields;
import io.barnabas.broker.registry.state.QualifiedSubject;
import io.barnabas.broker.registry.state.RegistryError;
import io.barnabas.broker.registry.state.RegistryImage;
import io.barnabas.broker.registry.state.RegistryKey;
import io.barnabas.broker.registry.state.SchemaContent;
import io.barnabas.broker.registry.state.StoredVersion;
import io.barnabas.broker.registry.state.VersionReference;
import io.barnabas.broker.schema.FormerTexts;
import io.barnabas.broker.schema.SchemaNormalization;
import io.barnabas.broker.schema.SchemaSource;
import io.barnabas.broker.schema.SchemaType;
import io.barnabas.protocol.acl.AclOperation;

/** The schema of a request under one subject. */
final class SubmittedSchema {
    /** Marks the record of a version whose Protobuf enums begin with the constants that its client has put first. */
    static final String KEEPS_DEFAULTS = "barnabasKeepsDefaults";

    private final RegistryImage image;
    private final RequestWork work;
    private final QualifiedSubject subject;
    private final SubjectConfig config;
    private final SchemaNormalization normalization;
    private final SchemaContent given;

    // Null until they are needed. Each takes a digest of the whole text, perhaps while other writes wait.
    private ResolvedSchema resolved;
    private ResolvedSchema asStored;

    SubmittedSchema(RegistryView view, QualifiedSubject subject, SchemaRequest request) {
        this.image = view.image();
        this.work = view.work();
        this.subject = subject;
        config = SubjectConfig.inForce(image, subject);
        normalization = request.normalize()
                ? SchemaNormalization.BY_CLIENT
                : config.fields().flag(SubjectConfig.NORMALIZE)
                        ? SchemaNormalization.BY_CONFIG
                        : SchemaNormalization.NONE;
        var content = request.content().text().isBlank() ? latestWithContractOf(request.content()) : request.content();
        view.access()
                .requireAll(
                        AclOperation.DESCRIBE,
                        content.references().stream()
                                .map(reference -> subject.resolve(reference.subject()))
                                .toList());
        given = new SchemaContent(
                ResolvedSchema.typeOf(content).name(),
                content.text(),
                definite(content.references()),
                DataContracts.checkedMetadata(content.metadata()),
                DataContracts.checkedRules(content.ruleSet()));
    }

    /**
     * The ways to read a request. The first has the paths that its client counts, and is the one to store. Another
     * registry may have stored the second for the same client.
     */
    static List<SubmittedSchema> readingsOf(RegistryView view, QualifiedSubject subject, SchemaRequest request) {
        var sent = new SubmittedSchema(view, subject, request);
        if (!request.skipsMapEntries()
                || ResolvedSchema.typeOf(sent.given) != SchemaType.PROTOBUF
                || !sent.given.isDescriptor()) {
            return List.of(sent);
        }
        var text = request.content().withText(view.work().text(sent.resolved(), TextForm.CANONICAL));
        var asText = new SchemaRequest(text, request.id(), request.version(), request.normalize(), false);
        return List.of(new SubmittedSchema(view, subject, asText), sent);
    }

    /** A request without a text changes only the metadata or the rules. */
    private SchemaContent latestWithContractOf(SchemaContent content) {
        return image.latest(subject)
                .filter(latest -> content.metadata() != null || content.ruleSet() != null)
                .map(latest -> latest.content().withContract(content.metadata(), content.ruleSet()))
                .orElseThrow(() -> RegistryError.INVALID_SCHEMA.exception("The field 'schema' is missing or empty."));
    }

    /** Replaces "the latest" with a number, since the meaning of the id would otherwise change. */
    private List<VersionReference> definite(List<VersionReference> references) {
        var numbered = references.stream().map(reference -> image.referenced(subject, reference)
                .map(target -> new VersionReference(reference.name(), reference.subject(), target.version()))
                .orElse(reference));
        return (normalization != SchemaNormalization.NONE
                        ? numbered.distinct().sorted(Comparator.comparing(VersionReference::name))
                        : numbered)
                .toList();
    }

    QualifiedSubject subject() {
        return subject;
    }

    SubjectConfig config() {
        return config;
    }

    SchemaNormalization normalization() {
        return normalization;
    }

    VersionSearch search() {
        return new VersionSearch(image, work, this);
    }

    SchemaContent given() {
        return given;
    }

    /** With the metadata and rules that it gets from the previous version and the config. */
    SchemaContent completed() {
        return DataContracts.complete(given, image.latest(subject), config);
    }

    /** Beyond the limit of references, only a schema that the subject may already have is parsed. */
    ResolvedSchema resolved() {
        if (resolved == null) {
            requireFewOrStored(given.references().size());
            var whole = ResolvedSchema.of(image, subject, given);
            requireFewOrStored(whole.source().references().size());
            resolved = whole;
        }
        return resolved;
    }

    private void requireFewOrStored(int references) {
        if (references > SchemaSource.MAX_REFERENCES
                && image.newestFirst(subject).noneMatch(this::hasReferences)) {
            RegistryLimits.requireReferences(references);
        }
    }

    boolean hasReferences(StoredVersion version) {
        return version.content().type().equals(given.type())
                && definite(version.content().references()).equals(given.references());
    }

    /** The text that a new id gets. Its messages have the paths that the client counts. */
    String printed() {
        return work.text(resolved(), TextForm.stored(normalization));
    }

    /** The schema with the {@link #printed} text. */
    ResolvedSchema asStored() {
        if (asStored == null) {
            asStored = ResolvedSchema.of(image, subject, given.withText(printed()));
        }
        return asStored;
    }

    /** The form in which release 0.5.0 stored and compared this schema. */
    TextForm formerForm() {
        return normalization == SchemaNormalization.NONE ? TextForm.CANONICAL : TextForm.NORMALIZED;
    }

    String formerText() {
        return work.text(resolved(), formerForm());
    }

    /** An import keeps its text, and so its GUID. Only a Protobuf descriptor must be printed. */
    String importedText() {
        var printed = printed();
        return given.isDescriptor() || normalization != SchemaNormalization.NONE ? printed : given.text();
    }

    /** The fields that the record of a new version with this schema needs. */
    JsonFields marksOf(StoredVersion version) {
        boolean looksFormer = version.content().text().equals(printed())
                && FormerTexts.mayDiffer(
                        ResolvedSchema.typeOf(given),
                        printed(),
                        () -> work.text(asStored(), TextForm.CANONICAL),
                        () -> work.text(asStored(), TextForm.NORMALIZED));
        return looksFormer ? JsonFields.EMPTY.with(FormerTexts.MARK, true) : JsonFields.EMPTY;
    }

    /** The same for a version that is not imported, and so has no text of another registry. */
    JsonFields marksOfCreated(StoredVersion version) {
        boolean hasDefaults = ResolvedSchema.typeOf(given) == SchemaType.PROTOBUF
                && !work.text(asStored(), TextForm.ENUM_DEFAULTS).isEmpty();
        return hasDefaults ? marksOf(version).with(KEEPS_DEFAULTS, true) : marksOf(version);
    }

    void requireValid() {
        RegistryLimits.requireReferences(given.references().size());
        requireReferences(VersionFilter.LIVE);
        RegistryLimits.requireReferences(resolved().source().references().size());
        work.validate(resolved());
    }

    void requireReferences(VersionFilter filter) {
        var targets = new HashMap<String, RegistryKey>();
        for (var reference : given.references()) {
            var target = ResolvedSchema.target(image, subject, reference);
            var start = "The reference '" + reference.name() + "' names ";
            if (!SubjectConfig.followAlias(image, target.subject()).equals(target.subject())) {
                throw RegistryError.INVALID_SCHEMA.exception(start + "an alias.");
            }
            if (!filter.test(target)) {
                throw RegistryError.INVALID_SCHEMA.exception(start + "a deleted version.");
            }
            if (!target.content().type().equals(given.type())) {
                throw RegistryError.INVALID_SCHEMA.exception(
                        start + "a schema of the type " + target.content().type() + ".");
            }
            if (!targets.computeIfAbsent(reference.name(), name -> target.key()).equals(target.key())) {
                throw RegistryError.INVALID_SCHEMA.exception(start + "two different versions.");
            }
        }
    }
}
