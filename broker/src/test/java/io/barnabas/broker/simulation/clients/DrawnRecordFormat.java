package io.barnabas.broker.simulation.clients;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.protocol.record.Compression;
import io.barnabas.protocol.record.Header;
import io.barnabas.protocol.record.RecordBatchBuilder;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Records with keys and tombstones, of many sizes and codecs, and with timestamps that are not in order. */
public final class DrawnRecordFormat implements RecordFormat {
    /** How much older than its request a record may be. */
    public static final long MAX_AGE_MS = 200;

    public static final int MAX_BATCH_BYTES = 2_000;

    private static final int KEYS_IN_USE = 4;
    private static final int RECORDS_FOR_A_NEW_KEY = 4;

    private final EventQueue events;
    private final double tombstoneShare;
    private final double compressedShare;
    private final int maxPaddingBytes;
    private final Map<String, Content> contents = new HashMap<>();

    /** A record that is sent again stays the same. */
    private record Content(String key, boolean isTombstone, int paddingBytes) {}

    public DrawnRecordFormat(EventQueue events, boolean isCompacted) {
        this.events = events;
        tombstoneShare = isCompacted ? 0.35 : 0.05;
        compressedShare = events.oneOf(List.of(0.0, 0.0, 0.2));
        maxPaddingBytes = events.oneOf(List.of(0, 0, 40, 400));
    }

    @Override
    public void append(RecordBatchBuilder batch, long nowMs, List<String> ids) {
        if (events.chance(compressedShare)) {
            batch.compression(events.oneOf(List.of(Compression.values())));
        }
        for (var id : ids) {
            var content = contents.computeIfAbsent(id, first -> draw());
            var headers = new ArrayList<Header>();
            if (content.isTombstone) {
                headers.add(Header.of(ID_HEADER, id.getBytes(UTF_8)));
            }
            if (content.paddingBytes > 0) {
                headers.add(Header.of("padding", new byte[content.paddingBytes]));
            }
            batch.append(
                    nowMs - events.between(0, MAX_AGE_MS),
                    UTF_8.encode(content.key),
                    content.isTombstone ? null : UTF_8.encode(id),
                    headers);
        }
    }

    /** Old keys are left alone, so that no later record hides a value that is lost or back. */
    private Content draw() {
        return new Content(
                "key" + (contents.size() / RECORDS_FOR_A_NEW_KEY + events.between(1, KEYS_IN_USE)),
                events.chance(tombstoneShare),
                events.chance(0.3) ? (int) events.between(0, maxPaddingBytes) : 0);
    }
}
