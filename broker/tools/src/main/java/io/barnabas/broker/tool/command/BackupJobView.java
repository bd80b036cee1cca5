package io.barnabas.broker.tool.command;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.client.admin.BackupAdmin;
import io.barnabas.broker.client.admin.BackupAdmin.BackupJobHandle;
import io.barnabas.broker.text.Size;
import io.barnabas.broker.text.Table;
import io.barnabas.broker.tool.terminal.Progress;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.BackupJobResponse;
import io.barnabas.protocol.message.BackupJobResponse.LostRange;

/** Shows one backup or restore while a broker runs it. Its sentences have names from the store, so they are escaped. */
final class BackupJobView {
    private final Call call;
    private final BackupAdmin admin;
    private final BackupJobHandle job;
    private final Progress progress;
    private final Set<String> said = new HashSet<>();
    private List<LostRange> lost = List.of();

    BackupJobView(Call call, Function<BackupAdmin, BackupJobHandle> newJob) {
        this.call = call;
        admin = new BackupAdmin(call.client());
        job = newJob.apply(admin);
        progress = new Progress(call.streams());
    }

    BackupJobResponse plan() {
        try {
            return noteLosses(admin.plan(job, this::show));
        } finally {
            progress.end();
        }
    }

    BackupJobResponse run() {
        try {
            return noteLosses(admin.run(job, this::show));
        } finally {
            progress.end();
        }
    }

    private BackupJobResponse noteLosses(BackupJobResponse response) {
        lost = response.lost();
        return response;
    }

    private List<Map<String, Object>> lostOf(String topic) {
        var ranges = new Table("partition", "firstOffset", "endOffset");
        lost.stream()
                .filter(range -> range.topic().equals(topic))
                .forEach(range -> ranges.row(range.partitionId(), range.firstOffset(), range.endOffset()));
        return ranges.maps();
    }

    private void show(BackupJobResponse state) {
        boolean copies = state.totalBytes() > 0;
        var news = Stream.concat(Stream.of(state.step() + ".").filter(step -> copies), state.problems().stream())
                .filter(said::add)
                .toList();
        if (!news.isEmpty()) {
            progress.end();
            news.forEach(sentence -> call.streams().err().println(Table.visible(sentence)));
        }
        progress.show(
                copies
                        ? "copied " + new Size(state.copiedBytes()) + " of " + new Size(state.totalBytes())
                        : Table.visible(state.step()) + " ...");
    }

    /** With --json, the standard output has only the topics. */
    void say(List<String> sentences) {
        var to = call.wantsJson() ? call.streams().err() : call.out();
        sentences.forEach(sentence -> to.println(Table.visible(sentence)));
        to.flush();
    }

    void printTopics(BackupJobResponse response) {
        var columns =
                new ArrayList<>(List.of("topic", "partitions", "replicas", "offsets", "size", "groups", "remark"));
        if (call.wantsJson()) {
            columns.add("lost");
        }
        var table = new Table(columns.toArray(String[]::new));
        for (var topic : response.topics()) {
            var cells = Stream.of(
                    topic.name(),
                    topic.partitionCount(),
                    topic.replicationFactor(),
                    topic.offsets(),
                    new Size(topic.sizeBytes()),
                    topic.groups(),
                    topic.remark(),
                    lostOf(topic.name()));
            table.row(cells.limit(columns.size()).toArray());
        }
        if (!table.isEmpty() || call.wantsJson()) {
            call.print(table);
        }
    }

    void requireNone(List<String> problems, String consequence) {
        if (!problems.isEmpty()) {
            var lines = problems.stream().map(Table::visible).collect(Collectors.joining("\n"));
            throw new ApiException(ErrorCode.INVALID_REQUEST, lines + "\n" + consequence);
        }
    }
}
