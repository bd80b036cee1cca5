package io.barnabas.broker.simulation.checkers;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.barnabas.broker.simulation.clients.RoutingClient;
import io.barnabas.broker.simulation.clients.ShopApplications;
import io.barnabas.broker.simulation.clients.TopicClient;
import io.barnabas.protocol.message.BackupJobResponse;

/**
 * What clients find in a restored topic.
 *
 * @param groupOffset that of {@link ShopApplications#GROUP}, or −1
 * @param output all that the restore command has said
 */
public record RestoredTopic(
        String name,
        TopicClient.Consumed log,
        long groupOffset,
        Map<String, String> configs,
        List<BackupJobResponse> output) {

    public static CompletableFuture<RestoredTopic> read(
            RoutingClient client, String name, List<BackupJobResponse> output) {
        var topic = new TopicClient(client, name);
        return topic.readAll().thenCompose(log -> topic.committedOffset(ShopApplications.GROUP)
                .thenCompose(offset ->
                        topic.configs().thenApply(configs -> new RestoredTopic(name, log, offset, configs, output))));
    }

    /** The topic's row in the last plan. */
    BackupJobResponse.JobTopic planned() {
        return output.stream()
                .flatMap(response -> response.topics().stream())
                .filter(row -> row.name().equals(name))
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    /** The offsets that the result of the command names as lost. */
    Set<Long> namedOffsets() {
        return output.get(output.size() - 1).lost().stream()
                .filter(range -> range.topic().equals(name))
                .flatMap(range ->
                        LongStream.range(range.firstOffset(), range.endOffset()).boxed())
                .collect(Collectors.toSet());
    }

    /** Whether the command has warned that applications may skip input. */
    public static boolean warnsOfSkippedInput(List<BackupJobResponse> output) {
        return said(output, "may skip input|may be ahead of the output").isPresent();
    }

    /** The offset below which the command names the input of a topic as deleted, or 0. */
    long namedDeletedInput(String original) {
        return said(output, "input was deleted [^.]* " + original + "-0 below offset (\\d+)")
                .map(found -> Long.parseLong(found.group(1)))
                .orElse(0L);
    }

    boolean isNamedAsAhead(String original) {
        return said(output, "may be ahead of the output:[^.]* " + original + "\\b")
                .isPresent();
    }

    private static Optional<MatchResult> said(List<BackupJobResponse> output, String regex) {
        var pattern = Pattern.compile(regex);
        return output.stream()
                .flatMap(response -> Stream.concat(response.problems().stream(), response.notes().stream()))
                .flatMap(sentence -> pattern.matcher(sentence).results())
                .findFirst();
    }

    boolean hasKey(String key, long fromOffset) {
        return log.records().tailMap(fromOffset).values().stream()
                .anyMatch(record -> record.key().equals(key));
    }
}
