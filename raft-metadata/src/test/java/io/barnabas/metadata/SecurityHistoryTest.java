package io.barnabas.metadata;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.metadata.controller.RecordBatchCodec;
import io.barnabas.metadata.controller.SnapshotCodec;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.QuotaEntity;
import io.barnabas.metadata.quorum.JRaftQuorum;
import io.barnabas.metadata.quorum.QuorumConfig;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.AccessControlEntryRecord;
import io.barnabas.protocol.metadata.DelegationTokenRecord;
import io.barnabas.protocol.metadata.RemoveAccessControlEntryRecord;
import io.barnabas.protocol.metadata.RemoveDelegationTokenRecord;
import io.barnabas.protocol.metadata.RemoveUserScramCredentialRecord;
import io.barnabas.protocol.metadata.UserScramCredentialRecord;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Any order of additions and removals gives the images of a fresh load, also through snapshots and restarts. */
@Tag("slow")
class SecurityHistoryTest {
    private static final int SEEDS = 100;
    private static final int STEPS = 60;
    private static final List<String> NAMES = List.of("a", "b", "*", "default", "a\0b", "ü");

    /** Draws records, and remembers which of them must be left. */
    private static final class Changes {
        private final Random random;
        private final Map<List<?>, ApiMessage> left = new LinkedHashMap<>();

        Changes(long seed) {
            random = new Random(seed);
        }

        List<ApiMessage> batch() {
            return Stream.generate(this::next).limit(1 + random.nextInt(5)).toList();
        }

        private ApiMessage next() {
            var name = NAMES.get(random.nextInt(NAMES.size()));
            int value = random.nextInt(3);
            return switch (random.nextInt(4)) {
                case 0 -> {
                    var id = new Uuid(1, random.nextInt(12));
                    var acl = new AccessControlEntryRecord()
                            .id(id)
                            .resourceName(name)
                            .operation((byte) value);
                    yield either(List.of("acl", id), acl, new RemoveAccessControlEntryRecord().id(id));
                }
                case 1 -> {
                    byte mechanism = (byte) (1 + random.nextInt(2));
                    yield either(
                            List.of("user", name, mechanism),
                            new UserScramCredentialRecord()
                                    .name(name)
                                    .mechanism(mechanism)
                                    .iterations(value),
                            new RemoveUserScramCredentialRecord().name(name).mechanism(mechanism));
                }
                case 2 -> quota(random.nextBoolean() ? name : null, value);
                default ->
                    either(
                            List.of("token", name),
                            new DelegationTokenRecord().tokenId(name).expirationTimestamp(value),
                            new RemoveDelegationTokenRecord().tokenId(name));
            };
        }

        private ApiMessage quota(String name, int value) {
            var entity = random.nextBoolean() ? QuotaEntity.of("user", name) : QuotaEntity.ofUserAndClient(name, "c");
            var key = "rate-" + random.nextInt(2);
            var removal = entity.toRecord(key).remove(true);
            Collections.shuffle(removal.entity(), random);
            return either(List.of("quota", entity, key), entity.toRecord(key).value(value), removal);
        }

        private ApiMessage either(List<?> key, ApiMessage addition, ApiMessage removal) {
            if (random.nextInt(5) < 2) {
                left.remove(key);
                return removal;
            }
            left.put(key, addition);
            return addition;
        }

        void assertLeftIn(MetadataImage image, long seed) {
            var records = new ArrayList<>(left.values());
            Collections.shuffle(records, random);
            assertEquals(Set.copyOf(records), image.records().collect(Collectors.toSet()), "seed " + seed);
            assertEquals(MetadataImage.EMPTY.applyAll(records).security(), image.security(), "seed " + seed);
        }
    }

    @Test
    void changesAndSnapshotsInAnyOrder() {
        for (long seed = 0; seed < SEEDS; seed++) {
            var changes = new Changes(seed);
            var image = MetadataImage.EMPTY;
            for (int step = 1; step <= STEPS; step++) {
                var change = MetadataChange.of(
                        image, RecordBatchCodec.decode(RecordBatchCodec.encode(changes.batch())), step);
                assertAclsOf(change);
                image = change.after();
                if (changes.random.nextInt(10) == 0) {
                    image = SnapshotCodec.decode(SnapshotCodec.encode(image));
                    assertAclsOf(MetadataChange.between(change.before(), image));
                    changes.assertLeftIn(image, seed);
                }
            }
            changes.assertLeftIn(image, seed);
        }
    }

    private static void assertAclsOf(MetadataChange change) {
        var before = change.before().acls();
        var after = change.after().acls();
        var differing = Stream.concat(before.byId().keySet().stream(), after.byId().keySet().stream())
                .filter(id ->
                        !Objects.equals(before.byId().get(id), after.byId().get(id)));
        assertEquals(differing.collect(Collectors.toSet()), change.acls());
        before.all().forEach(acl -> assertEquals(after.all().contains(acl), after.contains(acl)));
    }

    @Test
    void restartsKeepTheImagesAndMakeTheFilesPrivate(@TempDir Path folder) throws IOException {
        var changes = new Changes(SEEDS);
        for (int run = 0; run < 3; run++) {
            // The second run takes a snapshot after each batch.
            long snapshotAfterBytes = run == 1 ? 1 : Long.MAX_VALUE;
            var config = new QuorumConfig(
                    "cluster",
                    1,
                    new TreeMap<>(Map.of(1, "localhost:0")),
                    folder,
                    1_000,
                    1_000,
                    100,
                    snapshotAfterBytes,
                    0);
            try (var stored = StoredMetadata.open(JRaftQuorum.alone(config))) {
                changes.assertLeftIn(stored.image(), SEEDS);
                for (int step = 0; step < 10; step++) {
                    stored.append(changes.batch().stream());
                }
            }
            for (var file : filesWithRecords(folder)) {
                assertEquals(
                        "rw-------",
                        PosixFilePermissions.toString(Files.getPosixFilePermissions(file)),
                        file::toString);
                // As an earlier release would have left it.
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
            }
        }
    }

    private static List<Path> filesWithRecords(Path folder) throws IOException {
        try (var log = Files.walk(folder.resolve("log"));
                var snapshots = Files.walk(folder.resolve("snapshot"))) {
            // JRaft's own file only names the index and the voters of a snapshot.
            return Stream.concat(log, snapshots)
                    .filter(file -> Files.isRegularFile(file) && !file.endsWith("__raft_snapshot_meta"))
                    .toList();
        }
    }
}
