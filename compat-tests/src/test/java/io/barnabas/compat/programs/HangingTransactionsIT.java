package io.barnabas.compat.programs;

import java.nio.file.Path;
import java.util.Map;

import io.barnabas.compat.cluster.KafkaAnswers;
import io.barnabas.compat.differential.Connection;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.compat.differential.Session.produce;
import static io.barnabas.compat.programs.Program.TOPICS;
import static io.barnabas.compat.programs.Program.TRANSACTIONS;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * {@code kafka-transactions} must find and abort a transaction that has no coordinator, with Apache Kafka and with
 * Barnabas.
 */
@Tag("slow")
@Timeout(180)
class HangingTransactionsIT {
    /** A timestamp far in the past, so that the transaction counts as hanging. */
    private static final long TIMESTAMP = 1_000;

    @TempDir
    Path folder;

    @Test
    void aHangingTransactionIsFoundAndAborted() throws Exception {
        var unverified = Map.of("transaction.partition.verification.enable", "false");
        try (var brokers = SideBySide.started(KafkaAnswers.of(HangingTransactionsIT.class), folder, unverified)) {
            brokers.same("hanging-transactions", session -> {
                session.run(TOPICS, "--create", "--topic", "hang");
                session.untilTopic("hang", 1);
                write(session, 7, "a");
                write(session, 8, "b");
                session.run(TRANSACTIONS, "describe-producers", "--topic", "hang", "--partition", "0");
                findHanging(session, "--topic", "hang");
                findHanging(session, "--broker-id", "1");
                session.run(TRANSACTIONS, "abort", "--topic", "hang", "--partition", "0", "--start-offset", "5");
                session.run(TRANSACTIONS, "abort", "--topic", "hang", "--partition", "0", "--start-offset", "0");
                findHanging(session, "--topic", "hang");
                session.run(
                        TRANSACTIONS,
                        "abort",
                        "--topic",
                        "hang",
                        "--partition",
                        "0",
                        "--producer-id",
                        "8",
                        "--producer-epoch",
                        "0",
                        "--coordinator-epoch",
                        "0");
                findHanging(session, "--topic", "hang");
            });
        }
    }

    private static void write(Session session, long producerId, String value) {
        int port = Integer.parseInt(session.bootstrapServers().replaceAll(".*:", ""));
        var records = MemoryRecords.withTransactionalRecords(
                Compression.NONE, producerId, (short) 0, 0, new SimpleRecord(TIMESTAMP, value.getBytes()));
        try (var connection = new Connection(port)) {
            var answer = (ProduceResponseData)
                    connection.exchange(produce("hang", 0, -1, records).setTransactionalId("x"), (short) 9);
            var partition =
                    answer.responses().iterator().next().partitionResponses().get(0);
            assertEquals(0, partition.errorCode());
        }
    }

    /** Masks the last column, which is the age in minutes. */
    private static void findHanging(Session session, String... where) throws Exception {
        var arguments = new String[where.length + 1];
        arguments[0] = "find-hanging";
        System.arraycopy(where, 0, arguments, 1, where.length);
        session.attempt(
                "find-hanging " + String.join(" ", where),
                () -> session.unrecorded("", TRANSACTIONS, arguments).out().replaceAll("(?m)\\d+\\s*$", "AGE"));
    }
}
