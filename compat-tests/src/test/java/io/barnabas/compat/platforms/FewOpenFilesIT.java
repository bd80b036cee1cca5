package io.barnabas.compat.platforms;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.barnabas.compat.releases.Build;
import io.barnabas.harness.FreePorts;
import io.barnabas.harness.TestProcesses;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** A broker serves a developer's applications also with a hard limit of 256 open files. */
@Tag("long")
@Tag("suite-platforms")
class FewOpenFilesIT {
    @Test
    void tenProducersWriteToTenTopics(@TempDir Path folder) throws Exception {
        var barnabas = Build.in(Build.SOURCES).distribution() + "/bin/barnabas";
        int port = FreePorts.take(1).get(0);
        var start = "ulimit -n 256 && exec \"$0\" start -daemon --port " + port;
        Map<String, Object> settings = Map.of("bootstrap.servers", "127.0.0.1:" + port);
        List<KafkaProducer<String, String>> producers = new ArrayList<>();
        TestProcesses.succeed(new ProcessBuilder("sh", "-c", start, barnabas).directory(folder.toFile()));
        try {
            for (int i = 0; i < 10; i++) {
                producers.add(new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer()));
                var sent = producers.get(i).send(new ProducerRecord<>("topic-" + i, "a record"));
                assertEquals(0, sent.get().offset());
            }
        } finally {
            producers.forEach(producer -> producer.close(Duration.ZERO));
            TestProcesses.succeed(new ProcessBuilder(barnabas, "stop").directory(folder.toFile()));
        }
    }
}
