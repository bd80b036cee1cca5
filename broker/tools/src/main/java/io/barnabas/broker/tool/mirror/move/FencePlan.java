package io.barnabas.broker.tool.mirror.move;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.access.AclAdmin;
import io.barnabas.broker.tool.mirror.FenceNotes;
import io.barnabas.broker.tool.mirror.MigrationFinding;
import io.barnabas.broker.tool.mirror.MigrationRisk;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.ReportedOperations;
import io.barnabas.broker.tool.mirror.access.AclCoverage;
import io.barnabas.broker.tool.mirror.access.AuthorizerSettings;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.ResourcePattern;

/**
 * Decides which ACLs a fence needs. If the source lets everybody use a topic without ACLs, the first ACL of a topic
 * locks out its readers, and us. Such a topic gets an ALLOW first. On any other source, that ALLOW would open the topic
 * to everybody, so it is never made on a guess.
 */
final class FencePlan {

    private final Client source;
    private final Optional<Boolean> operatorsWord;

    FencePlan(Client source, Optional<Boolean> operatorsWord) {
        this.source = source;
        this.operatorsWord = operatorsWord;
    }

    /** Also takes the word that the operator gave to an earlier command. */
    FencePlan(MirrorClusters migration, Optional<Boolean> operatorsWord) {
        this(migration.source(), operatorsWord.or(() -> migration
                .statements()
                .orRemembered(migration.stateWithNotes().notes())
                .allowsEveryone()));
    }

    /** The ACLs that a fence of these topics would create at the source. Only reads. */
    List<AclBinding> acls(Collection<String> topics) {
        return List.copyOf(FenceNotes.acls(notes(topics)));
    }

    /** Redpanda, for one, stores and lists ACLs also if it enforces none. */
    Optional<MigrationFinding> doubt() {
        return AuthorizerSettings.read(source).isKafkas()
                ? Optional.empty()
                : Optional.of(
                        MigrationFinding.of(
                                MigrationRisk.UNKNOWN_PERMISSIONS,
                                "write block",
                                "The source does not name one of Kafka's authorizers, so it may list the write block without enforcing it. Make sure yourself that producers stop, and use --writers-stopped."));
    }

    /** The notes for these topics. Only reads. */
    Map<String, String> notes(Collection<String> topics) {
        var existing = new SourceAcls(source).all();
        if (ReportedOperations.onCluster(source).lacks(AclOperation.ALTER)) {
            throw CutOverPhrases.refusal(
                    "To set a write block, the source's user needs the permission ALTER on the cluster."
                            + " Without it, use --writers-stopped.");
        }
        var coverage = new AclCoverage(existing);
        var bare = new TreeSet<>(topics);
        bare.removeIf(topic -> coverage.covers(AclCoverage.topic(topic)));
        boolean needAllow = !bare.isEmpty() && allowsEveryone(bare);
        var notes = new TreeMap<String, String>();
        topics.forEach(topic -> notes.put(
                FenceNotes.key(topic),
                FenceNotes.value(needAllow && bare.contains(topic), !existing.contains(FenceNotes.deny(topic)))));
        return notes;
    }

    private boolean allowsEveryone(Collection<String> bare) {
        var all = new AclAdmin(source).list(AclBinding.allOn(ResourcePattern.ANY));
        var settings = AuthorizerSettings.ofSource(source, all, operatorsWord);
        var noAcl = "The source has no ACL for " + CutOverPhrases.topics(bare);
        boolean isOpen = settings.allowsEveryone()
                .orElseThrow(
                        () -> CutOverPhrases.refusal(
                                noAcl + ", and hides its value of " + AuthorizerSettings.ALLOW_EVERYONE
                                        + ". If it is true, the write block would lock out the readers too,"
                                        + " unless an ACL allows them first. Name the value with --allow-everyone true or false."));
        if (isOpen && !settings.isKafkas()) {
            throw CutOverPhrases.refusal(
                    noAcl + ", so the write block needs an ACL that allows everybody to read. With the authorizer "
                            + settings.foreignClass().orElse("of the source, which it does not name")
                            + ", that may grant something new. Give the readers ACLs at the source, or use --writers-stopped.");
        }
        return isOpen;
    }
}
