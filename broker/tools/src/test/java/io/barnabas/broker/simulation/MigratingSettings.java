package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

import io.barnabas.broker.simulation.checkers.RiskCauses;
import io.barnabas.broker.simulation.clients.MigratingShareWorker;
import io.barnabas.harness.migration.ClusterRole;

import static io.barnabas.harness.migration.ClusterRole.SOURCE;
import static io.barnabas.harness.migration.ClusterRole.TARGET;

/** Changes quotas, topic configs and group configs at both clusters, and checks which of them follow the source. */
final class MigratingSettings {
    private static final long BYTE_RATE = 100_000_000;

    private final MigrationWorld world;
    private final MigrationWorkload workload;
    private final Predicate<String> usesMovedTopic;

    /** They are few, so that both administrators often change the same one. */
    private final List<AdministeredSetting> settings = new ArrayList<>();

    private final Map<AdministeredSetting, Optional<Long>> defaults = new HashMap<>();
    private final Map<AdministeredSetting, Optional<Long>> atSource = new LinkedHashMap<>();
    private final Map<AdministeredSetting, Optional<Long>> decidedAtTarget = new LinkedHashMap<>();
    private final Map<AdministeredSetting, Optional<Long>> ofMoved = new LinkedHashMap<>();

    /** Those that had no value at the target when its administrator set one. */
    private final Set<AdministeredSetting> setFirstAtTarget = new HashSet<>();

    /** Those that the target's administrator has removed since the clusters last agreed after a sync. */
    private final Set<AdministeredSetting> removedAtTarget = new HashSet<>();

    private Predicate<String> isMovedTopic = topic -> false;
    private boolean hasMovedTopics;
    private int issued;

    MigratingSettings(MigrationWorld world, MigrationWorkload workload, Predicate<String> usesMovedTopic) {
        this.world = world;
        this.workload = workload;
        this.usesMovedTopic = usesMovedTopic;
    }

    /** Before the migration. */
    void setAtSource() {
        var topic = world.anyOf(workload.waiting()).topic();
        settings.add(new AdministeredSetting("topic", topic, "retention.ms", 900_000_000));
        settings.add(new AdministeredSetting("topic", topic, "max.message.bytes", 2_000_000));
        var groups = workload.waiting().stream()
                .map(application -> application.name)
                .filter(MigrationWorkload.GROUPS::contains)
                .toList();
        var group = world.anyOf(groups.isEmpty() ? MigrationWorkload.GROUPS : groups);
        settings.add(new AdministeredSetting("group", group, "consumer.session.timeout.ms", 6_000));
        settings.add(new AdministeredSetting("group", group, "streams.session.timeout.ms", 6_000));
        settings.add(
                new AdministeredSetting("user", world.anyOf(RandomAccessRules.USERS), "producer_byte_rate", BYTE_RATE));
        settings.add(new AdministeredSetting(
                world.anyOf(List.of("user", "client-id")), null, "consumer_byte_rate", BYTE_RATE));
        world.source().awaitMetadata();
        for (var setting : settings) {
            defaults.put(setting, setting.read(world.source()));
            atSource.put(setting, defaults.get(setting));
            if (world.events().chance(0.5)) {
                change(SOURCE, setting);
            }
        }
    }

    /** Precondition: there is no fault, and no request of a killed command is under way. */
    void change(List<ClusterRole> clusters) {
        checkUntouched();
        for (long i = world.events().between(0, 6); i > 0; i--) {
            var at = world.anyOf(clusters);
            var setting = world.anyOf(settings);
            change(at, setting);
            if (at == TARGET) {
                world.arisen()
                        .add(
                                setting.isQuota()
                                        ? MigrationSituation.QUOTA_CHANGED_AT_TARGET
                                        : setting.isOfTopic()
                                                ? MigrationSituation.TOPIC_CONFIG_CHANGED_AT_TARGET
                                                : MigrationSituation.GROUP_CONFIG_CHANGED_AT_TARGET);
            } else if (hasMoved(setting)) {
                world.arisen()
                        .add(
                                setting.isQuota()
                                        ? MigrationSituation.MOVED_QUOTA_CHANGED_AT_SOURCE
                                        : MigrationSituation.MOVED_CONFIG_CHANGED_AT_SOURCE);
            }
        }
        settle();
    }

