package io.barnabas.broker.tool.mirror.move;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.protocol.message.DescribeConfigsResponse;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.record.Compression;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatchBuilder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class TopicWriteLimitsTest {
    private static final long NOW_MS = 1_000_000;

    /** Records of 5,000 bytes that compress well and have no key, from a minute ago and ahead. One of three replicas is in the ISR. */
    @ParameterizedTest
    @CsvSource({
        "message.timestamp.before.max.ms=70000 message.timestamp.after.max.ms=60000, ''",
        "message.timestamp.before.max.ms=65000, message.timestamp.before.max.ms",
        "message.timestamp.after.max.ms=59000, message.timestamp.after.max.ms",
        "message.timestamp.difference.max.ms=65000 message.timestamp.before.max.ms=9223372036854775807, message.timestamp.difference.max.ms",
        "message.timestamp.before.max.ms=1 message.timestamp.type=LogAppendTime, ''",
        "max.message.bytes=1000 segment.bytes=-1 min.insync.replicas=1, ''",
        "max.message.bytes=1000 segment.bytes=2000 compression.type=uncompressed, max.message.bytes segment.bytes",
        "cleanup.policy=compact min.insync.replicas=2, cleanup.policy min.insync.replicas"
    })
    void namesTheKeysThatWouldRefuse(String configs, String keys) {
        var described = new DescribeConfigsResponse.DescribeConfigsResult().resourceName("t");
        Stream.of(configs.split(" ", -1)).map(config -> config.split("=", -1)).forEach(config -> described
                .configs()
                .add(new DescribeConfigsResponse.DescribeConfigsResourceResult()
                        .name(config[0])
                        .value(config[1])));
        var limits = new TopicWriteLimits(described);
        var batch = new RecordBatchBuilder()
                .append(NOW_MS - 60_000, null, new byte[5_000])
                .append(NOW_MS + 60_000, null, new byte[5_000])
                .build();
        new RecordBatch().wrap(batch, 0).records().forEach(record -> limits.add(record, Compression.GZIP));
        limits.add(
                new MetadataResponse.MetadataResponsePartition()
                        .replicaNodes(List.of(1, 2, 3))
                        .isrNodes(List.of(1)),
                true);

        assertEquals(
                keys,
                limits.obstacles(NOW_MS, NOW_MS + 10_000).stream()
                        .map(finding -> finding.sentence().replaceAll(".*config set topic t ([a-z.]+)=.*", "$1"))
                        .collect(Collectors.joining(" ")));
    }
}
