package io.barnabas.broker.registry.rules;

import io.barnabas.broker.coordinator.StateOwners;
import io.barnabas.broker.coordinator.StateRoom;
import io.barnabas.broker.registry.state.QualifiedSubject;
import io.barnabas.broker.registry.state.RegistryChange;
import io.barnabas.broker.registry.state.RegistryDecision;
import io.barnabas.broker.registry.state.RegistryError;
import io.barnabas.broker.registry.state.RegistryImage;

/**
 * The registry as one request sees it, and the way to all rules.
 *
 * @param isFollowing whether another registry or a mirror writes the topic
 * @param memory the heap for stored state
 */
public record RegistryView(
        RegistryImage image,
        boolean isFollowing,
        String principal,
        RegistryPermissions permissions,
        RequestWork work,
        StateRoom memory) {
    public SubjectQueries subjects() {
        return new SubjectQueries(this);
    }

    public SchemaQueries schemas() {
        return new SchemaQueries(this);
    }

    public RegistrationRules registrations() {
        return new RegistrationRules(this);
    }

    public CompatibilityRules compatibility() {
        return new CompatibilityRules(this);
    }

    public DeletionRules deletions() {
        return new DeletionRules(this);
    }

    public SubjectConfigRules configs() {
        return new SubjectConfigRules(this);
    }

    public ModeRules modes() {
        return new ModeRules(this);
    }

    SubjectAccess access() {
        return new SubjectAccess(image, permissions);
    }

    /** Begins a change that any mode permits. */
    RegistryChange change() {
        if (isFollowing) {
            throw RegistryError.NOT_PERMITTED.exception(
                    "This registry is read-only, because another registry or a mirror writes the topic _schemas. Stop that one, and run 'barnabas schema take-over'.");
        }
        return new RegistryChange(image, StateOwners.of(principal));
    }

    /** Begins a change that the mode of a subject or context must permit. */
    RegistryChange changeOf(QualifiedSubject scope) {
        var change = change();
        var mode = SubjectMode.inForce(image, scope);
        if (mode.isReadOnly()) {
            throw RegistryError.NOT_PERMITTED.exception(nameOf(scope) + " is in the mode " + mode + ".");
        }
        return change;
    }

    /** Ends a change that needs room in the caller's share of the heap. */
    <T> RegistryDecision<T> admit(RegistryChange change, QualifiedSubject scope, T answer) {
        int owner = StateOwners.of(principal);
        if (!memory.admits(owner, change.addedBytes(), image.versions(scope).isEmpty())) {
            throw RegistryError.NOT_PERMITTED.exception(memory.refuse(owner, principal));
        }
        return change.decision(answer);
    }

    /** Begins a sentence. */
    static String nameOf(QualifiedSubject scope) {
        return scope.isContext() ? "The context '" + scope.context() + "'" : "The subject '" + scope + "'";
    }
}
