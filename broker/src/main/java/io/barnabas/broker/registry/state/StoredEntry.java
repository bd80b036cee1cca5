package io.barnabas.broker.registry.state;

/**
 * The last value of a key.
 *
 * @param fields those that neither the key nor the version has
 * @param version null unless the key is of the type SCHEMA
 */
record StoredEntry(long offset, JsonFields fields, StoredVersion version, int owner, long heapBytes) {
    static final String OWNER = "barnabasOwner";
    static final String HIGHEST_ID = "highestId";
    static final String FINGERPRINT = "fingerprint";
    static final String REFERENCED_IDS = "referencedIds";

    /** The nodes in the image's maps, apart from what the estimate for the fields covers. */
    private static final int OVERHEAD_BYTES = 448;

    /** @throws RegistryException if the value lacks what the image needs */
    static StoredEntry read(RegistryKey key, JsonFields value, long offset) {
        var fields = value.without(key.fields().values().keySet()).with(OWNER, null);
        StoredVersion version = null;
        switch (key.type()) {
            case SCHEMA -> {
                version = StoredVersion.read(key, value, offset);
                fields = fields.without(StoredVersion.FIELDS);
            }
            case DELETE_SUBJECT -> value.integer("version");
            case HIGHEST_ID, ID_FLOOR -> {
                value.integer(HIGHEST_ID);
                IdRecords.readMarker(value);
            }
            case PINNED_ID -> value.text(FINGERPRINT);
            case MODE -> value.text("mode");
            case CONFIG, CLEAR_SUBJECT, CONTEXT -> {}
        }
        long bytes = OVERHEAD_BYTES + 2L * key.subject().toString().length() + value.heapBytes();
        return new StoredEntry(offset, fields, version, value.integer(OWNER, 0), bytes);
    }
}
