package io.barnabas.broker.client.schema;

import java.util.Optional;
import java.util.function.Function;

import io.barnabas.protocol.record.Record;

/** Decodes keys and values. It never throws because of them. */
public interface RecordDecoder {
    /** Only tells the ids. */
    RecordDecoder WITHOUT_REGISTRY = (record, part) -> SchemaFrame.of(record, part)
            .filter(frame -> !frame.mayBeLong())
            .map(frame -> new DecodedPart(frame.id(), null, null, null));

    /** Empty if this part has no schema. */
    Optional<DecodedPart> decode(Record record, RecordPart part);

    /**
     * Decodes what has a frame.
     *
     * @param schemas returns the codec for an id, or throws {@link SchemaException}
     */
    static RecordDecoder through(Function<String, SchemaCodec> schemas) {
        return (record, part) -> SchemaFrame.of(record, part).map(frame -> {
            try {
                return DecodedPart.of(frame.id(), schemas.apply(frame.id()), frame.data());
            } catch (SchemaException e) {
                return new DecodedPart(frame.id(), null, null, e.getMessage());
            }
        });
    }

    /** Decodes all values with one schema, whether they have a frame or not, and leaves the keys to this decoder. */
    default RecordDecoder withValuesOf(SchemaCodec codec) {
        return (record, part) -> {
            if (part == RecordPart.KEY || record.value() == null) {
                return decode(record, part);
            }
            byte[] bytes = new byte[record.value().remaining()];
            record.value().duplicate().get(bytes);
            var framed = SchemaFrame.of(record, part).map(frame -> DecodedPart.of(frame.id(), codec, frame.data()));
            return framed.filter(found -> found.json() != null).or(() -> {
                var whole = DecodedPart.of(null, codec, bytes);
                return whole.json() != null ? Optional.of(whole) : framed.or(() -> Optional.of(whole));
            });
        };
    }
}
