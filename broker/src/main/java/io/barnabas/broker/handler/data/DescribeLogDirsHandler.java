package io.barnabas.broker.handler.data;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DescribeLogDirsRequest;
import io.barnabas.protocol.message.DescribeLogDirsResponse;
import io.barnabas.protocol.message.DescribeLogDirsResponse.DescribeLogDirsPartition;
import io.barnabas.protocol.message.DescribeLogDirsResponse.DescribeLogDirsResult;
import io.barnabas.protocol.message.DescribeLogDirsResponse.DescribeLogDirsTopic;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.store.LogStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * API 35 · DescribeLogDirs · v1–5. Lists the replicas in each log directory, and the size of its file system (v4,
 * KIP-827). A log directory that has failed is listed with KAFKA_STORAGE_ERROR and without replicas. If a replica is
 * moving between log directories, the copy is listed as a future replica, and its lag says how far it is behind. A
 * directory that takes no new replicas is cordoned (v5, KIP-1066), if the metadata.version has cordons.
 */
public final class DescribeLogDirsHandler extends AbstractHandler<DescribeLogDirsRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(DescribeLogDirsHandler.class);

    private static final long UNKNOWN_LAG = -1;

    private final LogStore logs;
    private final Cluster cluster;
    private final Executor readers;

    /** @param readers runs the queries of the file systems, because they may take long */
    public DescribeLogDirsHandler(LogStore logs, Cluster cluster, Executor readers) {
        super(ApiKey.DESCRIBE_LOG_DIRS, Access.cluster(AclOperation.DESCRIBE), Cost.HIGH, Ordering.ONE_AT_A_TIME);
        this.logs = logs;
        this.cluster = cluster;
        this.readers = readers;
    }

    @Override
    public CompletionStage<DescribeLogDirsResponse> handle(RequestContext context, DescribeLogDirsRequest request) {
        return CompletableFuture.supplyAsync(() -> answer(request), readers);
    }

    private DescribeLogDirsResponse answer(DescribeLogDirsRequest request) {
        var asked = asked(request);
        var response = new DescribeLogDirsResponse();
        for (var directory : logs.directories()) {
            response.results().add(describe(directory, asked));
        }
        return response;
    }

    /** Returns null if the client asks for all partitions. */
    private static Set<TopicPartition> asked(DescribeLogDirsRequest request) {
        if (request.topics() == null) {
            return null;
        }
        var asked = new HashSet<TopicPartition>();
        for (var topic : request.topics()) {
            topic.partitions().forEach(partition -> asked.add(new TopicPartition(topic.topic(), partition)));
        }
        return asked;
    }

    private DescribeLogDirsResult describe(LogDirectory directory, Set<TopicPartition> asked) {
        var result = new DescribeLogDirsResult()
                .logDir(directory.path().toAbsolutePath().toString());
        if (!directory.isOnline()) {
            return result.errorCode(ErrorCode.KAFKA_STORAGE_ERROR.code());
        }
        try {
            measure(directory, result);
        } catch (IOException e) {
            LOG.warn("The size of the file system of {} cannot be read: {}", directory.path(), e.toString());
            return result.errorCode(ErrorCode.KAFKA_STORAGE_ERROR.code());
        }
        return result.topics(topics(directory, asked))
                .isCordoned(directory.isCordoned() && cluster.image().features().tracksCordonedDirectories());
    }

    private static void measure(LogDirectory directory, DescribeLogDirsResult result) throws IOException {
        var path = directory.path();
        try {
            result.totalBytes(directory.disk().totalBytes(path))
                    .usableBytes(directory.disk().usableBytes(path));
        } catch (IOException e) {
            // A file system without a size, such as ramfs, has not failed.
            result.totalBytes(Files.getFileStore(path).getTotalSpace()).usableBytes(0);
        }
    }

    private List<DescribeLogDirsTopic> topics(LogDirectory directory, Set<TopicPartition> asked) {
        var topics = new TreeMap<String, DescribeLogDirsTopic>();
        for (var log : logs.logs()) {
            if (isWanted(log, directory, asked)) {
                add(topics, log, describe(log));
            }
        }
        for (var copy : logs.futureLogs()) {
            if (isWanted(copy, directory, asked)) {
                add(topics, copy, describeFuture(copy));
            }
        }
        return List.copyOf(topics.values());
    }

    private static boolean isWanted(PartitionLog log, LogDirectory directory, Set<TopicPartition> asked) {
        return log.directory() == directory && (asked == null || asked.contains(log.partition()));
    }

    private static void add(
            Map<String, DescribeLogDirsTopic> topics, PartitionLog log, DescribeLogDirsPartition partition) {
        topics.computeIfAbsent(log.partition().topic(), topic -> new DescribeLogDirsTopic().name(topic))
                .partitions()
                .add(partition);
    }

    /** Describes the copy of a moving replica. Its lag is unknown while the log directory of the replica is offline. */
    private DescribeLogDirsPartition describeFuture(PartitionLog copy) {
        long end = copy.view().logEndOffset();
        long lag = logs.log(copy.partition())
                .filter(log -> log.directory().isOnline())
                .map(log -> log.view().logEndOffset() - end)
                .orElse(UNKNOWN_LAG);
        return new DescribeLogDirsPartition()
                .partitionIndex(copy.partition().partition())
                .partitionSize(copy.sizeBytes())
                .offsetLag(lag)
                .isFutureKey(true);
    }

    private static DescribeLogDirsPartition describe(PartitionLog log) {
        var view = log.view();
        return new DescribeLogDirsPartition()
                .partitionIndex(log.partition().partition())
                .partitionSize(view.sizeBytes())
                .offsetLag(Math.max(0, view.highWatermark() - view.logEndOffset()));
    }

    @Override
    public DescribeLogDirsResponse failure(RequestContext context, DescribeLogDirsRequest request, ErrorCode error) {
        return new DescribeLogDirsResponse().errorCode(error.code());
    }
}
