package io.barnabas.broker.tool;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.Broker;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.format.DataOwner;
import io.barnabas.broker.testing.CapturedLog;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Commands that root runs on the data of a service user leave no files that this user cannot change. */
@EnabledIfSystemProperty(named = "user.name", matches = "root", disabledReason = "Only root can give files away")
class DataOwnerIT {
    private static final int SERVICE = 54_321;

    @TempDir
    Path dir;

    private Path home;
    private Path file;
    private BrokerConfig config;

    @BeforeEach
    void configure() throws IOException {
        home = Files.createDirectory(dir.resolve("service"));
        file = Files.writeString(dir.resolve("server.properties"), """
                process.roles=broker,controller
                node.id=1
                controller.quorum.voters=1@127.0.0.1:0
                listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0
                controller.listener.names=CONTROLLER
                admin.listeners=
                log.dirs=%1$s/disks/one,%1$s/disks/two
                """.formatted(home));
        config = BrokerConfig.load(file, Map.of());
    }

    private List<Path> files() throws IOException {
        try (var all = Files.walk(home)) {
            return all.toList();
        }
    }

    private void giveAllToTheService() throws IOException {
        for (var path : files()) {
            Files.setAttribute(path, "unix:uid", SERVICE);
            Files.setAttribute(path, "unix:gid", SERVICE);
        }
    }

    private List<Path> ofOthers() throws IOException {
        var found = new ArrayList<Path>();
        for (var path : files()) {
            var ids = Files.readAttributes(path, "unix:uid,gid", NOFOLLOW_LINKS);
            if (!ids.equals(Map.of("uid", SERVICE, "gid", SERVICE))) {
                found.add(path);
            }
        }
        return found.stream().sorted().toList();
    }

    @Test
    @Tag("slow")
    void handBackAndAdoptKeepTheOwner() throws IOException {
        Broker.start(config, () -> {}).close();
        giveAllToTheService();
        // As on a mount point.
        var disk = Files.setAttribute(home.resolve("disks/one"), "unix:uid", 0);
        var lost = Files.createDirectory(disk.resolve("lost+found"));
        for (var command : List.of("hand-back", "adopt")) {
            assertEquals(0, MigrationTool.run(List.of(command, file.toString(), "--yes"), System.out, System.err));
            assertEquals(List.of(disk, lost), ofOthers(), command);
        }
        try (var log = CapturedLog.of("io.barnabas")) {
            DataOwner.warnIfRoot(config);
            assertEquals(2, log.lines("Run `chown -R " + SERVICE).size());
        }
    }

    @Test
    void formatGivesNewDirectoriesToTheOwnerOfTheirParent() throws IOException {
        giveAllToTheService();
        var format = List.of("format", "-t", "some-id", "-c", file.toString(), "--release-version", "4.0");
        assertEquals(0, StorageTool.run(format, System.out, System.err));
        assertTrue(Files.exists(home.resolve("disks/two/meta.properties")));
        assertEquals(List.of(), ofOthers());
    }

    @Test
    void filesBehindLinksAreNotGivenAway() throws IOException {
        giveAllToTheService();
        var outside = Files.createFile(dir.resolve("outside"));
        var owner = DataOwner.of(config);
        var disk = Files.createDirectories(home.resolve("disks/one"));
        var hard = Files.createLink(disk.resolve("hard"), outside);
        var symbolic = Files.createSymbolicLink(disk.resolve("symbolic"), dir);
        assertEquals(List.of(), owner.receiveNewFiles());
        assertEquals(List.of(hard, symbolic), ofOthers());
        assertEquals(0, Files.getAttribute(outside, "unix:uid"));
    }
}
