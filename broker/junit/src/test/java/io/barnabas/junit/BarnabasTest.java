package io.barnabas.junit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that a broker in a test does not affect the rest of the JVM. */
@Tag("slow")
class BarnabasTest {
    private static final long DEADLINE_S = 20;

    private static Set<Path> folders() throws IOException {
        try (var found = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
            var folders = new HashSet<Path>();
            found.filter(path -> path.getFileName()
                            .toString()
                            .startsWith("barnabas-" + ProcessHandle.current().pid() + "-"))
                    .forEach(folders::add);
            return folders;
        }
    }

    private static Set<Thread> threads() {
        var threads = new HashSet<>(Thread.getAllStackTraces().keySet());
        threads.removeIf(thread -> thread.getName().startsWith("ForkJoinPool.commonPool"));
        return threads;
    }

    @Test
    void allThreadsEndWithTheBroker() throws Exception {
        var before = threads();
        Barnabas.start().close();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_S);
        for (var thread : threads()) {
            if (!before.contains(thread)) {
                TimeUnit.NANOSECONDS.timedJoin(thread, Math.max(1, deadline - System.nanoTime()));
                assertTrue(!thread.isAlive(), () -> thread + " still runs");
            }
        }
    }

    @Test
    void theFolderIsDeletedEvenIfTheBrokerCannotStart() throws IOException {
        var before = folders();
        Barnabas.start().close();
        var failure = assertThrows(RuntimeException.class, () -> Barnabas.start(Map.of("num.partitions", "none")));
        assertTrue(failure.getMessage().contains("num.partitions"), failure::getMessage);
        assertEquals(before, folders());
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "A folder with open files cannot be deleted there")
    void ifTheDiskFailsTheBrokerClosesButTheJvmGoesOn() throws Exception {
        try (var broker = Barnabas.start();
                var admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
            broker.deleteFolder();
            admin.createTopics(List.of(new NewTopic("t", 1, (short) 1)));
            int port = Integer.parseInt(broker.bootstrapServers().split(":")[1]);
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_S);
            while (accepts(port)) {
                assertTrue(System.nanoTime() < deadline, "The broker still takes connections");
                TimeUnit.MILLISECONDS.sleep(10);
            }
        }
    }

    private static boolean accepts(int port) {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void twoBrokersRunSideBySide() {
        try (var one = Barnabas.start();
                var other = Barnabas.start()) {
            assertNotEquals(one.bootstrapServers(), other.bootstrapServers());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aHealthyBrokerLogsNothingAndIgnoresFailuresOfOtherThreads(int nodes) {
        var root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        var lines = new ListAppender<ILoggingEvent>();
        lines.start();
        root.addAppender(lines);
        try (var broker = Barnabas.start(nodes)) {
            assertNull(Thread.getDefaultUncaughtExceptionHandler());
        } finally {
            root.detachAppender(lines);
        }
        assertEquals(List.of(), lines.list.stream().map(ILoggingEvent::toString).toList());
    }
}
