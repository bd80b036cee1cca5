package io.barnabas.broker.tool.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.client.admin.OpenTransactionListing;
import io.barnabas.broker.client.admin.TransactionAdmin;
import io.barnabas.broker.client.admin.UnfinishedTransaction;
import io.barnabas.broker.text.Table;
import io.barnabas.protocol.TopicPartition;

/** The columns that a table of partitions gains while transactions are open in them. */
final class TransactionColumns {
    private final OpenTransactionListing listing;
    private final boolean isShown;

    /** @param ends the high watermarks, which the caller has read before */
    TransactionColumns(Call call, Map<TopicPartition, Long> ends) {
        listing = new TransactionAdmin(call.client(), call.topics()).in(ends.keySet());
        isShown = listing.lastStable().entrySet().stream()
                .anyMatch(stable -> stable.getValue() < ends.get(stable.getKey()));
        if (isShown && !call.wantsJson()) {
            call.streams()
                    .err()
                    .println("Consumers with read_committed wait at the last stable offset until a transaction ends."
                            + " See \"barnabas transaction list\".");
            listing.unchecked().forEach(call.streams().err()::println);
        }
    }

    Table table(String... columns) {
        var more = isShown ? List.of("lastStable", "transactionalId", "producerId", "openSeconds") : List.<String>of();
        return new Table(Stream.concat(Stream.of(columns), more.stream()).toArray(String[]::new));
    }

    Object[] row(TopicPartition partition, Object... cells) {
        var row = new ArrayList<>(Arrays.asList(cells));
        if (isShown) {
            var open = listing.blocking(partition);
            row.add(listing.lastStable().get(partition));
            row.add(open.map(UnfinishedTransaction::transactionalId).orElse(null));
            row.add(open.map(UnfinishedTransaction::producerId).orElse(null));
            row.add(open.map(UnfinishedTransaction::ageMs).map(ms -> ms / 1_000).orElse(null));
        }
        return row.toArray();
    }
}
