package io.barnabas.broker.simulation.checkers;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.barnabas.broker.registry.state.QualifiedSubject;
import io.barnabas.broker.registry.state.StoredVersion;
import io.barnabas.broker.simulation.machines.EventQueue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * What the clients of a registry were told. An id never means two schemas, whatever happens. An acknowledged change holds
 * at every broker, unless a fault has destroyed the last copy of its records.
 */
public final class RegistryLedger {
    private final EventQueue events;
    private final Map<String, String> textsById = new HashMap<>();
    private final List<Registration> registrations = new ArrayList<>();
    private final Set<QualifiedSubject> maybeDeleted = new HashSet<>();
    private final Map<QualifiedSubject, Acknowledgement> deletions = new HashMap<>();
    private final List<Loss> losses = new ArrayList<>();

    /** The records of the change lie below {@code endOffset}. */
    public record Acknowledgement(long askedMs, long answeredMs, long endOffset) {}

    public record Registration(StoredVersion version, Acknowledgement acknowledgement) {}

    private record Loss(long timeMs, long offset) {}

    public RegistryLedger(EventQueue events) {
        this.events = events;
    }

    public List<Registration> registrations() {
        return Collections.unmodifiableList(registrations);
    }

    public void registered(StoredVersion version, Acknowledgement acknowledgement) {
        saw(version);
        registrations.add(new Registration(version, acknowledgement));
    }

    /** Nobody registers under this subject any more. */
    public void mayDelete(QualifiedSubject subject) {
        maybeDeleted.add(subject);
    }

    public void deletedPermanently(QualifiedSubject subject, Acknowledgement acknowledgement) {
        deletions.put(subject, acknowledgement);
    }

    public void destroyedFrom(long offset) {
        losses.add(new Loss(events.nowMs(), offset));
    }

    /** Checks the answer for a registration's id. It must know what was acknowledged before {@code asOfMs}. */
    public void checkById(Registration asked, long asOfMs, Optional<StoredVersion> found) {
        found.ifPresent(this::saw);
        if (mustExist(asked, asOfMs)) {
            assertEquals(
                    Optional.of(asked.version.content().text()),
                    found.map(version -> version.content().text()),
                    () -> "The id is unknown: " + asked);
        }
    }

    /** Likewise for all versions of a subject, with the soft-deleted ones. */
    public void checkVersions(QualifiedSubject subject, long asOfMs, List<StoredVersion> found) {
        found.forEach(this::saw);
        for (var each : registrations) {
            if (each.version.subject().equals(subject) && mustExist(each, asOfMs)) {
                assertTrue(
                        found.stream()
                                .anyMatch(version -> version.isLive()
                                        && version.version() == each.version.version()
                                        && version.id() == each.version.id()),
                        () -> "The version is missing: " + each);
            }
        }
        if (deletions.containsKey(subject) && holds(deletions.get(subject), asOfMs)) {
            assertEquals(List.of(), found, "A deleted subject is back");
        }
    }

    private void saw(StoredVersion version) {
        var id = version.id() + " of context " + version.subject().context();
        var text = version.content().text();
        assertEquals(textsById.computeIfAbsent(id, first -> text), text, () -> "The id " + id + " means two schemas");
    }

    private boolean mustExist(Registration registration, long asOfMs) {
        return !maybeDeleted.contains(registration.version.subject()) && holds(registration.acknowledgement, asOfMs);
    }

    private boolean holds(Acknowledgement change, long asOfMs) {
        return change.answeredMs < asOfMs
                && losses.stream().noneMatch(loss -> loss.timeMs >= change.askedMs && loss.offset < change.endOffset);
    }
}
