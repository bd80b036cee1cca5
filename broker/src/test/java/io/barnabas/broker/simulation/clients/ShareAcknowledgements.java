package io.barnabas.broker.simulation.clients;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Collectors;

import io.barnabas.broker.simulation.checkers.ShareHistory.Exchange;
import io.barnabas.broker.simulation.checkers.ShareHistory.Hold;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ShareAcknowledgeRequest;
import io.barnabas.protocol.message.ShareFetchRequest;

/** What one request says about the records that a member holds in one partition, chosen at random. */
final class ShareAcknowledgements {
    private static final byte ACCEPT = 1;
    private static final byte RELEASE = 2;
    private static final byte REJECT = 3;
    private static final byte RENEW = 4;
    /** From this delivery on a record is accepted, so that it does not reach the limit. */
    private static final int LAST_TRY = 5;

    private final List<Range> ranges = new ArrayList<>();
    private final List<Hold> finishing = new ArrayList<>();
    private final List<Hold> renewing = new ArrayList<>();

    private record Range(long first, List<Byte> types) {
        long last() {
            return first + types.size() - 1;
        }

        List<Byte> shortestTypes() {
            return types.stream().distinct().count() == 1 ? types.subList(0, 1) : types;
        }
    }

    /** Chooses for each record, and removes those from {@code held} that the member is done with. */
    ShareAcknowledgements(EventQueue events, SortedMap<Long, Hold> held, boolean mayRenew) {
        boolean acceptsAll = events.chance(0.5);
        for (var hold : List.copyOf(held.values())) {
            long choice = acceptsAll || hold.deliveryCount() >= LAST_TRY ? 0 : events.between(0, 19);
            if (choice < 13) {
                add(hold, choice < 12 ? ACCEPT : REJECT);
                hold.finishing(choice < 12);
                finishing.add(hold);
            } else if (choice < 15) {
                add(hold, RELEASE);
                hold.giveUp();
            } else if (choice < 19) {
                if (mayRenew) {
                    add(hold, RENEW);
                    renewing.add(hold);
                }
                continue;
            }
            // Without an acknowledgement, the lock expires.
            held.remove(hold.offset());
        }
    }

    private void add(Hold hold, byte type) {
        if (ranges.isEmpty() || ranges.get(ranges.size() - 1).last() + 1 != hold.offset()) {
            ranges.add(new Range(hold.offset(), new ArrayList<>()));
        }
        ranges.get(ranges.size() - 1).types.add(type);
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    boolean renews() {
        return !renewing.isEmpty();
    }

    List<ShareFetchRequest.AcknowledgementBatch> inFetch() {
        return ranges.stream()
                .map(range -> new ShareFetchRequest.AcknowledgementBatch()
                        .firstOffset(range.first)
                        .lastOffset(range.last())
                        .acknowledgeTypes(range.shortestTypes()))
                .toList();
    }

    List<ShareAcknowledgeRequest.AcknowledgementBatch> alone() {
        return ranges.stream()
                .map(range -> new ShareAcknowledgeRequest.AcknowledgementBatch()
                        .firstOffset(range.first)
                        .lastOffset(range.last())
                        .acknowledgeTypes(range.shortestTypes()))
                .toList();
    }

    /** Tells the history the answer. After most errors it is unknown whether the state was written. */
    void answered(ErrorCode error, Exchange exchange) {
        if (error == ErrorCode.NONE) {
            finishing.forEach(hold -> hold.finished(exchange));
            renewing.forEach(hold -> hold.renewed(exchange));
        } else if (error == ErrorCode.INVALID_RECORD_STATE || error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
            // The second comes from a broker that no longer has the share-partition.
            finishing.forEach(Hold::refused);
        }
    }

    @Override
    public String toString() {
        return ranges.stream()
                .map(range -> range.first + "-" + range.last() + " " + range.shortestTypes())
                .collect(Collectors.joining(", "));
    }
}
