package io.barnabas.broker.registry.rules;

import java.util.List;
import java.util.stream.Collectors;

import io.barnabas.broker.registry.state.QualifiedSubject;
import io.barnabas.broker.registry.state.RegistryChange;
import io.barnabas.broker.registry.state.RegistryDecision;
import io.barnabas.broker.registry.state.RegistryError;
import io.barnabas.broker.registry.state.RegistryImage;
import io.barnabas.broker.registry.state.RegistryKey.KeyType;
import io.barnabas.broker.registry.state.StoredVersion;
import io.barnabas.broker.registry.state.VersionReference;
import io.barnabas.protocol.acl.AclOperation;

/** Deletes versions, subjects and contexts. Only what is soft-deleted can be deleted permanently. */
public final class DeletionRules {
    private final RegistryView view;
    private final RegistryImage image;

    DeletionRules(RegistryView view) {
        this.view = view;
        this.image = view.image();
    }

    /** Answers with the number of the version. */
    public RegistryDecision<Integer> deleteVersion(QualifiedSubject name, int number, boolean permanent) {
        var subject = view.access().open(AclOperation.DELETE, name);
        view.subjects().requireSubject(subject, VersionFilter.ALL);
        var version = permanent && number == VersionReference.LATEST
                ? image.versions(subject).lastEntry().getValue()
                : view.subjects().require(subject, number, VersionFilter.ALL);
        var change = view.changeOf(subject);
        if (version.deleted() != permanent) {
            throw permanent
                    ? RegistryError.VERSION_NOT_SOFT_DELETED.exception(nameOf(version) + " must be soft-deleted first.")
                    : RegistryError.VERSION_SOFT_DELETED.exception(nameOf(version) + " is soft-deleted already.");
        }
        if (permanent) {
            purge(change, List.of(version));
            removeSettingsIfEmpty(change, subject);
        } else {
            requireNoReferrers(List.of(version), VersionFilter.LIVE);
            change.softDelete(version);
        }
        return change.decision(version.version());
    }

    /** Answers with the numbers of the versions. */
    public RegistryDecision<List<Integer>> deleteSubject(QualifiedSubject name, boolean permanent) {
        var subject = view.access().open(AclOperation.DELETE, name);
        view.subjects().requireSubject(subject, VersionFilter.ALL);
        var change = view.changeOf(subject);
        if (image.latest(subject).isEmpty() != permanent) {
            throw permanent
                    ? RegistryError.SUBJECT_NOT_SOFT_DELETED.exception(
                            RegistryView.nameOf(subject) + " must be soft-deleted first.")
                    : RegistryError.SUBJECT_SOFT_DELETED.exception(
                            RegistryView.nameOf(subject) + " is soft-deleted already.");
        }
        var versions = image.versions(subject).values().stream()
                .filter(version -> version.deleted() == permanent)
                .toList();
        if (permanent) {
            purge(change, versions);
            removeSettingsIfEmpty(change, subject);
        } else {
            requireNoReferrers(versions, VersionFilter.LIVE);
            change.softDeleteAll(subject);
        }
        return change.decision(versions.stream().map(StoredVersion::version).toList());
    }

    /** The context keeps its highest id, so one of the same name goes on from there. Answers with the name. */
    public RegistryDecision<String> deleteContext(QualifiedSubject context) {
        view.access().requireOperator("delete a context");
        var change = view.changeOf(context);
        if (context.isInDefaultContext()) {
            throw RegistryError.NOT_PERMITTED.exception("The default context cannot be deleted.");
        }
        if (image.subjects(context).findAny().isPresent()) {
            throw RegistryError.CONTEXT_NOT_EMPTY.exception(
                    RegistryView.nameOf(context) + " has subjects. Delete them permanently first.");
        }
        change.remove(KeyType.CONTEXT.of(context));
        return change.decision(context.context());
    }

    void purge(RegistryChange change, List<StoredVersion> versions) {
        requireNoReferrers(versions, VersionFilter.ALL);
        versions.forEach(change::deletePermanently);
    }

    private static void removeSettingsIfEmpty(RegistryChange change, QualifiedSubject subject) {
        if (!subject.isContext() && change.image().versions(subject).isEmpty()) {
            change.remove(KeyType.CONFIG.of(subject));
            change.remove(KeyType.MODE.of(subject));
        }
    }

    /** The versions may refer to each other, because they go together. */
    private void requireNoReferrers(List<StoredVersion> versions, VersionFilter filter) {
        var going = versions.stream().map(StoredVersion::key).collect(Collectors.toSet());
        for (var version : versions) {
            var referrer = image.referrersOf(version)
                    .filter(filter)
                    .filter(each -> !going.contains(each.key()))
                    .findFirst();
            if (referrer.isPresent()) {
                throw RegistryError.STILL_REFERENCED.exception(
                        nameOf(version) + " is still in use. " + nameOf(referrer.get()) + " refers to it"
                                + (referrer.get().deleted() ? ", and is only soft-deleted." : "."));
            }
        }
    }

    private String nameOf(StoredVersion version) {
        return view.access().shows(version.subject())
                ? "Version " + version.version() + " of the subject '" + version.subject() + "'"
                : "A version that you may not see";
    }
}
