package io.barnabas.broker.tool.mirror.copy;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import io.barnabas.protocol.mirror.MirrorNoteKind;

/**
 * Which copies are tiered. That is decided when a copy is created. Syncs leave its keys of tiering alone, so that the
 * operator can fit them to the disks here.
 */
public enum CopyTiering {
    NONE,
    /** Those whose originals are tiered. */
    SOURCE,
    ALL;

    public static final String STORE_URL = "remote.store.url";
    /** The note with the operator's choice, for topics that later syncs add. */
    static final String NOTE = MirrorNoteKind.STATED.keyFor("tier");

    private static final String ENABLE = "remote.storage.enable";
    private static final List<String> LIMITS = List.of("retention.ms", "retention.bytes");
    private static final String LOCAL = "local.";
    private static final long AS_TOTAL = -2;

    /** Empty unless it is none, source or all. */
    public static Optional<CopyTiering> named(String word) {
        return Stream.of(values()).filter(each -> each.word().equals(word)).findAny();
    }

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** What holds for the new copies of a mirror. */
    static CopyTiering of(MirrorState withNotes, TargetSettings here) {
        return named(withNotes.notes().get(NOTE)).orElse(here.hasStore() ? SOURCE : NONE);
    }

    static boolean isAboutTiering(String key) {
        return Stream.of("remote.", LOCAL, "redpanda.remote.", "retention.local.")
                .anyMatch(key::startsWith);
    }

    /** Of the topics with Kafka's key, only those of Barnabas can be compacted, and these stay whole on the disks. */
    public static boolean mayLackLocalRecords(List<DescribeConfigsResourceResult> configs) {
        boolean isCompacted = values(configs).getOrDefault("cleanup.policy", "").contains("compact");
        return configs.stream()
                .filter(config -> !(isCompacted && config.name().equals(ENABLE)))
                .anyMatch(config -> TopicConfigTranslator.meansTiered(config.name(), config.value()));
    }

    public boolean tiers(boolean isOriginalTiered) {
        return this == ALL || (this == SOURCE && isOriginalTiered);
    }

    /**
     * Adds the keys of tiering to the configs of a copy, if it is to be tiered.
     *
     * @param defaults those on which our brokers agree
     */
    public void addTo(
            TranslatedConfigs copy, List<DescribeConfigsResourceResult> source, Map<String, String> defaults) {
        boolean isOriginalTiered =
                source.stream().anyMatch(config -> TopicConfigTranslator.meansTiered(config.name(), config.value()));
        if (!tiers(isOriginalTiered)) {
            return;
        }
        copy.leftOut()
                .replaceAll((key, why) -> isAboutTiering(key) ? "it is about the remote storage of the source" : why);
        copy.leftOut().remove(ENABLE);
        copy.configs().put(ENABLE, "true");
        var theirs = isOriginalTiered ? values(source) : Map.<String, String>of();
        for (var total : LIMITS) {
            var key = LOCAL + total;
            long wanted = number(key, theirs)
                    .filter(limit -> limit != AS_TOTAL)
                    .or(() -> number(key, defaults))
                    .orElse(AS_TOTAL);
            long limit = within(
                    wanted,
                    number(total, copy.configs())
                            .or(() -> number(total, defaults))
                            .orElse(-1L));
            if (!number(key, defaults).equals(Optional.of(limit))) {
                copy.configs().put(key, Long.toString(limit));
            }
            if (isOriginalTiered) {
                copy.leftOut().remove(key);
            }
        }
    }

    /** Whether a tiered copy keeps as much on the disks as it would without tiering. */
    static boolean savesNoDisk(Map<String, String> copy, Map<String, String> defaults) {
        var all = new HashMap<>(defaults);
        all.putAll(copy);
        return copy.containsKey(ENABLE)
                && !all.getOrDefault("cleanup.policy", "").contains("compact")
                && LIMITS.stream().allMatch(total -> number(LOCAL + total, all).orElse(AS_TOTAL) < 0);
    }

    /** The local limits of a tiered copy that must fall with its total ones, or the brokers would refuse these. */
    static Map<String, String> lowered(List<DescribeConfigsResourceResult> copy, Map<String, String> nextTotals) {
        var ours = values(copy);
        var changes = new TreeMap<String, String>();
        for (var total : "true".equals(ours.get(ENABLE)) ? LIMITS : List.<String>of()) {
            long local = number(LOCAL + total, ours).orElse(AS_TOTAL);
            long limit = within(local, number(total, nextTotals).orElse(-1L));
            if (limit != local) {
                changes.put(LOCAL + total, Long.toString(limit));
            }
        }
        return changes;
    }

    /** For both limits, −1 means none. */
    private static long within(long local, long total) {
        return total >= 0 && (local == -1 || local > total) ? total : local;
    }

    private static Optional<Long> number(String key, Map<String, String> configs) {
        return TopicConfigTranslator.canonical(key, configs.get(key)).map(Long::valueOf);
    }

    private static Map<String, String> values(List<DescribeConfigsResourceResult> configs) {
        var values = new HashMap<String, String>();
        configs.stream()
                .filter(config -> config.value() != null)
                .forEach(config -> values.put(config.name(), config.value()));
        return values;
    }
}
