package io.barnabas.broker.registry.rules;

import java.util.stream.Stream;

import io.barnabas.broker.registry.state.JsonFields;
import io.barnabas.broker.registry.state.QualifiedSubject;
import io.barnabas.broker.registry.state.RegistryDecision;
import io.barnabas.broker.registry.state.RegistryError;
import io.barnabas.broker.registry.state.RegistryImage;
import io.barnabas.broker.registry.state.RegistryKey.KeyType;
import io.barnabas.broker.registry.state.StoredVersion;
import io.barnabas.protocol.acl.AclOperation;

/** Reads and changes the mode of a subject or a context. */
public final class ModeRules {
    private final RegistryView view;
    private final RegistryImage image;

    ModeRules(RegistryView view) {
        this.view = view;
        this.image = view.image();
    }

    public SubjectMode get(QualifiedSubject scope, boolean withInherited) {
        if (!scope.isContext()) {
            view.access().require(AclOperation.DESCRIBE, scope);
        }
        if (!withInherited
                && !scope.equals(QualifiedSubject.DEFAULTS)
                && SubjectMode.own(image, scope).isEmpty()) {
            throw RegistryError.MODE_NOT_FOUND.exception(RegistryView.nameOf(scope) + " has no mode of its own.");
        }
        return view.isFollowing() ? SubjectMode.READONLY : SubjectMode.inForce(image, scope);
    }

    /** Without force, IMPORT needs a scope without live versions, and deletes the soft-deleted ones permanently. */
    public RegistryDecision<SubjectMode> update(QualifiedSubject scope, String name, boolean force) {
        var mode = EnumNames.parse(SubjectMode.class, name, "mode", RegistryError.INVALID_MODE);
        if (mode == SubjectMode.IMPORT) {
            view.access().requireOperator("set the mode IMPORT");
        } else {
            view.configs().requirePermission(scope);
        }
        var change = view.change();
        RegistryLimits.requireName(image, scope);
        if (mode == SubjectMode.IMPORT && !force && SubjectMode.inForce(image, scope) != mode) {
            if (versionsIn(scope).anyMatch(StoredVersion::isLive)) {
                throw RegistryError.NOT_PERMITTED.exception(
                        RegistryView.nameOf(scope) + " has schemas, so the mode IMPORT needs force=true.");
            }
            view.deletions().purge(change, versionsIn(scope).toList());
        }
        var key = KeyType.MODE.of(scope);
        change.put(key, image.value(key).orElse(JsonFields.EMPTY).with("mode", mode.name()));
        // Even with a full heap it must be possible to leave READONLY, in order to delete.
        return image.value(key).isPresent() ? change.decision(mode) : view.admit(change, scope, mode);
    }

    private Stream<StoredVersion> versionsIn(QualifiedSubject scope) {
        if (scope.equals(QualifiedSubject.GLOBAL)) {
            return image.allVersions();
        }
        return scope.isContext() ? image.subjects(scope).flatMap(image::newestFirst) : image.newestFirst(scope);
    }

    /** Answers with the mode before. */
    public RegistryDecision<SubjectMode> delete(QualifiedSubject scope) {
        view.configs().requirePermission(scope);
        var change = view.change();
        var own = SubjectMode.own(image, scope);
        if (!scope.isContext() && own.isEmpty()) {
            throw RegistryError.SUBJECT_NOT_FOUND.exception(RegistryView.nameOf(scope) + " has no mode of its own.");
        }
        change.remove(KeyType.MODE.of(scope));
        return change.decision(own.orElseGet(() -> SubjectMode.inForce(image, scope)));
    }
}
