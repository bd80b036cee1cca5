package io.barnabas.broker.simulation.checkers;

import java.util.List;

import io.barnabas.broker.simulation.checkers.ShareHistory.Exchange;
import io.barnabas.broker.simulation.checkers.ShareHistory.Hold;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** The rules of the simulation must notice what they are about, and allow what a correct broker may do. */
class ShareHistoryTest {
    private static final long MS = 1_000_000;

    private final ShareHistory history = new ShareHistory("topic-0", 1_000 * MS, 5, offset -> false);
    private boolean connected = true;

    private static Exchange at(long ms, int epoch) {
        return new Exchange("leader " + epoch, ms * MS, (ms + 1) * MS, epoch, epoch);
    }

    private Hold first(Exchange fetch) {
        return history.delivered("a", 0, 1, fetch, () -> connected);
    }

    private void second(Exchange fetch) {
        history.delivered("b", 0, 2, fetch, () -> true);
    }

    private static void accept(Hold hold, Exchange confirmation) {
        hold.finishing(true);
        hold.finished(confirmation);
    }

    @Test
    void aRecordIsLockedUntilItsRenewedLockExpires() {
        first(at(0, 1)).renewed(at(500, 1));
        assertThrows(AssertionError.class, () -> second(at(1_200, 1)));
        assertDoesNotThrow(() -> second(at(1_500, 1)));
    }

    @Test
    void aLockEndsWithItsConnection() {
        first(at(0, 1));
        assertThrows(AssertionError.class, () -> second(at(10, 1)));
        connected = false;
        assertDoesNotThrow(() -> second(at(10, 1)));
    }

    @Test
    void aLockEndsWithItsLeaderEpoch() {
        first(at(0, 1));
        assertDoesNotThrow(() -> second(at(10, 2)));
    }

    @Test
    void noLeaderMayHandOutAnAcceptedRecord() {
        accept(first(at(0, 2)), at(10, 2));
        assertThrows(AssertionError.class, () -> second(at(5_000, 2)));
        assertThrows(AssertionError.class, () -> second(at(5_000, 3)));
        assertThrows(AssertionError.class, () -> second(at(5_000, 1)));
    }

    @Test
    void aFormerLeaderMayNotConfirmWhatItsSuccessorHasHandedOut() {
        var hold = first(at(0, 1));
        second(at(10, 2));
        assertThrows(AssertionError.class, () -> accept(hold, at(20, 1)));
    }

    @Test
    void everyRecordMustBeFinished() {
        assertThrows(AssertionError.class, () -> history.complete(List.of(0L)));
        var hold = first(at(0, 1));
        assertThrows(AssertionError.class, () -> history.complete(List.of(0L)));
        accept(hold, at(10, 1));
        assertDoesNotThrow(() -> history.complete(List.of(0L)));
    }
}
