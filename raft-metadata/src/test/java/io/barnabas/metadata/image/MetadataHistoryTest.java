package io.barnabas.metadata.image;

import java.util.List;

import io.barnabas.metadata.controller.CommittedMetadata;
import io.barnabas.metadata.controller.SnapshotCodec;
import io.barnabas.metadata.image.MetadataHistory.Position;
import io.barnabas.protocol.Uuid;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MetadataHistoryTest {
    private final MetadataImage backup = elect(MetadataImage.EMPTY, 1).at(100);
    private final MetadataImage original = backup.at(150);
    private final MetadataImage restored = elect(backup, 2);

    private static MetadataImage elect(MetadataImage image, long era) {
        return image.applyAll(image.history().begin(new Uuid(7, era))).at(image.index() + 2);
    }

    private static Position of(MetadataImage image) {
        return image.history().position();
    }

    @Test
    void laterMetadataContainsEarlierPositions() {
        var later = elect(elect(original, 3).at(200), 4);
        for (var earlier : List.of(MetadataImage.EMPTY, backup, original, later)) {
            assertTrue(later.history().contains(of(earlier)), earlier::toString);
            assertFalse(earlier.history().contradicts(of(later)), earlier::toString);
        }
    }

    @Test
    void theNodeThatIsAheadNoticesABackup() {
        assertTrue(restored.history().contains(of(backup)));
        assertFalse(restored.history().contains(of(original)));
        assertTrue(original.history().contradicts(of(restored)));
        assertTrue(restored.at(150).history().contradicts(of(original)));
        assertTrue(restored.at(900).history().contradicts(of(original)));
    }

    @Test
    void aNewClusterDoesNotContainMetadataOfAnEarlierRelease() {
        var ofRelease = MetadataImage.EMPTY.at(40);
        assertEquals(new Position(MetadataHistory.FIRST_ERA, 40), of(ofRelease));
        assertTrue(elect(ofRelease, 1).history().contains(of(ofRelease)));
        assertTrue(backup.history().contradicts(of(ofRelease)));
    }

    @Test
    void onlyTheNewestErasAreKeptAndOlderPositionsAreNotTrusted() {
        var image = original;
        for (int i = 0; i < MetadataHistory.MAX_ERAS; i++) {
            image = elect(image, 10 + i);
        }
        assertEquals(
                MetadataHistory.MAX_ERAS,
                image.records().filter(BarnabasImage::isOwn).count());
        assertFalse(image.history().contains(of(original)));
        assertFalse(image.history().contains(new Position(MetadataHistory.FIRST_ERA, 1)));
        assertTrue(image.history().contains(of(elect(original, 10))));
    }

    @Test
    void aSnapshotWithAnotherHistoryReplacesNothing() {
        var metadata = new CommittedMetadata();
        metadata.replace(original);
        assertThrows(MetadataException.class, () -> metadata.replace(restored.at(900)));
        assertEquals(original, metadata.image());

        var later = elect(original, 3);
        metadata.replace(SnapshotCodec.decode(SnapshotCodec.encode(later)));
        assertEquals(of(later), of(metadata.image()));
    }
}
