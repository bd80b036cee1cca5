package io.barnabas.broker.tool.mirror.move;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.broker.tool.mirror.FenceNotes;
import io.barnabas.broker.tool.mirror.ReportedOperations;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclOperation;

/**
 * Decides which ACLs a fence needs. If the source lets everybody use a topic without ACLs, the first ACL of a topic
 * locks out its readers, and us. Such a topic gets an ALLOW first. On any other source, that ALLOW would open the topic
 * to everybody, so it is never made on a guess.
 */
final class FencePlan {
    private static final String ALLOW_EVERYONE = "allow.everyone.if.no.acl.found";

    private final Client source;
    private final Optional<Boolean> operatorsWord;

    FencePlan(Client source, Optional<Boolean> operatorsWord) {
        this.source = source;
        this.operatorsWord = operatorsWord;
    }

    /** The notes for these topics. Only reads. */
    Map<String, String> notes(Collection<String> topics) {
        var existing = new SourceAcls(source).all();
        if (ReportedOperations.onCluster(source).lacks(AclOperation.ALTER)) {
            throw CutOverPhrases.refusal(
                    "To set a write block, the source's user needs the permission ALTER on the cluster."
                            + " Without it, use --writers-stopped.");
        }
        var patterns = existing.stream().map(AclBinding::resource).distinct().toList();
        var bare = new TreeSet<>(topics);
        bare.removeIf(topic -> patterns.stream().anyMatch(pattern -> SourceAcls.covers(pattern, topic)));
        boolean needAllow = !bare.isEmpty() && allowsEveryone(bare);
        var notes = new TreeMap<String, String>();
        topics.forEach(topic -> notes.put(
                FenceNotes.key(topic),
                FenceNotes.value(needAllow && bare.contains(topic), !existing.contains(FenceNotes.deny(topic)))));
        return notes;
    }

    /** We can see topics that have no ACL. So everybody can, or we are a super user. */
    private boolean allowsEveryone(Collection<String> bare) {
        var rights = ReportedOperations.onCluster(source);
        if (rights.lacks(AclOperation.CLUSTER_ACTION) || rights.lacks(AclOperation.DESCRIBE_CONFIGS)) {
            return true;
        }
        var broker = source.brokerIds().stream()
                .findFirst()
                .map(String::valueOf)
                .orElseThrow(() -> StepRepeater.notYet("The source names no broker."));
        var shown = source.configs().values(ConfigAdmin.Type.BROKER, List.of(broker), ALLOW_EVERYONE);
        if (!shown.containsKey(broker)) {
            return operatorsWord.orElse(false);
        }
        return Optional.ofNullable(shown.get(broker))
                .map(value -> Boolean.parseBoolean(value.strip()))
                .or(() -> operatorsWord)
                .orElseThrow(
                        () -> CutOverPhrases.refusal(
                                "The source has no ACL for " + CutOverPhrases.topics(bare) + ", and hides its "
                                        + "value of " + ALLOW_EVERYONE
                                        + ". If it is true, the write block would lock out the readers too,"
                                        + " unless an ACL allows them first. Name the value with --allow-everyone true or false."));
    }
}