    private void change(ClusterRole at, AdministeredSetting setting) {
        boolean isSet = !read(at, setting).equals(defaults.get(setting));
        boolean removes = isSet && world.events().chance(0.5);
        var value = removes ? defaults.get(setting) : Optional.of(setting.base() + ++issued);
        world.events()
                .log("administrator: " + (removes ? "removes " : "sets " + value.orElseThrow() + " as ") + setting
                        + " at " + world.site(at));
        setting.write(world.site(at), removes ? Optional.empty() : value);
        if (at == SOURCE) {
            atSource.put(setting, value);
        } else if (removes) {
            noteRemoval(setting);
        } else {
            decidedAtTarget.put(setting, value);
            if (!isSet) {
                setFirstAtTarget.add(setting);
            }
        }
        // Once the clusters agree, the source's next change is a new decision.
        decidedAtTarget.remove(setting, atSource.get(setting));
        if (setting.isQuota()
                ? at == TARGET || hasMovedTopics
                : at == TARGET && setting.isOfTopic() && !hasMoved(setting)) {
            world.causes().add(said -> said.contains(setting.subject()), RiskCauses.CONFLICTS);
        }
    }

    /** To take one's own value back decides nothing. For a group, the sync advises that as the way to follow again. */
    private void noteRemoval(AdministeredSetting setting) {
        removedAtTarget.add(setting);
        if (setFirstAtTarget.remove(setting) || (setting.isOfGroup() && decidedAtTarget.containsKey(setting))) {
            decidedAtTarget.remove(setting);
        } else {
            decidedAtTarget.put(setting, defaults.get(setting));
        }
    }

    /** After a command that has synced these topics. */
    void checkCopy(Predicate<String> topics) {
        checkUntouched();
        var copied = topics.and(isMovedTopic.negate());
        for (var setting : settings) {
            var wanted = atSource.get(setting);
            if (read(TARGET, setting).equals(wanted)) {
                removedAtTarget.remove(setting);
            } else if (mustFollow(setting, copied)) {
                var value = " is " + wanted.map(String::valueOf).orElse("not set") + " ";
                world.promises()
                        .checkHeldBack(
                                setting + value + "only at the source",
                                said -> said.contains(setting.subject())
                                        && said.contains(setting.key())
                                        && said.contains(value));
            }
        }
    }

    /** The target's own quotas and group configs get only a warning. */
    private boolean mustFollow(AdministeredSetting setting, Predicate<String> copied) {
        if (setting.isOfGroup()) {
            return !decidedAtTarget.containsKey(setting)
                    && !removedAtTarget.contains(setting)
                    && workload.all().stream()
                            .filter(application -> application.name.equals(setting.name()))
                            .allMatch(reader -> copied.test(reader.topic()));
        }
        return setting.isOfTopic() ? copied.test(setting.name()) : !setFirstAtTarget.contains(setting);
    }

    void moved(Predicate<String> topics) {
        isMovedTopic = isMovedTopic.or(topics);
        hasMovedTopics = true;
        settle();
    }

    private void settle() {
        ofMoved.clear();
        settings.stream().filter(this::hasMoved).forEach(setting -> ofMoved.put(setting, read(TARGET, setting)));
    }

    private boolean hasMoved(AdministeredSetting setting) {
        if (setting.isQuota()) {
            return setting.name() == null ? hasMovedTopics : usesMovedTopic.test(setting.name());
        }
        return setting.isOfTopic()
                ? isMovedTopic.test(setting.name())
                : workload.due().stream().anyMatch(each -> each.name.equals(setting.name()) && !each.knownAt.isEmpty());
    }

    void checkUntouched() {
        check("the moved settings", TARGET, ofMoved);
        check("the target's own settings", TARGET, decidedAtTarget);
        check("the source's settings", SOURCE, atSource);
    }

    /** The configs of share groups return to the source. */
    void checkWayBack() {
        workload.all().stream().filter(MigratingShareWorker.class::isInstance).forEach(worker -> atSource.keySet()
                .removeIf(setting -> worker.name.equals(setting.name())));
        checkUntouched();
    }

    private void check(String what, ClusterRole at, Map<AdministeredSetting, Optional<Long>> expected) {
        Map<AdministeredSetting, Optional<Long>> now = new LinkedHashMap<>();
        expected.keySet().forEach(setting -> now.put(setting, read(at, setting)));
        world.promises().checkUntouched(what, expected.entrySet(), now.entrySet());
    }

    private Optional<Long> read(ClusterRole at, AdministeredSetting setting) {
        world.site(at).awaitMetadata();
        return setting.read(world.site(at));
    }
}
