package io.barnabas.broker.controlplane.quorum;

import java.util.List;
import java.util.stream.IntStream;

import io.barnabas.metadata.image.MetadataHistory.Position;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.runtime.Clock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The active controller was elected at offset 10, and has reached offset 20. */
class LockedOutNodesTest {
    private static final List<Integer> VOTERS = List.of(1, 2, 3);

    private final MetadataImage common = inNewEra(MetadataImage.EMPTY, 1).at(10);
    private MetadataImage own = inNewEra(common, 2).at(20);
    private final LockedOutNodes lockedOut = new LockedOutNodes(() -> own.history());
    private final VoterHistories histories = new VoterHistories(() -> own.history(), lockedOut, Clock.SYSTEM);

    @ParameterizedTest
    @ValueSource(longs = {11, 20, 30})
    void aVoterThatWentOnWithoutItIsLockedOutHoweverFarItIs(long index) {
        hear(2, common.at(index));
        hear(3, inNewEra(common, 3).at(index));
        assertEquals(List.of(2, 3), lockedOut.among(VOTERS));
    }

    @Test
    void aVoterThatIsBehindOrHasAppliedMoreIsNot() {
        hear(2, common);
        hear(3, own.at(21));
        histories.objection(1, new Position("", -1));
        assertEquals(List.of(), lockedOut.among(VOTERS));
    }

    @Test
    void aVoterThatIsTooFarBehindToNoticeIsTold() {
        var theirs = common.at(15);
        hear(2, theirs);
        assertNull(objectionOf(theirs, ""));
        assertTrue(objectionOf(theirs, histories.refusedEraOf(2)).contains("A voter is locked out"));
        assertNull(objectionOf(MetadataImage.EMPTY, histories.refusedEraOf(2)));
    }

    @Test
    void aFollowerDoesNotAccuseTheNextController() {
        hear(2, inNewEra(own, 3).at(25));
        assertEquals("", histories.refusedEraOf(2));
    }

    @Test
    void anEmptyDiskEndsTheLockOut() {
        hear(2, common.at(30));
        hear(2, MetadataImage.EMPTY);
        assertEquals(List.of(), lockedOut.among(VOTERS));
    }

    @Test
    void whatAControllerHeardBeforeItsElectionDoesNotCount() {
        var later = inNewEra(own, 3).at(25);
        hear(2, later);
        own = inNewEra(later, 4).at(26);
        assertEquals(List.of(), lockedOut.among(VOTERS));
    }

    @Test
    void inventedNodesDoNotFillTheMemory() {
        var many = IntStream.range(0, 2 * LockedOutNodes.MAX_NODES).boxed().toList();
        many.forEach(node -> hear(node, common.at(30)));
        assertEquals(LockedOutNodes.MAX_NODES, lockedOut.among(many).size());
    }

    private void hear(int nodeId, MetadataImage theirs) {
        histories.objection(nodeId, theirs.history().position());
    }

    private String objectionOf(MetadataImage other, String refusedEra) {
        return new VoterHistories(other::history, new LockedOutNodes(other::history), Clock.SYSTEM)
                .objection(1, own.history().position(), refusedEra);
    }

    private static MetadataImage inNewEra(MetadataImage image, int era) {
        return image.applyAll(image.history().begin(new Uuid(1, era)));
    }
}
