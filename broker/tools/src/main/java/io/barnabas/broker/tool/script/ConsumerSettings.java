package io.barnabas.broker.tool.script;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;

import io.barnabas.broker.client.ClassicAssignor;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.client.consumer.GroupMemberSettings;
import io.barnabas.broker.client.consumer.GroupMemberSettings.Protocol;
import io.barnabas.broker.client.consumer.ReaderSettings;

/** Turns the settings of Kafka's consumer into those of our reader and our group member, with Kafka's defaults. */
final class ConsumerSettings {
    private static final String ASSIGNORS = "org.apache.kafka.clients.consumer.";
    private static final String STRATEGY = "partition.assignment.strategy";

    private ConsumerSettings() {}

    static ReaderSettings reader(ClientSettings settings, ClientClock clock) {
        var usual = ReaderSettings.of(settings.get("isolation.level").orElse("").equals("read_committed"));
        return new ReaderSettings(
                usual.committed(),
                reset(settings.get("auto.offset.reset").orElse("latest"), clock),
                settings.flag("check.crcs", true),
                Math.min(ReaderSettings.MAX_BYTES, settings.count("fetch.max.bytes", usual.maxBytes())),
                settings.count("max.partition.fetch.bytes", usual.maxPartitionBytes()));
    }

    private static LongSupplier reset(String strategy, ClientClock clock) {
        return switch (strategy) {
            case "earliest" -> () -> Topics.EARLIEST;
            case "latest" -> () -> Topics.LATEST;
            case "none" -> null;
            default -> {
                long ageMs = Duration.parse(strategy.substring(ClientKeys.BY_DURATION.length()))
                        .toMillis();
                yield () -> Math.max(0, clock.wallClockMs() - ageMs);
            }
        };
    }

    /** Checks the settings for groups, also if no group is named, and returns those for this one. */
    static GroupMemberSettings group(ScriptCall call, ClientSettings settings, String group) {
        boolean isClassic = settings.get("group.protocol").orElse("classic").equalsIgnoreCase("classic");
        var foreign = isClassic
                ? List.of("group.remote.assignor")
                : List.of(STRATEGY, "heartbeat.interval.ms", "session.timeout.ms");
        for (var key : foreign) {
            if (!settings.get(key).orElse("").isEmpty()) {
                throw ClientSettings.invalid(
                        key + " cannot be set with group.protocol=" + (isClassic ? "classic." : "consumer."));
            }
        }
        var usual = GroupMemberSettings.of(group);
        var classic = new GroupMemberSettings.Classic(
                settings.count("session.timeout.ms", usual.classic().sessionMs()),
                settings.count("heartbeat.interval.ms", usual.classic().heartbeatMs()),
                settings.get(STRATEGY)
                        .filter(names -> !names.isEmpty())
                        .map(names -> assignors(call, names))
                        .orElse(List.of(ClassicAssignor.RANGE, ClassicAssignor.COOPERATIVE_STICKY)));
        if (classic.heartbeatMs() >= classic.sessionMs()) {
            throw ClientSettings.invalid("heartbeat.interval.ms must be less than session.timeout.ms.");
        }
        return new GroupMemberSettings(
                group,
                isClassic ? Protocol.CLASSIC : Protocol.CONSUMER,
                settings.get("group.instance.id").orElse(null),
                settings.flag("enable.auto.commit", true)
                        ? settings.count("auto.commit.interval.ms", usual.commitIntervalMs())
                        : GroupMemberSettings.NO_COMMITS,
                settings.count("max.poll.interval.ms", usual.rebalanceMs()),
                settings.get("group.remote.assignor")
                        .filter(name -> !name.isEmpty())
                        .orElse(null),
                classic);
    }

    private static List<ClassicAssignor> assignors(ScriptCall call, String names) {
        return Arrays.stream(names.split(",", -1))
                .map(name -> switch (name.trim()) {
                    case ASSIGNORS + "RangeAssignor" -> ClassicAssignor.RANGE;
                    case ASSIGNORS + "RoundRobinAssignor" -> ClassicAssignor.ROUND_ROBIN;
                    case ASSIGNORS + "StickyAssignor" -> ClassicAssignor.STICKY;
                    case ASSIGNORS + "CooperativeStickyAssignor" -> ClassicAssignor.COOPERATIVE_STICKY;
                    default -> throw call.unsupported("the assignor \"" + name.trim() + "\"");
                })
                .distinct()
                .toList();
    }
}
