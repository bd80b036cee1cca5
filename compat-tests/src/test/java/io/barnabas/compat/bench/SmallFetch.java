package io.barnabas.compat.bench;

import java.util.List;

import org.apache.kafka.common.message.FetchResponseData;

/** Sends a prepared Fetch request for one record over and over, which shows the cost of a request itself. */
record SmallFetch(String name, int requests) implements Load {
    private static final int UNDER_WAY = 5;

    @Override
    public void prepare(Contender contender) throws Exception {
        Topics.create(contender, name, 1);
        try (var connection = contender.connect()) {
            connection.send(RawConnection.frame(RawProduce.request(name, 0, RawProduce.batch(1, 100)), (short) 9));
            connection.receive();
        }
    }

    @Override
    public Work run(Contender contender) throws Exception {
        var frames = List.of(RawConnection.frame(RawFetch.request(name, 0, 1024), RawFetch.VERSION));
        long startedNanos = System.nanoTime();
        try (var connection = contender.connect()) {
            connection.exchange(frames, requests, UNDER_WAY, answer -> {
                FetchResponseData decoded = RawConnection.decode(answer, (short) 1, RawFetch.VERSION);
                var partition = decoded.responses().get(0).partitions().get(0);
                if (partition.errorCode() != 0 || partition.records().sizeInBytes() == 0) {
                    throw new IllegalStateException(contender.product() + " returns no records: " + partition);
                }
            });
        }
        return new Work(requests, Unit.REQUEST, (System.nanoTime() - startedNanos) / 1e9);
    }
}
