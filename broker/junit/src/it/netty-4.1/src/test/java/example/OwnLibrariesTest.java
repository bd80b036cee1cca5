package example;

import java.util.List;
import java.util.Map;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.barnabas.junit.Barnabas;
import io.netty.channel.epoll.Epoll;
import io.netty.util.Version;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class OwnLibrariesTest {
    @Test
    void projectAndBrokerEachLoadTheirNativeLibraries() throws Exception {
        boolean hasEpoll = System.getProperty("os.name").equals("Linux")
                && System.getProperty("os.arch").equals("amd64");
        assertEquals(hasEpoll, Epoll.isAvailable());
        assertTrue(Version.identify().get("netty-common").artifactVersion().startsWith("4.1."));
        var lines = brokerLog();
        try (var kafka = Barnabas.start()) {
            long offset = 0;
            for (var codec : List.of("gzip", "snappy", "lz4", "zstd")) {
                Map<String, Object> settings =
                        Map.of("bootstrap.servers", kafka.bootstrapServers(), "compression.type", codec);
                try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                    var sent = producer.send(new ProducerRecord<>("packed", codec));
                    assertEquals(offset++, sent.get().offset());
                }
            }
        }
        assertEquals(List.of(), lines, "The broker warns if it cannot load a library");
    }

    @Test
    void warningsReachAnOldLogback() {
        var lines = brokerLog();
        Barnabas.start(Map.of("num.partitons", "3")).close();
        assertTrue(lines.toString().contains("num.partitons"), lines::toString);
    }

    private static List<ILoggingEvent> brokerLog() {
        var lines = new ListAppender<ILoggingEvent>();
        lines.start();
        ((Logger) LoggerFactory.getLogger("io.barnabas")).addAppender(lines);
        return lines.list;
    }
}
