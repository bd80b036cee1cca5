package io.barnabas.compat.bench;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.IntStream;

import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;

/**
 * Sends prepared Fetch requests without a session on several connections. Each request reads one batch from each of six
 * partitions, which are in the page cache.
 *
 * @param kib the size of a batch, about
 * @param gib how much a run reads on all connections together
 */
record WideFetch(String name, int kib, int connections, double gib) implements Load {
    private static final int PARTITIONS = 6;
    private static final int PARTITION_KIB = 64 * 1024;
    /** Leaves room for the headers, so that a batch of 1,024 records is within max.message.bytes. */
    private static final int RECORD_BYTES = 1000;

    @Override
    public void prepare(Contender contender) throws Exception {
        Topics.create(contender, name, PARTITIONS);
        try (var connection = contender.connect()) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                var request = RawProduce.request(name, partition, RawProduce.batch(kib, RECORD_BYTES));
                connection.exchange(List.of(RawConnection.frame(request, (short) 9)), batches(), 1, answer -> {});
            }
        }
    }

    @Override
    public Work run(Contender contender) throws Exception {
        int batchBytes = batchBytes();
        var frames = new ArrayList<byte[]>();
        for (int batch = 0; batch < batches(); batch++) {
            frames.add(RawConnection.frame(request((long) batch * kib, batchBytes), RawFetch.VERSION));
        }
        int requests = requestsOfAConnection();
        double seconds = RawConnection.inParallel(connections, index -> {
            try (var connection = contender.connect()) {
                connection.exchange(frames, requests, 1, answer -> {
                    FetchResponseData decoded = RawConnection.decode(answer, (short) 1, RawFetch.VERSION);
                    var partitions = decoded.responses().get(0).partitions();
                    if (partitions.size() != PARTITIONS
                            || partitions.stream()
                                    .anyMatch(read -> read.records().sizeInBytes() != batchBytes)) {
                        throw new IllegalStateException(contender.product() + " returns other records: " + decoded);
                    }
                });
            }
        });
        return new Work((double) pieces() * batchBytes / (1 << 30), Unit.GIB, seconds);
    }

    @Override
    public OptionalDouble floorCpuS(Path folder) throws Exception {
        return OptionalDouble.of(Floor.sending(folder, batchBytes(), pieces()));
    }

    private int batches() {
        return PARTITION_KIB / kib;
    }

    private int batchBytes() {
        return RawProduce.batch(kib, RECORD_BYTES).sizeInBytes();
    }

    private int requestsOfAConnection() {
        return (int) Math.ceil(gib * (1 << 20) / kib / PARTITIONS / connections);
    }

    private long pieces() {
        return (long) requestsOfAConnection() * connections * PARTITIONS;
    }

    private FetchRequestData request(long offset, int maxBytes) {
        var request = RawFetch.request(name, offset, maxBytes);
        var topic = request.topics().get(0);
        var first = topic.partitions().get(0);
        topic.setPartitions(IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> first.duplicate().setPartition(partition))
                .toList());
        return request;
    }
}
