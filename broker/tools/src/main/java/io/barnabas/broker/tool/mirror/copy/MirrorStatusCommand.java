package io.barnabas.broker.tool.mirror.copy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.protocol.ApiException;

/** {@code barnabas mirror status}. It asks only our brokers, so it also works when the source is lost. */
public final class MirrorStatusCommand {
    private static final long INTERVAL_MS = 2_000;

    private final MirrorClusters migration;

    public MirrorStatusCommand(MirrorClusters migration) {
        this.migration = migration;
    }

    /** Prints the state. Returns false if a topic has stopped, or has got records at the source after it moved. */
    public boolean show(TopicChoice choice) {
        return look(choice)
                .map(report -> {
                    migration
                            .output()
                            .result(
                                    report.json(),
                                    report.lines(migration.clock().nowMs()));
                    return report.isWell();
                })
                .orElse(true);
    }

    /** Prints the state, and then a line for each look, until the mirror is finished or the user interrupts. */
    public boolean watch(TopicChoice choice) {
        var output = migration.output();
        var report = look(choice);
        report.ifPresent(first ->
                output.result(first.json(), first.lines(migration.clock().nowMs())));
        while (report.isPresent()) {
            migration.clock().pause(INTERVAL_MS);
            if (migration.clock().isInterrupted()) {
                return report.get().isWell();
            }
            var said = Set.copyOf(report.get().remarks());
            try {
                report = look(choice);
                report.ifPresent(next -> output.result(
                        next.json(),
                        Stream.concat(
                                        next.remarks().stream().filter(remark -> !said.contains(remark)),
                                        Stream.of(next.summary()))
                                .toList()));
            } catch (ApiException e) {
                output.warn(e.getMessage() + " Trying again ...");
            }
        }
        return true;
    }

    private Optional<StatusReport> look(TopicChoice choice) {
        var state = migration.stateWithNotes();
        if (!state.exists()) {
            migration
                    .output()
                    .result(
                            Map.of("exists", false),
                            List.of("This cluster has no mirror. \"barnabas mirror start\" begins one."));
            return Optional.empty();
        }
        var report = new StatusReport(state, choice);
        if (report.isEmpty() && !choice.isAll()) {
            throw SyncPhrases.refusal("No topic of the mirror matches \"" + choice.text() + "\".");
        }
        return Optional.of(report);
    }
}
