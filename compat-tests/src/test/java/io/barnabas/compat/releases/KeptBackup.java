package io.barnabas.compat.releases;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.barnabas.compat.mirror.Side;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The backup of the week, which has outlived later ones, and alone has the records of a deleted topic. */
final class KeptBackup implements ReleasedState {
    static final Map<String, String> SETTINGS =
            Map.of("remote.backup.keep.weeks", "4", "remote.delete.delay.ms", "2000");

    private static final String TOPIC = "weekly";

    private final Side cluster;
    private List<String> records;
    private String name;

    KeptBackup(Side cluster) {
        this.cluster = cluster;
    }

    /** Precondition: the cluster has no backup yet. */
    @Override
    public void create(BuildCommands release) throws Exception {
        cluster.createTopic(TOPIC, 1, Map.of("remote.storage.enable", "true"));
        cluster.write(TOPIC, 0, 10);
        records = cluster.read(TOPIC, true);
        release.succeed("backup");
        name = names(release).get(0);
        cluster.admin().deleteTopics(List.of(TOPIC)).all().get();
        outliveAnother(release);
    }

    @Override
    public void assertIntact(BuildCommands commands) throws Exception {
        var names = names(commands);
        assertTrue(names.contains(name), name + " is not among " + names);
    }

    @Override
    public void finish(BuildCommands today) throws Exception {
        outliveAnother(today);
        today.succeed("restore --yes --topics " + TOPIC + " --backup " + name);
        cluster.awaitInSync(TOPIC);
        assertEquals(records, cluster.read(TOPIC, true));
    }

    /** Makes backups until one of them has expired. Two may not be enough, because a week may begin. */
    private void outliveAnother(BuildCommands commands) throws Exception {
        var before = names(commands);
        var later = new ArrayList<String>();
        Side.await("a later backup has expired", () -> {
            commands.succeed("backup");
            var names = names(commands);
            names.stream().filter(each -> !before.contains(each)).forEach(later::add);
            return !names.containsAll(later);
        });
        assertIntact(commands);
    }

    private static List<String> names(BuildCommands commands) throws Exception {
        return commands.succeed("backup --list").findValuesAsText("backup");
    }
}
